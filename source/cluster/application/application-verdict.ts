import type {Finding, Verdict} from '../assessment.ts';

/** Lowers the verdict when the primary accepts writes but the application cannot log in or its statements fail. */
export function forApplication(verdict: Verdict, findings: readonly Finding[]): Verdict {
  const finding = findings.find(({stops}) => stops === 'all') ?? findings.find(({stops}) => stops === 'some');
  // A failure of the whole cluster, or a change that is under way, takes precedence over a finding about the application.
  const isExplained =
    verdict.writable !== true && !(finding?.stops === 'all' && ['unknown', 'down'].includes(verdict.level));
  // The primary's own error says more than pgaf's failure to read it.
  const isOwnError =
    verdict.level === 'unknown' && finding?.code === 'server-error' && finding.node === verdict.primary;
  if (finding === undefined || (isExplained && !isOwnError)) return verdict;
  const withFinding = {...verdict, summary: finding.title, sinceSeconds: null};
  const length = finding.stoppedSeconds === undefined ? {} : {noWritesSeconds: finding.stoppedSeconds};
  return finding.stops === 'all'
    ? {...length, ...withFinding, level: 'down', writable: false, toleratesFailures: 0}
    : {...withFinding, level: 'degraded', writable: null};
}
