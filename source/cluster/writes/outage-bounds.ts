import type {AssessedSnapshot} from '../assess.ts';
import {clusterNoteOf} from '../readings/notes/cluster-note.ts';
import {askedFor, type Outage} from './outage.ts';
import {aloneAt, firstStandbyAt, type LatestNodeAnswer, lastReportAt, type reportedOutage} from './write-evidence.ts';

// Dates the start and the end of an outage. What the observer has not seen comes from the facts of the servers.

/** An outage that has not ended. */
export type OpenOutage = Omit<Outage, 'until' | 'newPrimary'> & {
  /** When it became certain that nobody could write. Evidence that is newer than this belongs to the end. */
  certainAt?: number | undefined;
  /** When each host last showed that its node does not acknowledge commits. */
  refusedAt?: Readonly<Record<string, number>> | undefined;
};

/** The last proof that a primary commits. `run` differs after each start, crash or promotion. */
export type CommitProof = {
  host: string;
  node: string | null;
  provenAt: number;
  run?: number | undefined;
  /** When the watcher that held this proof stopped, if that was right afterwards. */
  heldUntil?: number | undefined;
};

/** One assessment, with its signs. */
export type WriteObservation = {
  assessed: AssessedSnapshot;
  at: number;
  answers: readonly LatestNodeAnswer[];
  reported: ReturnType<typeof reportedOutage>;
  isWatcher: boolean;
};

/** Two signs that are at most this many milliseconds apart date what has happened between them. */
export const watchedMs = 5000;
/** A watcher stops on average this long after the last proof that it has stored. */
const unstoredMs = 1500;
/** An older commit only shows that the application was idle. */
const idleMs = 3_600_000;
/** A server's start dates the end of an outage that was seen this recently. After a longer time, it may have started more than once. */
const recentMs = 300_000;
/** An upper bound includes this time for a standby to catch up, and for routers and clients to reconnect. */
const reconnectMs = 2000;

type OutageEvidence = {
  proof?: CommitProof | undefined;
  quietSince?: number | undefined;
  countedUntil?: number | undefined;
};
type Start = Pick<Outage, 'from' | 'bound'>;

/** The start of the present outage, or of a past one that had begun by `downAt`. */
export function outageStartOf(
  {proof, quietSince, countedUntil}: OutageEvidence,
  observation: WriteObservation,
  downAt?: number,
): Start {
  const {assessed, at, answers, isWatcher} = observation;
  const {noWritesSeconds, level, sinceSeconds, change} = assessed.assessment.verdict;
  const latest = downAt ?? at - (noWritesSeconds ?? (level === 'changing' ? 0 : (sinceSeconds ?? 0))) * 1000;
  const isPresent = downAt === undefined;
  if (isPresent && change?.from && askedFor(change.kind) !== undefined) return {from: latest, bound: 'about'};
  const hasSeen = proof === undefined ? countedUntil !== undefined : latest - proof.provenAt <= closeMs(observation);
  const isDated = noWritesSeconds !== undefined || level === 'changing' || latest <= (proof?.provenAt ?? latest);
  if (isPresent && hasSeen && isDated) return {from: latest, bound: 'about'};

  // What a primary has done since it has just opened again belongs to the end of the outage.
  const reopened = answers.flatMap(({opened, isWritable, isWaiting}) =>
    proof && opened && (isWritable || isWaiting) && opened.at > Math.max(proof.provenAt, at - recentMs)
      ? opened.at
      : [],
  );
  const newest = (times: readonly (number | undefined)[]) =>
    Math.max(...times.filter(time => time !== undefined).filter(time => time <= Math.min(downAt ?? at, ...reopened)));
  const commit = newest([quietSince, ...answers.map(({committedAt}) => committedAt)]);
  // A primary also reports while its commits wait, so only the last report of a silent one counts.
  const lastReport = newest([lastReportAt(assessed, at)]);
  const report = at - lastReport > watchedMs ? lastReport : Number.NEGATIVE_INFINITY;
  const sign = Math.max(commit, report);
  if (proof === undefined) {
    if (Number.isFinite(report)) return {from: sign, bound: 'about'};
    const isRefused = !isPresent || answers.every(({isWritable}) => isWritable !== true);
    return isRefused && latest - commit <= idleMs ? {from: commit, bound: 'most'} : {from: latest, bound: 'least'};
  }
  const {provenAt} = proof;
  if (sign >= provenAt - unstoredMs) return {from: sign, bound: 'about'};
  if (proof.heldUntil !== undefined && proof.heldUntil >= provenAt)
    return {from: Math.min(proof.heldUntil, latest), bound: 'about'};
  if (hasSeen || isWatcher) return {from: Math.min(provenAt + unstoredMs, (provenAt + latest) / 2), bound: 'about'};
  return isPresent && latest - provenAt > idleMs ? {from: latest, bound: 'least'} : {from: provenAt, bound: 'most'};
}

/** Ends an outage between the last sign that commits were impossible and the first proof that they are possible. */
export function outageEndOf(open: OpenOutage, observation: WriteObservation): Outage & {until: number} {
  const {assessed, at, answers, reported, isWatcher} = observation;
  const {certainAt, refusedAt = {}, ...known} = open;
  const {from} = open;
  const isReported = reported !== undefined && reported.until > from && reported.beganAt <= from + watchedMs;
  const outage = isReported ? {...known, asked: reported.asked} : known;
  const writers = answers.filter(({isWritable}) => isWritable === true);
  const writer = writers.find(({host}) => Object.hasOwn(refusedAt, host)) ?? writers[0];
  const {nodes, verdict} = assessed.assessment;
  const newPrimary = nodes.find(({host}) => host === writer?.host)?.name ?? verdict.primary;
  const lastSeen = Math.max(certainAt ?? from, ...Object.values(refusedAt));
  const refused = Math.max(from, (writer && refusedAt[writer.host]) ?? from, writer?.opened?.at ?? from);
  const reportedAt =
    reported !== undefined && reported.until > refused ? reported.until : aloneAt(assessed, at, refused);
  const proven = Math.max(refused, Math.min(writer?.at ?? at, reportedAt ?? at));
  // A promotion needs no standby. A primary that stays commits once it is open and has its standbys.
  const connectedAt = newPrimary === open.oldPrimary ? writer?.followedAt : undefined;
  const followedAt = connectedAt && Math.min(connectedAt, firstStandbyAt(assessed, at, refused) ?? connectedAt);
  const ready = Math.max(writer?.opened?.at ?? from, followedAt ?? from);
  const ended = (until: number, isDated: boolean) => {
    if (!isDated && open.bound === 'least') return {...outage, newPrimary, until: Math.round(lastSeen)};
    const bound = isDated ? open.bound : 'most';
    return {...outage, newPrimary, bound, until: Math.round(until + (bound === 'most' ? reconnectMs : 0))};
  };
  const isRecent = (until: number) => isWatcher || until - lastSeen <= recentMs;
  const hasRefused = writer !== undefined && Object.hasOwn(refusedAt, writer.host);
  if (hasRefused && proven - refused <= closeMs(observation) && open.bound !== 'most')
    return ended((Math.max(refused, ready <= proven ? ready : refused) + proven) / 2, isRecent(proven));
  if (reportedAt !== undefined && (followedAt ?? at) >= reportedAt) return ended(proven, isRecent(proven));
  // A node that the monitor promotes stays read-only until the old primary has certainly stopped. One that a recovery promotes does not.
  const mayHaveWaited = newPrimary !== open.oldPrimary && !clusterNoteOf(assessed.snapshot).isRecovering;
  const isReady = ready > from && ready >= refused && (!mayHaveWaited || proven - ready <= closeMs(observation));
  if (isReady) return ended(Math.min(proven, ready + 500), isRecent(ready));
  return ended(proven, at - lastSeen <= closeMs(observation));
}

/** pgaf polls a simulated cluster once in a real second, however fast its clock runs. */
function closeMs({assessed}: WriteObservation): number {
  return watchedMs * Math.max(1, assessed.snapshot.time?.pace ?? 1);
}
