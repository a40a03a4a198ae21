import type {Obstacle} from '../application/obstacle.ts';
import type {ClientExperience, ComparedRate} from './experience.ts';

/**
 * What an obstacle does to the application. `outage`: no write gets through. `partial`: some do not. `hindered`: writes get through, but reads do not,
 * or requests are slow. `none`: it is not seen to do harm. `harmless`: the application is seen to work beside it.
 */
export type Harm = 'outage' | 'partial' | 'hindered' | 'none' | 'harmless';

/** Work is missed only if this much of it would usually have been done. So a quiet night misses nothing. */
const missedCount = 10;
/** After this many seconds without a commit, nothing commits. Only the longer pause counts against a cause that may be innocent. */
const pauseSeconds = {short: 4, long: 10};
/** A vacuum commits too, up to this often in a second, and for this many seconds after the last write of a client. */
const vacuum = {perSecond: 0.2, seconds: 90};
/** The probe of pgaf commits twice a second. */
const probePerSecond = 2.5;
/** The times of two servers are known to about this many seconds. */
const blurSeconds = 15;
/** For this many seconds, a pause may belong to an obstacle whose beginning is not known. A deploy may take `deploy` seconds to start the new release. */
const related = {seconds: 900, deploy: 120};
/** A wait belongs to a pause if it has begun at most this many seconds after the last commit of a client. A worker that always waits has begun before. */
const togetherSeconds = 60;
/** The log has whole seconds. */
const logBlurSeconds = 2;
/** An application that cannot work tries at least this often in a minute, and no health check comes as often as `busy`. */
const retries = {least: 20, busy: 60};

/** The one place that decides how bad a cause is. It compares what the clients get done with the usual. */
export function harmOf(obstacle: Obstacle, seen: ClientExperience): Harm {
  const {to, sign, countsIf} = obstacle;
  const {outcomes = ''} = seen;
  if (to === 'speed') return 'hindered';
  if (sign === 'idle') return 'partial';
  if (countsIf === 'quiet' && pauseOf(seen) <= pauseSeconds.short) return 'none';
  if (countsIf === 'missed' && !explainsMissedCommits(obstacle, seen)) return 'none';
  // One commit of a vacuum makes the last rollbacks of a stopped application look recent.
  if (countsIf === 'rollbacks' && !outcomes.startsWith('aa'))
    return outcomes.includes('a') && !hasStopped(seen) ? 'partial' : 'none';
  if (sign === 'unseen' || sign === 'foreign') return ofSuspect(obstacle, seen);
  if (haveClientsLeft(obstacle, seen)) return to === 'reads' ? 'hindered' : 'partial';
  if (hasStopped(seen) && (sign !== 'partial' || beganWithPause(obstacle, seen))) return 'outage';
  if (to === 'reads')
    return sign === 'closed' && seen.commits === undefined && !isCommitting(seen) ? 'outage' : 'hindered';
  if (obstacle.isUncounted) return 'outage';
  if (sign === 'closed') return (to === 'sessions' && seen.canLogIn) || getsPast(seen) ? 'partial' : 'outage';
  return sign === 'failing' && nothingCommits(seen) ? 'outage' : 'partial';
}

/** Of the possible causes of one finding, the first that does harm. */
export function firstHarmful<Cause extends {obstacle?: Obstacle}>(
  causes: readonly Cause[],
  seen: ClientExperience,
): Cause | undefined {
  return causes.find(({obstacle}) => obstacle !== undefined && !['none', 'harmless'].includes(harmOf(obstacle, seen)));
}

/** If the failures have ended together with the commits, somebody has stopped the application. That is no outage. */
function haveClientsLeft({lastMetSeconds}: Obstacle, seen: ClientExperience): boolean {
  const {quietSeconds = 0} = seen;
  const wasVacuum = quietSeconds < pauseSeconds.long && hasStopped(seen);
  if (lastMetSeconds === undefined || quietSeconds < pauseSeconds.short || wasVacuum) return false;
  return quietSeconds <= lastMetSeconds + logBlurSeconds;
}

function pauseOf({quietSeconds, assumedQuietSeconds}: ClientExperience): number {
  return quietSeconds ?? assumedQuietSeconds ?? 0;
}

function explainsMissedCommits({seconds, heldSeconds = 0, assumed}: Obstacle, seen: ClientExperience): boolean {
  const pause = pauseOf(seen);
  const isMissed =
    seen.commits === undefined
      ? assumed !== undefined && pause >= pauseSeconds.long
      : hasStopped({...seen, quietSeconds: pause});
  const isTogether = (age: number) => age <= pause + vacuum.seconds && pause <= age + togetherSeconds;
  return isMissed && (seconds === undefined || isTogether(seconds) || isTogether(Math.max(seconds, heldSeconds)));
}

/** An obstacle that no client of the application is seen to meet does harm only if the work has stopped or fallen since it began. */
function ofSuspect(obstacle: Obstacle, seen: ClientExperience): Harm {
  const {to, sign, seconds = 0, perMinute = retries.least, assumed} = obstacle;
  const {commits, reads, quietSeconds} = seen;
  const isPersistent = perMinute >= retries.least;
  const isBusy = perMinute >= retries.busy;
  const works = isCommitting(seen);
  const explainsPause = !works && beganWithPause(obstacle, seen);
  // A command that reports once counts for less than the long pause, and one commit of a vacuum hides how long the pause has been.
  const isLasting = sign === 'unseen' && seconds >= pauseSeconds.long;
  if (hasStopped(seen, isLasting ? pauseSeconds.short : pauseSeconds.long)) {
    if (beganWithPause(obstacle, seen)) return isPersistent ? 'outage' : 'partial';
  } else if (isPersistent && (isBusy || seconds < related.seconds)) {
    if (to !== 'reads' && works && hasFallen(commits, isBusy ? 3 / 4 : 1 / 2)) return 'partial';
    if (hasFallen(reads, 1 / 2) && (works || commits?.usual === 0)) return 'hindered';
  }
  if (commits === undefined && assumed !== undefined) {
    if (explainsPause && isPersistent) return assumed === 'all' ? 'outage' : 'partial';
    if (sign === 'unseen' || isBusy || (explainsPause && quietSeconds !== undefined)) return 'partial';
  }
  if (sign === 'unseen') return 'none';
  const isOlderThanWork = seconds > (quietSeconds ?? Number.POSITIVE_INFINITY) + vacuum.seconds;
  // A command that reports once has not counted long enough to see a part of the work missing.
  if (isBusy && works && (commits?.seconds ?? 0) < pauseSeconds.long) return 'partial';
  if (works || isOlderThanWork || !isPersistent) return 'harmless';
  return isBusy ? 'partial' : 'none';
}

/** An application that has worked on beside an obstacle, or had stopped before it, has not stopped because of it. */
function beganWithPause({sign, seconds}: Obstacle, {quietSeconds = 0}: ClientExperience): boolean {
  if (seconds === undefined) return quietSeconds < related.seconds;
  const latest = sign === 'unseen' ? seconds + blurSeconds : Math.max(related.seconds, seconds + related.deploy);
  return seconds <= quietSeconds + vacuum.seconds && quietSeconds <= latest;
}

/** Whether the usual commits are missing. A rate counts if it covers `leastSeconds`. */
function hasStopped(seen: ClientExperience, leastSeconds = pauseSeconds.long): boolean {
  const {commits, writes, quietSeconds = 0} = seen;
  if (commits === undefined) return false;
  if (quietSeconds >= pauseSeconds.long && quietSeconds * commits.usual >= missedCount) return true;
  const isMissed = ({usual, seconds}: ComparedRate) => seconds >= leastSeconds && usual * seconds >= missedCount;
  return (
    (isMissed(commits) && commits.now <= Math.min(vacuum.perSecond, commits.usual / missedCount)) ||
    (writes?.now === 0 && isMissed(writes) && Math.max(commits.now, seen.perSecond ?? 0) <= probePerSecond)
  );
}

/** Whether a rate is below a part of the usual one, and by more than chance. */
function hasFallen(rate: ComparedRate | undefined, part: number): boolean {
  return (
    rate !== undefined &&
    rate.now < part * rate.usual &&
    (rate.usual - rate.now) * rate.seconds > 3 * Math.sqrt(rate.usual * rate.seconds)
  );
}

function isCommitting(seen: ClientExperience): boolean {
  return seen.quietSeconds !== undefined && !nothingCommits(seen);
}

/** A pause that is usual for this application is none. */
function nothingCommits(seen: ClientExperience): boolean {
  const {quietSeconds = 0, commits} = seen;
  const isUsual = commits !== undefined && commits.now > 0 && quietSeconds * commits.usual < missedCount / 2;
  return (quietSeconds >= pauseSeconds.short && !isUsual) || areAllRolledBack(seen);
}

/** One commit may be that of an administrator, so the application commits only if it does so as usual, or often. */
function getsPast(seen: ClientExperience): boolean {
  const {commits, perSecond = 0} = seen;
  return isCommitting(seen) && (commits === undefined ? perSecond >= 5 : commits.now > vacuum.perSecond);
}

/** Where many writes fail, several rollbacks in a row are chance. So they are in a busy application. */
function areAllRolledBack({outcomes = '', perSecond = 0, commits}: ClientExperience): boolean {
  const ended = outcomes.replaceAll('i', '');
  const inARow = /^a*/.exec(ended)?.[0].length ?? 0;
  const earlier = ended.slice(inARow + 1);
  const share = (earlier.replaceAll('c', '').length + 0.5) / (earlier.length + 1);
  if (inARow === ended.length) return inARow >= 4;
  return perSecond < 10 && inARow >= (commits === undefined ? 4 : 8) && share ** inARow < 0.001;
}
