import type {Action} from '../../actions/action.ts';
import {clusterClock} from '../../cluster/cluster-clock.ts';
import type {ConsoleContext} from '../console-context.ts';
import type {Command} from '../keys/binding.ts';
import type {PromptCommand} from '../prompt/prompt.ts';
import {FindingTimes} from '../state/finding-times.ts';
import {probing} from '../state/probing.ts';
import {type FindingKeys, findingScreenKeys} from './finding-screen-keys.ts';
import {markedMoment, scrollTo} from './marked-event.ts';
import {readingPast} from './reading-past.ts';
import {reachCommand, reportCommand} from './triage-page.ts';

/** The key handlers for an incident: findings, triage, the cluster's event history, and the write probe. */
export type IncidentKeys = {
  findings: Pick<FindingKeys, 'leave' | 'move' | 'open'>;
  handlers: {[command in Command]?: () => void};
  /** Opens the logs at the time when the selected or open finding began. Returns false when there is no such finding. */
  openLogs(): boolean;
  commands: readonly PromptCommand[];
  stop(): void;
};

/** Creates the key handlers for an incident. `openLogs` opens the logs of all containers around a time of the cluster's clock. */
export function incidentKeys(
  context: ConsoleContext,
  start: (action: Action) => void,
  openLogs: (around: number | undefined) => void,
): IncidentKeys {
  const {store, show, replace, clock} = context;
  const {audit, recorded, probe: open} = context.environment;
  const past = readingPast({...context, audit});
  const probe = probing({...context, open});
  const times = new FindingTimes();
  times.see(store.getState());
  const unsubscribe = store.subscribe(state => times.see(state));
  const findings = findingScreenKeys(context, start, finding => {
    past.rebuild();
    const {snapshot, past: pastState} = store.getState();
    return times.beganAt(finding, pastState.story, clusterClock(snapshot, clock.now()));
  });
  const screen = () => store.getState().screens.at(-1);
  const showTriage = () => {
    past.open();
    if (screen()?.name !== 'triage') show({name: 'triage', scroll: 0});
  };

  return {
    findings,
    handlers: {
      triage: showTriage,
      findings: findings.toggle,
      remedy: findings.remedy,
      events() {
        const moment = findings.moment();
        past.open();
        show({name: 'events', scroll: moment === undefined ? 0 : scrollTo(moment, store.getState())});
      },
      'single-events'() {
        const top = screen();
        if (top?.name === 'events') replace({...top, scroll: 0, isSingle: top.isSingle !== true});
      },
      'log:around': () => openLogs(markedMoment(store.getState())),
    },
    openLogs() {
      const moment = findings.moment();
      if (moment !== undefined) openLogs(moment);
      return moment !== undefined;
    },
    commands: [
      reportCommand({...context, audit, recorded}),
      reachCommand(past, showTriage),
      ...(probe.command === undefined ? [] : [probe.command]),
    ],
    stop() {
      unsubscribe();
      past.stop();
      probe.stop();
    },
  };
}
