import {current, failed, latest, problemOf} from '../../sample.ts';
import type {HostSnapshot, Snapshot} from '../../snapshot.ts';

/** The part that does not answer when psql is silent. `unknown` means that it may be SSH, Docker or PostgreSQL. */
export type SilentPart = 'ssh' | 'postgres' | 'unknown';

/** If Docker answered this much later than psql, then only PostgreSQL is silent. psql is asked once a second. */
const outlivesMs = 2000;
/** psql counts as silent after this time, even if its deadline has not passed. */
const givenUpMs = 5000;
/** `pgaf status` queries a node once, and may then wait this long for other hosts. The age of that reading is no timeout. */
const singleLookMs = 15_000;
/** SSH counts as silent after this many milliseconds without an answer. pgaf makes a round trip every 5 s. */
const roundTripMs = 7500;

/** Finds the part that does not answer while psql is silent. Returns undefined if psql answers, or if another cause is known. */
export function silentPart(host: HostSnapshot, now: number): SilentPart | undefined {
  if (!isSilent(host.postgres, now) || isFromBefore(host)) return undefined;
  // If Docker has timed out too, SSH may be the cause. A hung Docker daemon is reported as a different problem.
  const isLate = problemOf(host.containers)?.kind === 'timeout';
  if (current(host.link) === undefined || (current(host.containers) === undefined && !isLate)) return undefined;
  const lastAnswer = latest(host.postgres)?.at ?? Number.NEGATIVE_INFINITY;
  if (!isLate && (host.containers?.at ?? 0) > lastAnswer + outlivesMs) return 'postgres';
  return now - (host.link?.at ?? now) > roundTripMs ? 'ssh' : 'unknown';
}

function isSilent(postgres: HostSnapshot['postgres'], now: number): boolean {
  if (postgres === undefined) return false;
  if ('error' in postgres) return postgres.error.kind === 'timeout';
  const wasAskedOnce = postgres.tookMs !== undefined && postgres.value.answersEverySeconds === undefined;
  return now - postgres.at > (wasAskedOnce ? singleLookMs : givenUpMs);
}

/** Whether the last result of psql is older than the current SSH connection. pgaf is then asking psql again. */
function isFromBefore({postgres, link}: HostSnapshot): boolean {
  return (postgres?.at ?? 0) < (current(link)?.connectedAt ?? 0);
}

/** Marks the hosts whose SSH has been silent for some seconds as lost, without waiting for the later deadline of the SSH connection. */
export function withSilentHosts(snapshot: Snapshot, now: number): Snapshot {
  if (!snapshot.hosts.some(host => silentPart(host, now) === 'ssh')) return snapshot;
  return {...snapshot, hosts: snapshot.hosts.map(host => (silentPart(host, now) === 'ssh' ? asLost(host) : host))};
}

function asLost(host: HostSnapshot): HostSnapshot {
  const at = host.link?.at ?? 0;
  const lost = {kind: 'not-connected', message: `no connection to ${host.name}`} as const;
  const silent = {
    kind: 'timeout',
    message: `SSH on ${host.name} does not answer`,
    brief: 'SSH does not answer',
  } as const;
  return {
    ...host,
    link: failed(host.link, silent, at, host.link?.source ?? 'ssh'),
    containers: failed(host.containers, lost, at, host.containers?.source ?? 'docker'),
    postgres: failed(host.postgres, lost, at, host.postgres?.source ?? 'psql'),
  };
}

/** Whether the watcher of a host may run, and its first answer is still to come. */
export function awaitsWatcher({watcher, watching, containers, link}: HostSnapshot): boolean {
  if (watcher === undefined) return false;
  if (containers === undefined) return problemOf(link) === undefined;
  return watching === undefined && current(containers)?.find(({name}) => name === watcher)?.state === 'running';
}
