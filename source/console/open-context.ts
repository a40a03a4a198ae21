import {situationOf} from '../actions/context.ts';
import {actionKinds} from '../actions/registry.ts';
import {operatorName} from '../audit/operator.ts';
import {assess} from '../cluster/assess.ts';
import {type ClusterConfiguration, dockerByHost} from '../config/configuration.ts';
import type {collect} from '../watch/collect.ts';
import type {ConsoleContext} from './console-context.ts';
import type {Binding} from './keys/binding.ts';
import {withChosenKeys} from './keys/key-map.ts';
import {navigation} from './keys/navigation.ts';
import {askWhileVisible} from './questions/ssh-questions.ts';
import type {ConsoleEnvironment} from './running-console.ts';
import {isTyping} from './screen-list.ts';
import {followWanted} from './sessions/wanted-sessions.ts';
import {observing} from './state/observing.ts';
import {monitorByKey, selectedKey} from './state/selection.ts';
import {type StateUpdates, stateUpdatesOf} from './state/state-changes.ts';
import {type ConsoleState, createConsoleStore} from './store.ts';

/** Starts the pollers, and feeds their snapshots into a new store. */
export function openContext(
  cluster: ClusterConfiguration,
  environment: ConsoleEnvironment,
  open: typeof collect,
  usualBindings: readonly Binding[],
  closeLog: () => Partial<ConsoleState>,
): ConsoleContext {
  const {now, clusters, keys = {}, kinds = actionKinds} = environment;
  const asking = askWhileVisible(question => drawing.set({question}, true));
  const collector = open(cluster, {...environment, ask: asking.ask});
  const snapshot = collector.snapshot();
  // The custom keys were validated together with `previous-cluster`, a command that a console of one cluster does not have.
  const {'previous-cluster': _previous, ...ownKeys} = keys;
  const chosen = withChosenKeys(usualBindings, kinds, clusters === undefined ? ownKeys : keys);
  const bindings = chosen.ok ? chosen.value : usualBindings;
  const store = createConsoleStore(snapshot, assess(snapshot, now()), now(), kinds, bindings);
  const drawing: StateUpdates<ConsoleState> = stateUpdatesOf(store);
  const {set} = drawing;
  const docker = new Map(dockerByHost(cluster));
  // The collector may follow a changed configuration.
  collector.subscribe(() => {
    for (const host of cluster.hosts) docker.set(host.name, host.docker);
  });
  const situation = () => situationOf(store.getState(), docker, operatorName(environment.operator));
  const screens = navigation({store, set, now, closeLog});
  const {observe, stop} = observing({collector, store, set, situation, now, environment});
  const selectedServer = () => {
    const top = screens.screen();
    return top.name === 'node' ? top.node : selectedKey(store.getState());
  };
  if (environment.pane !== undefined) store.setState({pane: environment.pane.choice});
  return {
    cluster,
    environment,
    collector,
    store,
    kinds,
    situation,
    docker,
    now,
    ...drawing,
    ...screens,
    observe,
    isTyping: () => isTyping(store.getState()),
    readSessions: followWanted(store, collector),
    selectedServer,
    selected() {
      const key = selectedServer();
      return monitorByKey(key, store.getState().assessment) === undefined ? key : undefined;
    },
    setVisible(visible) {
      if (asking.setVisible(visible)) collector.retryNow(true);
    },
    stop() {
      stop();
      asking.setVisible(false);
    },
    ask: asking.ask,
    clock: environment,
    host: name => collector.host(name),
    copy: text => environment.copy?.(text),
    page: pieces =>
      void environment.page?.(pieces).then(shown => {
        if (!shown.ok) screens.notify(shown.problem.message, 'warning');
      }),
  };
}
