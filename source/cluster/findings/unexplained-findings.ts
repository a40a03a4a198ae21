import type {Finding, Found, Verdict} from '../assessment.ts';

/** Adds a finding with a remedy to a verdict that is not healthy, if no rule has found a cause. */
export function unexplainedFindings({level, summary, change}: Verdict, findings: readonly Finding[]): readonly Found[] {
  if (level === 'healthy' || findings.some(({severity}) => severity !== 'info')) return [];
  if (level === 'changing' || level === 'unknown') {
    const isChanging = level === 'changing';
    return [
      {
        ...{code: 'wait', severity: 'info', node: null, evidence: [summary]},
        title: isChanging
          ? `a change is under way${change === undefined ? '' : `: ${change.step}`}`
          : 'pgaf does not see enough yet',
        remedy: isChanging
          ? 'Wait, and do not start another change'
          : 'Wait a few seconds. If nothing changes, see who answers: `pgaf triage`',
      },
    ];
  }
  return [
    {
      ...{code: 'no-cause', severity: level === 'degraded' ? 'warning' : 'critical', node: null, title: summary},
      evidence: ['pgaf knows no cause for this'],
      remedy: 'Change nothing yet: it may pass within seconds. If it stays, see what has happened: `pgaf triage`',
    },
  ];
}
