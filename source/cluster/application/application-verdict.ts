import type {Finding, Verdict} from '../assessment.ts';

/** A primary that accepts writes is not enough: the application has to get in, and its statements have to get through. */
export function forApplication(verdict: Verdict, findings: readonly Finding[]): Verdict {
  const finding = findings.find(({stops}) => stops === 'all') ?? findings.find(({stops}) => stops === 'some');
  // What stops the whole cluster says more, and so does a change that is under way.
  const isExplained =
    verdict.writable !== true && !(finding?.stops === 'all' && ['unknown', 'down'].includes(verdict.level));
  if (finding === undefined || isExplained || findings.some(({code}) => code === 'R29')) return verdict;
  const said = {...verdict, summary: finding.title, sinceSeconds: null};
  return finding.stops === 'all'
    ? {...said, level: 'down', writable: false, toleratesFailures: 0}
    : {...said, level: 'degraded', writable: null};
}
