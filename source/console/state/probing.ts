import {current} from '../../cluster/sample.ts';
import {dockerOn} from '../../docker/container-command.ts';
import {bad, good, type ProblemKind} from '../../outcome/outcome.ts';
import type {ProbeAnswer, ProbeOptions} from '../../postgres/write-probe.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import type {ConsoleContext} from '../console-context.ts';
import type {PromptCommand} from '../prompt/prompt.ts';
import type {ConsoleState} from '../store.ts';
import {newProbe, type ProbeOpener} from './probe-state.ts';

type ProbeContext = Pick<ConsoleContext, 'store' | 'set' | 'host' | 'docker' | 'clock'> & {
  /** Opens the write probe, which tests commits on the primary. Without this function, the console never probes. */
  open: ProbeOpener | undefined;
};

/** The kinds of problem that come from PostgreSQL. Other kinds come from SSH or Docker, and say nothing about commits. */
const ofServer: readonly ProblemKind[] = ['timeout', 'query', 'no-free-connection'];

/** Runs the write probe when the user turns it on, and during an action. The probe moves to the new primary after a failover. */
export function probing(context: ProbeContext): {command: PromptCommand | undefined; stop(): void} {
  const {store, set, host, docker, clock, open} = context;
  if (open === undefined) return {command: undefined, stop: () => undefined};
  const begin = open;
  let isWanted = false;
  let wasActing = false;
  let running: {node: string; container: string; connection: HostConnection; close(): void} | undefined;

  function heard(node: string, answer: ProbeAnswer): void {
    const {probe} = store.getState();
    if (probe === undefined || running?.node !== node) return;
    if ('problem' in answer) {
      const {kind, message: text} = answer.problem;
      const since = probe.failing?.node === node ? probe.failing.since : clock.now();
      const isOfServer = ofServer.includes(kind);
      set({probe: {...probe, failure: text, failing: isOfServer ? {node, since, text} : undefined}}, true);
      return;
    }
    const last = {at: clock.now(), latencyMs: answer.latencyMs, node};
    set({probe: {...probe, last, failure: undefined, failing: undefined}}, false);
  }

  function end(): void {
    running?.close();
    running = undefined;
  }

  function follow(state: ConsoleState): void {
    // Do not probe for actions that end sessions: they delay no commit, and the server may have no free connection.
    const isActing = state.action?.phase === 'running' && state.action.action.kind.readsSessions !== true;
    const hasBegun = isActing && !wasActing;
    wasActing = isActing;
    const {probe} = state;
    if ((isWanted || isActing) && !state.snapshot.cluster.readOnly) {
      moveTo(targetOf(state));
      if (probe === undefined || hasBegun) set({probe: newProbe(clock.now())}, true);
    } else if (probe !== undefined) {
      end();
      set({probe: undefined}, true);
    }
  }

  /** Moves the probe to the primary. While there is no primary, it stays on the old one, because a switchover may be cancelled. */
  function moveTo(target: Target | undefined): void {
    const connection = target && host(target.host);
    if (target === undefined || connection === undefined) return;
    const {name, container, owner, port} = target;
    // Compare the container too, because a node's container may be replaced by one with another name.
    if (name === running?.node && container === running.container && connection === running.connection) return;
    end();
    const prefix = dockerOn(docker, target.host);
    const options = {host: connection, docker: prefix, container, owner, port, clock};
    running = {node: name, container, connection, ...begin(options, answer => heard(name, answer))};
  }

  const unsubscribe = store.subscribe((state, before) => {
    if (state.assessment !== before.assessment || state.action !== before.action) follow(state);
  });
  return {
    command: {
      name: 'probe',
      parameters: '',
      help: 'commit an empty message on the primary twice a second, to see whether writes get through. Type it again to stop',
      run() {
        const state = store.getState();
        if (!isWanted && state.snapshot.cluster.readOnly)
          return bad('configuration', 'the probe writes to the WAL, and pgaf is in read-only mode');
        isWanted = !isWanted;
        follow(state);
        return good({
          text: isWanted ? 'committing on the primary; :probe again stops it' : 'the write probe is off',
        });
      },
    },
    stop() {
      unsubscribe();
      end();
    },
  };
}

type Target = {name: string; host: string; container: string; port: number} & Pick<ProbeOptions, 'owner'>;

/** The node to probe: the primary, if its container is known. */
function targetOf({assessment: {verdict, nodes}, snapshot}: ConsoleState): Target | undefined {
  const node = nodes.find(({name}) => name === verdict.primary);
  const host = snapshot.hosts.find(({name}) => name === node?.host);
  if (node === undefined || host?.node === undefined || host.node.container !== node.container) return undefined;
  const owner = current(host.containers)?.find(({name}) => name === node.container)?.owner;
  return {name: node.name, host: host.name, container: host.node.container, port: host.node.port, owner};
}
