import type {AssessedSnapshot} from '../assess.ts';
import type {Finding} from '../assessment.ts';
import {askedFor, type Outage} from './outage.ts';
import {
  type CommitProof,
  type OpenOutage,
  outageEndOf,
  outageStartOf,
  type WriteObservation,
  watchedMs,
} from './outage-bounds.ts';
import {answersOf, type LatestNodeAnswer, lastReportAt, reportedOutage} from './write-evidence.ts';

/** What an observer keeps between two assessments. A watcher passes it on to the next leader. */
export type WriteWatch = {
  open?: OpenOutage | undefined;
  /** Everything before this time is recorded already, or precedes the observer. */
  countedUntil?: number | undefined;
  proof?: CommitProof | undefined;
  /** The last commit of the standbys, if it has stood still since the proof, and when that was first seen. */
  quietSince?: number | undefined;
  quietSeenAt?: number | undefined;
  /** The cluster is being created. Writes cannot stop before they have worked. */
  isNew?: boolean | undefined;
};

type OutageUpdate = {watch: WriteWatch; ended: readonly Outage[]};

/** For this many milliseconds, waiting commits may be only a first guess about a primary that hangs. */
const guessMs = 2000;
/** A standby has received nothing if its last commit is this old. */
const quietMs = 3000;
/** After a longer time without monitoring, a restart of only some nodes gives no useful bound. */
const boundedMs = 15 * 60_000;
/** Nodes that started further apart were restarted one after the other. */
export const togetherMs = 120_000;

/**
 * The one rule that records outages. It follows one assessment, which the observer has at the time `at` of its clock, and returns the outages that have
 * ended with it. `isWatcher`: the observer runs on the VMs, and so stops only when they do.
 */
export function followWrites(
  before: WriteWatch,
  assessed: AssessedSnapshot,
  at: number,
  isWatcher = false,
): OutageUpdate {
  const {verdict} = assessed.assessment;
  const answers = answersOf(assessed, at);
  const observation: WriteObservation = {assessed, at, answers, isWatcher, reported: reportedOutage(assessed, at)};
  const writer = writerOf(observation);
  const known: WriteWatch =
    verdict.isCreated === false
      ? {open: before.open, countedUntil: before.countedUntil, isNew: true}
      : {...before, ...(verdict.writable === true && before.isNew && {isNew: false})};
  const {open, countedUntil} = known;
  if (open !== undefined) {
    if (!worksAgain(open, observation))
      return {watch: {countedUntil, open: continued(open, known, observation)}, ended: []};
    const outage = outageEndOf(open, observation);
    return {watch: {countedUntil: outage.until, proof: writer && proofBy(writer, observation)}, ended: [outage]};
  }
  const missed = missedOutage(known, writer, observation);
  if (missed !== undefined) {
    const counted = Math.max(missed.until, observation.reported?.beganAt ?? missed.until);
    const next = followWrites({countedUntil: counted}, assessed, at, isWatcher);
    return {watch: next.watch, ended: [missed, ...next.ended]};
  }
  if (hasStopped(known, observation))
    return {watch: {countedUntil, open: continued(begun(known, observation), known, observation)}, ended: []};
  if (writer !== undefined)
    return {watch: {countedUntil: countedUntil ?? at, proof: proofBy(writer, observation)}, ended: []};
  return {watch: unproven(known, observation), ended: []};
}

/** The record of the outage that lasts, if there is one. */
export function ongoingOutages({open}: WriteWatch): readonly Outage[] {
  if (open === undefined) return [];
  const {certainAt: _certain, refusedAt: _refused, ...outage} = open;
  return [{...outage, until: null, newPrimary: null}];
}

/** The only node whose own answer proves that it commits. */
function writerOf({assessed: {assessment}, answers}: WriteObservation): LatestNodeAnswer | undefined {
  const writers = answers.filter(({isWritable, hasQueue}) => isWritable === true && hasQueue !== true);
  const {writable, groups} = assessment.verdict;
  return writable === false || groups !== undefined || writers.length > 1 ? undefined : writers[0];
}

function proofBy({host, at, opened}: LatestNodeAnswer, {assessed}: WriteObservation): CommitProof {
  const node = assessed.assessment.nodes.find(each => each.host === host)?.name ?? null;
  return {host, node, provenAt: at, run: opened?.run};
}

/** Keeps the signs that will date an outage, should it turn out that there is one now. */
function unproven(watch: WriteWatch, {assessed, at, answers}: WriteObservation): WriteWatch {
  const {proof, countedUntil = at} = watch;
  if (assessed.assessment.verdict.writable === true) {
    if (answers.some(({isWritable, hasQueue}) => isWritable !== undefined && hasQueue)) return watch;
    // While pgaf cannot ask the primary, its reports to the monitor continue the proof.
    const reportAt = lastReportAt(assessed, at) ?? 0;
    const continues = proof !== undefined && reportAt > proof.provenAt && reportAt - proof.provenAt <= watchedMs;
    return {...watch, countedUntil, proof: continues ? {...proof, provenAt: reportAt} : proof};
  }
  const [newest] = answers
    .flatMap(({at: answeredAt, committedAt}) => (committedAt === undefined ? [] : {answeredAt, committedAt}))
    .sort((one, other) => other.committedAt - one.committedAt);
  if (newest === undefined || newest.answeredAt - newest.committedAt < quietMs) return watch;
  const isNewer = newest.committedAt > (watch.quietSince ?? Number.NEGATIVE_INFINITY) + 1000;
  return isNewer ? {...watch, quietSince: newest.committedAt, quietSeenAt: at} : watch;
}

/** Whether writes have stopped. A time in which pgaf only cannot see the cluster is no time without writes. */
function hasStopped({proof, isNew}: WriteWatch, {assessed, answers}: WriteObservation): boolean {
  const {writable, level, noWritesSeconds} = assessed.assessment.verdict;
  if (isNew === true || writable === true) return false;
  if (writable === false || (noWritesSeconds !== undefined && (level === 'changing' || level === 'down'))) return true;
  // A command that starts while commits wait has never seen them work.
  if (proof === undefined) return level === 'blocked';
  return answers.some(({host, isWritable}) => host === proof.host && isWritable === false);
}

function begun(watch: WriteWatch, observation: WriteObservation): OpenOutage {
  const {change, primary} = observation.assessed.assessment.verdict;
  return {...outageStartOf(watch, observation), oldPrimary: watch.proof?.node ?? change?.from ?? primary, why: null};
}

function continued(
  open: OpenOutage,
  {countedUntil}: WriteWatch,
  {assessed, at, answers}: WriteObservation,
): OpenOutage {
  const {verdict, findings} = assessed.assessment;
  const {noWritesSeconds, level, change} = verdict;
  // A standby may report its last commit only after the outage was noticed, so the start can move to a slightly later time.
  const stoppedAt = noWritesSeconds === undefined ? open.from : at - noWritesSeconds * 1000;
  const hasCommitted = answers.some(({committedAt = open.from}) => committedAt > open.from);
  const moves =
    hasCommitted && open.bound === 'about' && stoppedAt <= (open.certainAt ?? at) && stoppedAt - open.from < watchedMs;
  const from = moves ? Math.max(open.from, stoppedAt) : open.from;
  const certainAt = open.certainAt ?? (verdict.writable === false || level === 'blocked' ? at : undefined);
  const refusals = answers.flatMap(answer => (answer.isWritable === false ? [[answer.host, answer.at] as const] : []));
  return {
    ...open,
    from: Math.round(Math.max(from, Math.min(at, countedUntil ?? from))),
    certainAt,
    refusedAt: {...open.refusedAt, ...Object.fromEntries(refusals)},
    why: open.why ?? (certainAt === undefined ? null : (findings.find(mayStopWrites)?.title ?? verdict.summary)),
    asked: open.asked ?? (change?.from && at - from < 2 * watchedMs ? askedFor(change.kind) : undefined),
    isWait: level === 'blocked' || (open.isWait === true && at - (certainAt ?? at) > guessMs),
  };
}

/** A VM often responds slowly beside an outage, and that proves nothing about its cause. */
function mayStopWrites({severity, code}: Finding): boolean {
  return severity !== 'info' && code !== 'answers-late';
}

/** Whether writes work again. The answers of the nodes come first: a promoted node is writable before a standby acknowledges its commits. */
function worksAgain({from, certainAt, refusedAt = {}}: OpenOutage, {assessed, answers}: WriteObservation): boolean {
  const {
    verdict: {writable, level, change},
    nodes,
  } = assessed.assessment;
  if (writable === false) return false;
  // The open sessions of a primary that refuses new ones may commit, and only its standbys show that.
  const hasCommitted = answers.some(({committedAt = from}) => committedAt > (certainAt ?? from) + quietMs);
  if (level === 'degraded' && writable === null && hasCommitted) return true;
  // One answer cannot tell commits that are stuck from a busy server.
  const isDoubtful = ({hasQueue, isFirst, host, at}: LatestNodeAnswer) =>
    hasQueue === true && (writable !== true || (isFirst === true && at - (refusedAt[host] ?? 0) < togetherMs));
  const isNews = ({at, host}: LatestNodeAnswer) => at > Math.max(certainAt ?? from + 1000, refusedAt[host] ?? from);
  // An isolated primary looks healthy whenever no commit waits on it.
  const replaced = writable === true ? undefined : nodes.find(({name}) => name === change?.from)?.host;
  if (
    answers.some(
      answer => answer.isWritable === true && answer.host !== replaced && !isDoubtful(answer) && isNews(answer),
    )
  )
    return true;
  return writable === true && !answers.some(answer => answer.isWaiting || (answer.isWritable && isDoubtful(answer)));
}

/** An outage that has begun and ended unseen. The monitor's events show it, or a primary that has opened since writes last worked. */
function missedOutage(
  watch: WriteWatch,
  writer: LatestNodeAnswer | undefined,
  observation: WriteObservation,
): (Outage & {until: number}) | undefined {
  const {countedUntil, proof, quietSeenAt} = watch;
  const {reported, at, answers} = observation;
  if (reported !== undefined && reported.beganAt > (countedUntil ?? at)) {
    const {beganAt: _, ...outage} = reported;
    if (outage.asked !== undefined) return outage;
    const start = outageStartOf(watch, observation, outage.from);
    return start.bound === 'about' || outage.from - start.from <= togetherMs ? {...outage, ...start} : outage;
  }
  const {opened} = writer ?? {};
  const seenAt = Math.max(proof?.provenAt ?? quietSeenAt ?? at, countedUntil ?? 0);
  if (opened === undefined || opened.at <= seenAt || opened.run === proof?.run) return undefined;
  const start = outageStartOf(watch, observation, opened.at);
  const haveAllStarted = answers.every(each => Math.abs((each.opened?.at ?? opened.at) - opened.at) <= togetherMs);
  if (start.bound !== 'about' && !haveAllStarted && opened.at - start.from > boundedMs) return undefined;
  const why = writer?.host === proof?.host ? `PostgreSQL on ${proof?.host} was down` : null;
  return outageEndOf({...start, oldPrimary: proof?.node ?? null, why}, observation);
}
