import type {ProblemKind} from '../../../outcome/outcome.ts';
import {lateAfterSeconds} from '../../readings/timing/poll-interval.ts';
import {current, problemOf, type Sample} from '../../sample.ts';
import type {HostSnapshot, Snapshot} from '../../snapshot.ts';

/** The kinds of problem that mean that nothing answered. Every other failure is an answer, and so a sign of life. */
export const unanswered: readonly ProblemKind[] = ['timeout', 'unreachable', 'closed', 'not-connected', 'cancelled'];

/** The shortest silence after which a machine can count as gone. */
const soonestSeconds = 2.5;

/** The shortest silence after which a machine with a hung PostgreSQL counts as gone. SSH and pg_autoctl answer only about every 5 s. */
const roundTripSeconds = 7.5;
/** If a machine answered this much later than psql on it, then only PostgreSQL has stopped. psql answers once a second. */
const outlivesSeconds = 2;

/** A standby that the primary still lists after this time is alive. The primary drops a dead one after wal_sender_timeout, which pg_autoctl sets to 30 s. */
export const connectionProvesSeconds = 36;

/** The ages of a node's last report, of the monitor's last connection to it, and of an order that it has yet to carry out, in seconds at `now`. */
type HeardByMonitor = {reportAge: number; connectedAge: number | undefined; orderAge: number | undefined};

/**
 * For how many seconds SSH, Docker, PostgreSQL and pg_autoctl on a machine have all been silent, as after a loss of power or network. Returns null if
 * one of them still answers, or if no other machine answers either.
 */
export function silenceOfMachine(
  snapshot: Snapshot,
  host: HostSnapshot,
  {nodeId, heard}: {nodeId: number | undefined; heard: HeardByMonitor | undefined},
  now: number,
): number | null {
  const problem = problemOf(host.link);
  if (host.link === undefined || problem?.jumpHost !== undefined) return null;
  if (problem !== undefined && !unanswered.includes(problem.kind)) return null;
  // After PostgreSQL has refused psql, pgaf waits before the next attempt. That pause does not count as silence.
  if (problem === undefined && (!isUnanswered(host.postgres) || isPaused(host))) return null;
  const monitor = host.monitor === undefined ? undefined : heardAt(snapshot.monitor);
  if (heard === undefined && monitor === undefined) return null;
  const usual = current(host.postgres)?.answersEverySeconds === undefined ? 0 : lateAfterSeconds(host.postgres);
  const known = [answerAge(snapshot, host, now), heard?.reportAge, heard?.connectedAge];
  const heardAgo = Math.min(...known.filter(age => age !== undefined));
  // When only PostgreSQL hangs, SSH and pg_autoctl answer less often, so the machine gets more time.
  const psqlAgo = (now - (heardAt(host.postgres) ?? Number.NEGATIVE_INFINITY)) / 1000;
  const isOutlived = psqlAgo - heardAgo > outlivesSeconds;
  // A node that changes its state also gets more time. pg_autoctl does not report while it stops PostgreSQL.
  const hasOrder = heard?.orderAge !== undefined && heard.reportAge - heard.orderAge < outlivesSeconds;
  const isExcused = problem === undefined && (isOutlived || hasOrder);
  const longest = Math.max(isExcused ? roundTripSeconds : soonestSeconds, usual);
  // Return early for a machine that has just answered. The checks below visit every other host, which is slow with hundreds of hosts.
  if (heardAgo <= longest) return null;
  const acknowledgedAgo = nodeId === undefined ? undefined : acknowledgedAge(snapshot, nodeId, now);
  const silent = Math.min(heardAgo, acknowledgedAgo ?? heardAgo);
  if (silent <= longest) return null;
  // If no other machine has answered in the meantime, pgaf's own network may be down.
  if (!snapshot.hosts.some(each => each !== host && answerAge(snapshot, each, now) < silent / 2)) return null;
  if (silent > connectionProvesSeconds && nodeId !== undefined && isShownStreaming(snapshot, nodeId)) return null;
  return silent;
}

/** Whether Docker has paused the node's container, which explains why PostgreSQL and pg_autoctl are silent. */
function isPaused({containers, node}: HostSnapshot): boolean {
  return current(containers)?.some(({name, state}) => name === node?.container && state === 'paused') === true;
}

function isUnanswered(sample: Sample<unknown> | undefined): boolean {
  const problem = problemOf(sample);
  return sample !== undefined && (problem === undefined || unanswered.includes(problem.kind));
}

/** Seconds since pgaf itself has last heard anything from a machine. */
function answerAge({monitor}: Snapshot, host: HostSnapshot, now: number): number {
  const samples = [host.postgres, host.link, host.containers, host.monitor === undefined ? undefined : monitor];
  return (now - Math.max(...samples.flatMap(sample => heardAt(sample) ?? []))) / 1000;
}

/** When the source of a sample last answered. An error that the source sent counts as an answer. */
function heardAt(sample: Sample<unknown> | undefined): number | undefined {
  if (sample === undefined) return undefined;
  if ('value' in sample || !unanswered.includes(sample.error.kind)) return sample.at;
  return sample.last?.at;
}

/** Seconds since a primary last received an acknowledgement from this standby. */
function acknowledgedAge({hosts}: Snapshot, nodeId: number, now: number): number | undefined {
  const ages = hosts.flatMap(({postgres}) => {
    const reading = current(postgres);
    const row = reading?.replication.find(each => each.nodeId === nodeId);
    const age = row === undefined ? undefined : reading?.flushedAgoSeconds?.get(row.applicationName);
    return age === undefined || postgres === undefined ? [] : [age + (now - postgres.at) / 1000];
  });
  return ages.length === 0 ? undefined : Math.min(...ages);
}

function isShownStreaming({hosts}: Snapshot, nodeId: number): boolean {
  return hosts.some(({postgres}) =>
    current(postgres)?.replication.some(row => row.nodeId === nodeId && row.state === 'streaming'),
  );
}
