import type {Evidence} from '../analysis/evidence.ts';
import type {Group} from '../analysis/group.ts';
import {inPresentRole} from '../application/since-role-change.ts';
import {loadOf} from '../load/node-load.ts';
import {commitsOf} from '../writes/commits.ts';

/** A rate in a second, over the last `seconds`. */
export type ComparedRate = {now: number; usual: number; seconds: number};

/** What the clients of a primary get done. An absent field is not known, and a rate is absent until pgaf knows the usual one. */
export type ClientExperience = {
  /** Since the last transaction that wrote has ended. */
  quietSeconds?: number | undefined;
  /** Stands in for `quietSeconds` where no commit has been seen. It is too uncertain to show an outage on its own. */
  assumedQuietSeconds?: number | undefined;
  /** The transactions that wrote, in the last second. */
  perSecond?: number | undefined;
  /** How the last of them have ended, newest first: `c` for a commit, `a` for a rollback. */
  outcomes?: string | undefined;
  commits?: ComparedRate | undefined;
  /** The statements of clients that succeed. */
  writes?: ComparedRate | undefined;
  reads?: ComparedRate | undefined;
  /** pgaf has just logged in as the application, and its session could write. */
  canLogIn?: boolean;
};

/** The clients need this many seconds to find a new primary. One that has been open for `settled` seconds is not new, whatever its state. */
const reconnecting = {seconds: 6, settled: 60};

export function experienceOf(evidence: Evidence, group: Group): ClientExperience {
  const {primary, nodes} = group;
  // The standbys still show whether the open sessions of a primary commit that pgaf cannot read.
  const replayedSeconds = Math.min(...nodes.flatMap(({postgres}) => postgres?.replayAgeSeconds ?? []));
  if (primary === undefined) return {assumedQuietSeconds: replayedSeconds};
  const {quietSeconds, perSecond} = commitsOf(evidence, group);
  const {clients, login} = inPresentRole(evidence, primary, true);
  const {serverTime = 0, startedAt = 0, openedAt = startedAt} = primary.postgres ?? {};
  const openSeconds = (serverTime - openedAt) / 1000;
  const idleSeconds = perSecond === 0 ? (primary.stateAge ?? openSeconds) : undefined;
  const seen = {
    quietSeconds,
    assumedQuietSeconds: primary.postgres === undefined ? replayedSeconds : idleSeconds,
    perSecond,
    outcomes: clients.outcomes,
    canLogIn: login?.result === 'writable',
  };
  const isNew = openSeconds < reconnecting.settled && (primary.stateAge ?? openSeconds) < reconnecting.seconds;
  const {commits, commitSeconds = 0, usualCommits, rates, usualRates} = loadOf(primary.host, evidence.now) ?? {};
  // While the cluster itself takes no writes, their absence says nothing about any other cause.
  if (primary.proof.writable !== true || isNew || usualCommits === undefined || commits === undefined) return seen;
  const compared = (of: 'reads' | 'writes') =>
    rates && usualRates && {now: rates[of], usual: usualRates[of], seconds: rates.seconds};
  return {
    ...seen,
    // Neither pgaf nor a standby has seen a commit of this primary.
    quietSeconds: quietSeconds ?? (commits === 0 ? Math.min(openSeconds, primary.stateAge ?? 0) : undefined),
    commits: {now: commits, usual: usualCommits, seconds: commitSeconds},
    writes: compared('writes'),
    reads: compared('reads'),
  };
}
