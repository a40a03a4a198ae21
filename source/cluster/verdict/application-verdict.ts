import {duration} from '../../text/duration.ts';
import type {Evidence} from '../analysis/evidence.ts';
import type {GroupSituation} from '../analysis/situation.ts';
import type {Obstacle} from '../application/obstacle.ts';
import type {Finding, RuleFinding, Verdict, WeighedFinding} from '../assessment.ts';
import {formatFactor} from '../load/load-text.ts';
import {type ClientExperience, experienceOf} from './experience.ts';
import {type Harm, harmOf} from './harm.ts';

/** A finding is at least as severe as its harm, and a note if it is harmless. */
function effectOf(harm: Harm, {severity}: RuleFinding): Pick<Finding, 'severity' | 'stops' | 'isFelt'> {
  const atLeastWarning = severity === 'info' ? 'warning' : severity;
  switch (harm) {
    case 'outage':
      return {severity: 'critical', stops: 'all', isFelt: true};
    case 'partial':
      return {severity: atLeastWarning, stops: 'some', isFelt: true};
    case 'hindered':
      return {severity: atLeastWarning, isFelt: true};
    case 'none':
      return {severity};
    case 'harmless':
      return {severity: 'info'};
  }
}

/** Gives each finding that is in the way of requests the harm that the clients of its group experience. */
export function weighed(
  evidence: Evidence,
  situations: readonly GroupSituation[],
  observed: readonly RuleFinding[],
): readonly WeighedFinding[] {
  return observed.map(({obstacle, ...found}): WeighedFinding => {
    if (obstacle === undefined) return found;
    const {group} = situations.find(each => each.group.number === found.group) ?? situations[0] ?? {};
    const seen = group === undefined ? {} : experienceOf(evidence, group);
    const harm = harmOf(obstacle, seen);
    const stoppedSeconds = harm === 'outage' ? secondsOfOutage(obstacle, seen) : undefined;
    const restsOnMeasure = obstacle.sign === 'unseen' || obstacle.countsIf === 'missed';
    const {isGuess: _isGuess, ...certain} = found;
    return {
      ...(harm === 'harmless' ? found : certain),
      ...effectOf(harm, found),
      ...(stoppedSeconds !== undefined && {stoppedSeconds}),
      title: harm === 'outage' ? found.title : (obstacle.partialTitle ?? found.title),
      evidence: [...found.evidence, ...(restsOnMeasure ? measureLines(harm, seen) : [])],
    };
  });
}

/** The last commit alone would not tell, because a vacuum commits too, and the application may have rested before. */
function secondsOfOutage(
  {seconds, sign, countsIf}: Obstacle,
  {quietSeconds, commits}: ClientExperience,
): number | undefined {
  // The application may have worked beside such an obstacle.
  if (countsIf === 'missed' || sign === 'partial') return quietSeconds;
  return (
    seconds ?? (commits !== undefined && commits.usual >= 1 && (quietSeconds ?? 0) >= 1 ? quietSeconds : undefined)
  );
}

/** The measure on which the harm rests, where no client is seen to fail. */
function measureLines(harm: Harm, {commits, reads, quietSeconds = 0}: ClientExperience): readonly string[] {
  const rate = harm === 'hindered' ? reads : commits;
  if (rate === undefined || harm === 'none') return [];
  const now =
    harm === 'outage' && quietSeconds >= 1
      ? `none for ${duration(quietSeconds)}`
      : `${formatFactor(rate.now)} a second`;
  return [`${harm === 'hindered' ? 'reads' : 'commits'}: ${now}, usually ${formatFactor(rate.usual)} a second`];
}

/** The finding that explains the worst harm. A failure of the whole cluster, or a change that is under way, takes precedence. */
function explaining(verdict: Verdict, findings: readonly Finding[]): Finding | undefined {
  const finding =
    findings.find(({stops}) => stops === 'all') ??
    findings.find(({stops}) => stops === 'some') ??
    findings.find(({isFelt}) => isFelt);
  if (finding?.stops === undefined) return verdict.writable && verdict.level === 'degraded' ? finding : undefined;
  const isOutage = finding.stops === 'all' && ['unknown', 'down'].includes(verdict.level);
  // The primary's own error says more than pgaf's failure to read it.
  const isOwnError = verdict.level === 'unknown' && finding.code === 'server-error' && finding.node === verdict.primary;
  return verdict.writable === true || isOutage || isOwnError ? finding : undefined;
}

/** Lowers the verdict when the primary accepts writes, but the application cannot log in, or its statements fail or wait. */
export function forApplication(verdict: Verdict, findings: readonly Finding[]): Verdict {
  const finding = explaining(verdict, findings);
  if (finding === undefined) return verdict;
  const withFinding = {...verdict, summary: finding.title, sinceSeconds: null};
  const length = finding.stoppedSeconds === undefined ? {} : {noWritesSeconds: finding.stoppedSeconds};
  return finding.stops === 'all'
    ? {...length, ...withFinding, level: 'down', writable: false, toleratesFailures: 0}
    : {...withFinding, level: 'degraded', writable: finding.stops === 'some' ? null : verdict.writable};
}

/** Puts the finding first that the verdict names for its harm, however severe the others are. */
export function harmFirst({summary}: Verdict, findings: readonly Finding[]): readonly Finding[] {
  const first = findings.find(({isFelt, title}) => isFelt && summary.includes(title));
  return first === undefined ? findings : [first, ...findings.filter(each => each !== first)];
}
