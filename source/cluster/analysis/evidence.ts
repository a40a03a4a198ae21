import type {Problem} from '../../outcome/outcome.ts';
import type {NodeDamage, NodeProgress} from '../assessment.ts';
import {lateAfterSeconds} from '../readings/timing/poll-interval.ts';
import {type SilentPart, silentPart} from '../readings/timing/silent-part.ts';
import {current, latest, problemOf, type Sample} from '../sample.ts';
import type {MonitorNode, MonitorReading} from '../servers/monitor-reading.ts';
import type {PostgresReading} from '../servers/postgres-reading.ts';
import type {Container, HostSnapshot, Snapshot} from '../snapshot.ts';
import {type GuardRefusal, guardRefusals} from './failover/guard-refusal.ts';
import {silenceOfMachine} from './hosts/silent-machine.ts';
import {primaryUnknownToMonitor} from './monitor/outdated-monitor.ts';
import {damageOf} from './nodes/damage.ts';
import {copyErrorOf} from './nodes/failed-copy.ts';
import {matchNodes, type NodeMatch, sameNodeName} from './nodes/match-nodes.ts';
import {progressOf} from './nodes/progress.ts';

/** A reading that should come once a second and is older than this is not current any more. */
const currentForSeconds = 5;

/** The input of the rules for findings: the snapshot arranged by node, with all ages calculated for `now`. */
export type Evidence = {
  snapshot: Snapshot;
  now: number;
  monitor: MonitorEvidence | undefined;
  nodes: readonly NodeEvidence[];
  /** The node that is configured on a host. */
  nodeOn(host: HostSnapshot): NodeEvidence | undefined;
};

/** The newest reading of the monitor. `current` is false when the last attempt failed, the reading is old, or the monitor's data is. */
export type MonitorEvidence = {
  reading: MonitorReading;
  current: boolean;
  /** The host of the primary, if the monitor's data is from before that node became the primary. */
  overlooks?: HostSnapshot;
  ageSeconds: number;
  /** The current time by the monitor's clock, in milliseconds since 1970. */
  time: number;
  /** The promotions that the election guard keeps refusing, by group. */
  refusals: ReadonlyMap<number, GuardRefusal>;
};

/** Everything that was observed of one node. Ages are in seconds, at `now`; null when not known. */
export type NodeEvidence = {
  /** The unique name of the node. It also differs from the name of the monitor's container. */
  name: string;
  /** The container has confirmed that it is this node, or that the monitor has no row for it. */
  identified: boolean;
  row: MonitorNode | undefined;
  /** Whether `row` comes from a current reading of the monitor. */
  rowCurrent: boolean;
  reportAge: number | null;
  stateAge: number | null;
  healthAge: number | null;
  host: HostSnapshot | undefined;
  /** Whether the node is in pgaf's configuration. Otherwise only the monitor knows the node. */
  configured: boolean;
  containerName: string | null;
  container: Container | undefined;
  /** Whether `container` comes from a current answer of Docker. */
  containerCurrent: boolean;
  /** The answer of psql inside the container, if that answer is current. */
  postgres: PostgresReading | undefined;
  postgresAge: number | null;
  /** Seconds since psql last answered, even if later attempts have failed. */
  lastAnswerAge: number | null;
  /** Whether psql has answered so recently that its answer describes the present. */
  answersNow: boolean;
  /** Whether PostgreSQL or the host is the part that does not answer. Set only while psql is silent. */
  silent: SilentPart | undefined;
  /** Seconds since the last sign of life of the node's machine, if everything on the machine fell silent together. Otherwise null. */
  gone: number | null;
  /** The first attempt to reach the host or psql has neither succeeded nor failed yet. */
  pending: boolean;
  /** The worst problem between the console and this node: link, then docker, then container, then psql. */
  problem: Problem | undefined;
  /** Its copy, rewind or recovery, while that advances. */
  progress?: NodeProgress;
  damage?: NodeDamage | undefined;
  /** The error of its last pg_basebackup, while pg_autoctl tries again. */
  copyError?: string | undefined;
};

export function gatherEvidence(snapshot: Snapshot, now: number): Evidence {
  const monitor = monitorEvidence(snapshot, now);
  const matches = matchNodes(monitor?.reading.nodes ?? [], snapshot.hosts);
  const names = uniqueNames(matches, snapshot.hosts);
  const seen = matches.map((match, index) => nodeEvidence(match, names[index] ?? '?', monitor, {snapshot, now}));
  const nodes = seen.map(node => {
    const progress = progressOf(node, seen, now);
    return progress === undefined ? node : {...node, progress};
  });
  const configured = new Map(nodes.flatMap(node => (node.configured ? [[node.host, node]] : [])));
  return {snapshot, now, monitor, nodes, nodeOn: host => configured.get(host)};
}

/**
 * Gives each node a unique name: its name on the monitor, or else the name that its pg_autoctl reports. A node with neither gets the name of its
 * container, followed by `@host` if that name is ambiguous.
 */
function uniqueNames(matches: readonly NodeMatch[], hosts: readonly HostSnapshot[]): readonly string[] {
  const called = matches.map(({row, host}) => row?.name ?? latest(host?.identity)?.value.name);
  const containers = hosts.flatMap(({node, monitor}) => [node, monitor].flatMap(each => each?.container ?? []));
  const isOne = (names: readonly (string | undefined)[], name: string) =>
    names.filter(each => each === name).length <= 1;
  return matches.map(({row, host, container}, index) => {
    if (row !== undefined) return row.name;
    const own = called[index];
    if (own !== undefined && isOne(called, own)) return own;
    const name = container ?? host.name;
    return isOne([...called, ...containers], name) ? name : containerAt(name, host.name);
  });
}

/** A container together with its host, as it can be typed: `db@vm2`. */
export function containerAt(container: string, host: string): string {
  return `${container}@${host}`;
}

type At = {container: string | null; host: string | null};

/**
 * Finds the item that a word such as `db@vm2` names. If a machine has several nodes, each node after the first has a host entry of its own. So
 * `db2@box` can mean `db2` on `box-db2`, but only if `box` itself has no `db2`.
 */
export function findContainerAt<T>(word: string, all: readonly T[], at: (each: T) => At): T | undefined {
  const isAt = (each: T, suffix: string) => {
    const {container, host} = at(each);
    return container !== null && host !== null && `${word}${suffix}` === containerAt(container, host);
  };
  const [container] = word.split('@');
  return all.find(each => isAt(each, '')) ?? all.find(each => isAt(each, `-${container}`));
}

/** The age of a sample in seconds. The result is never negative. */
function sampleAge(sample: Sample<unknown>, now: number): number {
  return Math.max(0, (now - sample.at) / 1000);
}

function monitorEvidence(snapshot: Snapshot, now: number): MonitorEvidence | undefined {
  const newest = latest(snapshot.monitor);
  if (newest === undefined) return undefined;
  const ageSeconds = Math.max(0, (now - newest.at) / 1000);
  const overlooks = primaryUnknownToMonitor(snapshot);
  const isCurrent =
    current(snapshot.monitor) !== undefined && ageSeconds <= currentForSeconds && overlooks === undefined;
  return {
    reading: newest.value,
    current: isCurrent,
    refusals: guardRefusals(isCurrent ? newest.value : undefined, snapshot.events),
    ...(overlooks && {overlooks}),
    ageSeconds,
    time: newest.value.serverTime + ageSeconds * 1000,
  };
}

function nodeEvidence(
  match: NodeMatch,
  name: string,
  monitor: MonitorEvidence | undefined,
  {snapshot, now}: {snapshot: Snapshot; now: number},
): NodeEvidence {
  const {row, host} = match;
  const past = monitor?.ageSeconds ?? 0;
  const configured = match.container !== undefined;
  const containers = host?.containers;
  const linkUp = host !== undefined && problemOf(host.link) === undefined;
  const silent = configured && host !== undefined ? silentPart(host, now) : undefined;
  const others = [host?.node?.container, host?.monitor?.container];
  const container = latest(containers)?.value.find(each =>
    configured
      ? each.name === match.container
      : !others.includes(each.name) && sameNodeName(each.name, row?.name ?? ''),
  );
  const sample = configured ? host?.postgres : undefined;
  const postgresAge = sample === undefined ? null : sampleAge(sample, now);
  const lastAnswer = latest(sample);
  const fresh = postgresAge !== null && postgresAge <= currentForSeconds;
  // The guard answers each report of such a standby with an error, so the monitor stores none.
  const isRefused = row !== undefined && monitor?.refusals.get(row.group)?.standbys.includes(row) === true;
  const reportAge = (isRefused ? 0 : Math.max(0, row?.reportAgeSeconds ?? 0)) + past;
  const heard =
    row === undefined || monitor?.current !== true
      ? undefined
      : {
          reportAge,
          connectedAge:
            row.health !== 'good' || row.healthAgeSeconds === undefined ? undefined : row.healthAgeSeconds + past,
          orderAge: row.assignedState === row.reportedState ? undefined : row.stateAgeSeconds + past,
        };
  // Such a node has given up the files that its last reading was about.
  const isNew = !(fresh && current(sample)) && (row?.reportedState === 'init' || row?.reportedState === 'wait_standby');
  return {
    name,
    identified: match.identified,
    row,
    rowCurrent: row !== undefined && monitor?.current === true,
    reportAge: row === undefined ? null : reportAge,
    stateAge: row === undefined ? null : Math.max(0, row.stateAgeSeconds) + past,
    healthAge: row?.healthAgeSeconds === undefined ? null : row.healthAgeSeconds + past,
    host,
    configured,
    containerName: match.container ?? container?.name ?? null,
    container,
    containerCurrent: linkUp && current(containers) !== undefined,
    postgres: fresh ? current(sample) : undefined,
    postgresAge,
    lastAnswerAge: lastAnswer === undefined ? null : Math.max(0, (now - lastAnswer.at) / 1000),
    answersNow: fresh && current(sample) !== undefined && postgresAge <= lateAfterSeconds(sample),
    gone: configured && host !== undefined ? silenceOfMachine(snapshot, host, {nodeId: row?.id, heard}, now) : null,
    silent,
    pending: configured && host !== undefined && isPending(host),
    problem: host === undefined ? undefined : nodeProblem(host, match.container, container, silent),
    damage: configured && !isNew ? damageOf(snapshot, {name, host}, now) : undefined,
    copyError: configured && row?.assignedState !== 'dropped' ? copyErrorOf(host, container) : undefined,
  };
}

function isPending(host: HostSnapshot): boolean {
  if (problemOf(host.link) !== undefined || problemOf(host.containers) !== undefined) return false;
  return host.link === undefined || host.postgres === undefined;
}

/** Returns the problem that several containers on a host match the configured node, if the host has that problem. */
export function unclearContainer({postgres}: HostSnapshot): Problem | undefined {
  const problem = problemOf(postgres);
  // Other configuration problems have a different source, because pgaf finds them in an answer over SSH.
  return problem?.kind === 'configuration' && postgres?.source === 'configuration' ? problem : undefined;
}

function nodeProblem(
  host: HostSnapshot,
  configuredContainer: string | undefined,
  container: Container | undefined,
  silent: SilentPart | undefined,
): Problem | undefined {
  const reaching = problemOf(host.link) ?? problemSince(host, host.containers);
  if (reaching !== undefined) return reaching;
  if (configuredContainer === undefined) return undefined;
  const unclear = unclearContainer(host);
  if (unclear !== undefined) return unclear;
  if (current(host.containers) !== undefined) {
    if (container === undefined) {
      return {
        kind: 'container-missing',
        message: `no container ${configuredContainer} on ${host.name}`,
        remedy: 'create it again with its old volume, or correct its name in the configuration',
      };
    }
    if (container.state !== 'running') {
      return {
        kind: 'container-not-running',
        message: `container ${container.name} on ${host.name} ${containerState(container)}`,
        remedy: `docker start ${container.name}`,
      };
    }
  }
  if (silent === 'postgres') return {kind: 'timeout', message: `PostgreSQL in ${configuredContainer} does not answer`};
  if (silent !== undefined)
    return {kind: 'timeout', message: `${host.name} does not answer; the cause is not known yet`};
  return problemSince(host, host.postgres);
}

/** The problem of a sample, unless the sample is older than the current SSH connection. pgaf is reading such a sample again. */
export function problemSince({link}: HostSnapshot, sample: Sample<unknown> | undefined): Problem | undefined {
  return (sample?.at ?? 0) < (current(link)?.connectedAt ?? 0) ? undefined : problemOf(sample);
}

/** Formats the state of a container: `exited (137, out of memory)`, `restarting (12)`, `paused`. */
export function formatContainer(container: Container): string {
  const facts = [
    ['running', 'paused'].includes(container.state) || container.exitCode === undefined
      ? undefined
      : String(container.exitCode),
    container.outOfMemory ? 'out of memory' : undefined,
  ].filter(fact => fact !== undefined);
  return facts.length === 0 ? container.state : `${container.state} (${facts.join(', ')})`;
}

/** The state of a container as the end of a sentence: `has exited (137)`, `is paused`. */
export function containerState(container: Container): string {
  return `${container.state === 'exited' ? 'has' : 'is'} ${formatContainer(container)}`;
}

/** Whether a container has exited cleanly, as after `docker stop`. */
export function isStoppedByHand({state, exitCode}: Container): boolean {
  return state === 'exited' && (exitCode === 0 || exitCode === 143);
}
