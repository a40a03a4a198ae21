import type {Problem} from '../../../outcome/outcome.ts';
import {
  containerState,
  type Evidence,
  formatContainer,
  isStoppedByHand,
  type NodeEvidence,
} from '../../analysis/evidence.ts';
import {monitorReachability} from '../../analysis/monitor/reachability.ts';
import {formatLoop, hasLeftRestartLoop, restartLoop} from '../../analysis/nodes/restart-loop.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import type {RuleFinding} from '../../assessment.ts';
import {lastErrorLine} from '../../causes/node-errors.ts';
import {advice, type Fix, fixCommand} from '../../fixes/fix.ts';
import {recreateFix} from '../../fixes/recreate.ts';
import {startAll, startFix} from '../../fixes/start-fix.ts';
import {current} from '../../sample.ts';
import type {Container, HostSnapshot} from '../../snapshot.ts';
import {reportLine} from '../../verdict/node-facts.ts';

export function monitorContainer(evidence: Evidence, host: HostSnapshot): readonly RuleFinding[] {
  const name = host.monitor?.container;
  const containers = current(host.containers);
  if (name === undefined || containers === undefined) return [];
  const seen = containers.find(each => each.name === name);
  if (seen === undefined) return [noMonitorContainer(evidence, host, name, containers)];
  const answers = evidence.monitor?.current === true;
  const container = restartLoop(evidence, seen, answers) ?? seen;
  if (container.state === 'running') return [];
  const {isAllStopped} = monitorReachability(evidence.snapshot);
  return [
    {
      code: container.stalePidfile === undefined ? 'R37' : 'R36',
      kind: 'monitor-container',
      hosts: [host.name],
      severity:
        container.stalePidfile !== undefined
          ? 'critical'
          : answers && hasLeftRestartLoop(evidence, seen)
            ? 'info'
            : 'warning',
      node: null,
      title: `the monitor's container ${name} ${formatState(container, seen)}`,
      evidence: containerEvidence(host, container),
      remedy: isAllStopped
        ? startAll
        : advice`${startFix(container, host, name)}${answers ? '' : '. Do not restart a node until the monitor answers'}`,
    },
  ];
}

function noMonitorContainer(
  evidence: Evidence,
  host: HostSnapshot,
  name: string,
  containers: readonly Container[],
): RuleFinding {
  const answers = evidence.monitor?.current === true;
  return {
    code: 'container-missing',
    kind: 'monitor-container',
    severity: answers ? 'info' : 'warning',
    node: null,
    hosts: [host.name],
    title: answers
      ? `Docker on ${host.name} has no container ${name}, although the monitor answers`
      : `no container ${name} on ${host.name}: the monitor is not there`,
    evidence: seenInstead(containers),
    remedy: answers
      ? `Correct the name of the monitor's container in the configuration`
      : recreateFix(evidence.snapshot.hosts, host),
  };
}

export function noNodeContainer(
  evidence: Evidence,
  host: HostSnapshot,
  node: NodeEvidence,
  problem: Problem,
  severity: RuleFinding['severity'],
): RuleFinding {
  // If the node still reports, do not advise creating a container. A second container on the same data would destroy the data.
  const runs = node.rowCurrent && node.reportAge !== null && node.reportAge < 10;
  return {
    code: 'container-missing',
    severity: runs ? 'warning' : severity,
    node: node.name,
    title: problem.message,
    evidence: [...seenInstead(current(host.containers) ?? []), ...reportLine(node)],
    remedy: runs
      ? `${node.name} reports to the monitor, so it runs: correct the name of its container in the configuration. Do not create a container`
      : recreateFix(evidence.snapshot.hosts, host),
  };
}

type StoppedNode = NodeEvidence & {container: Container};

export function stoppedFinding(
  evidence: Evidence,
  host: HostSnapshot,
  node: StoppedNode,
  {severity, situation}: {severity: RuleFinding['severity']; situation: GroupSituation | undefined},
): RuleFinding {
  const {container} = node;
  const {state, stalePidfile} = container;
  const loops = state === 'restarting';
  const code = stalePidfile !== undefined ? 'R36' : loops && isMonitorDown(evidence) ? 'R59' : loops ? 'R12' : 'R37';
  // In a container that serves again, the last error is one that was repaired.
  const isOver = severity === 'info';
  const quoted = isOver || code === 'R36' || code === 'R59' ? [] : lastErrorLine(evidence, node);
  return {
    code,
    ...(isOver && {kind: 'past-loop'}),
    severity,
    node: node.name,
    title: `container ${container.name} on ${host.name} ${formatState(container, evidence.nodeOn(host)?.container)}`,
    evidence: [...quoted, ...containerEvidence(host, container), ...reportLine(node)],
    remedy: stoppedFix(evidence, host, node, situation),
  };
}

function isMonitorDown({monitor, snapshot, nodeOn}: Evidence): boolean {
  return monitor?.current !== true && monitorReachability(snapshot, nodeOn).state === 'down';
}

/** `seen` is the container as Docker shows it, which may run at this moment. */
function formatState(container: Container, seen: Container | undefined): string {
  const state = seen?.state === 'running' ? 'has just restarted' : containerState(container);
  return `${formatLoop(container) ?? state}${formatPidfile(container)}`;
}

function formatPidfile({stalePidfile}: Container): string {
  return stalePidfile === undefined ? '' : ': an old pidfile keeps pg_autoctl from starting';
}

/** How to start the container of a node that does not run. */
export function stoppedFix(
  evidence: Evidence,
  host: HostSnapshot,
  node: StoppedNode,
  situation: GroupSituation | undefined,
): Fix {
  const {container} = node;
  if (monitorReachability(evidence.snapshot, evidence.nodeOn).isAllStopped) return startAll;
  if (isMonitorDown(evidence) && container.stalePidfile === undefined) {
    return container.state === 'restarting'
      ? 'Start the monitor: this node cannot start without it, and starts automatically afterwards'
      : 'Start the monitor first: this node does not start without it';
  }
  const nodes = situation?.group.nodes ?? [];
  const allDown =
    nodes.length > 1 && nodes.every(each => each.container !== undefined && each.container.state === 'exited');
  if (allDown) return startAll;
  // pgaf refuses its start action while it cannot see the monitor. The node may still reach the monitor, so advise `docker start`.
  return node.rowCurrent || container.state !== 'exited'
    ? startFix(container, host, node.name)
    : advice`${fixCommand(host.name, `docker start ${container.name}`)}. It comes up only if it reaches the monitor`;
}

function containerEvidence(host: HostSnapshot, container: Container): readonly string[] {
  // The exit time comes from the host's clock, so pgaf shows it as a time and does not calculate an age from it.
  const finished = container.finishedAt;
  const when =
    finished === undefined || !isTime(finished)
      ? ''
      : ` at ${new Date(finished).toISOString()} (clock of ${host.name})`;
  const restarts = container.restarts > 0 ? [`${container.restarts} restarts`] : [];
  const error = container.name === host.monitor?.container ? (container.lastWords ?? []).slice(-1) : [];
  return [
    `docker on ${host.name}: ${formatContainer(container)}${when}`,
    ...error.map(line => `log of ${container.name}: ${line}`),
    ...restarts,
    ...exitMeaning(container),
  ].filter(line => line !== '');
}

function exitMeaning(container: Container): readonly string[] {
  if (container.outOfMemory) return ['killed by the kernel: out of memory'];
  if (container.exitCode === 137) return ['137: killed'];
  if (container.exitCode === 12) return ['12: pg_autoctl gave up (dropped, configuration, access or version)'];
  if (isStoppedByHand(container)) return [`${container.exitCode}: stopped manually`];
  return [];
}

function seenInstead(containers: readonly Container[]): readonly string[] {
  const names = containers.map(container => container.name).slice(0, 8);
  return [names.length === 0 ? 'Docker has no container there' : `Docker has: ${names.join(', ')}`];
}

function isTime(milliseconds: number): boolean {
  return !Number.isNaN(new Date(milliseconds).getTime());
}
