import type {Evidence} from '../analysis/evidence.ts';
import {nodeClientsOf} from '../application/node-clients.ts';
import type {Finding, RuleFinding, Verdict} from '../assessment.ts';
import {errorsOf} from '../causes/node-errors.ts';
import {advice, pgafCommand} from '../fixes/fix.ts';

/** Adds a finding with a fix to a verdict that is not healthy, if no rule has found a cause. */
export function unexplainedFindings(
  evidence: Evidence,
  {level, summary, change, primary}: Verdict,
  findings: readonly Finding[],
): readonly RuleFinding[] {
  if (level === 'healthy' || findings.some(({severity}) => severity !== 'info')) return [];
  if (level === 'changing' || level === 'unknown') {
    const isChanging = level === 'changing';
    return [
      {
        code: 'wait',
        severity: 'info',
        node: null,
        evidence: [summary],
        title: isChanging
          ? `a change is under way${change === undefined ? '' : `: ${change.step}`}`
          : 'pgaf does not see enough yet',
        remedy: isChanging
          ? 'Wait, and do not start another change'
          : 'Wait a few seconds. If nothing changes, check SSH and the load of the hosts that do not answer',
      },
    ];
  }
  return [
    {
      code: 'no-cause',
      severity: level === 'degraded' ? 'warning' : 'critical',
      node: null,
      title: summary,
      evidence: ['pgaf knows no cause for this', ...newestErrors(evidence, primary)],
      remedy: advice`Change nothing yet: it may pass within seconds. If it stays, read the logs: ${pgafCommand('logs')}`,
    },
  ];
}

/** The newest errors in the log of a node, for a finding that knows no cause. */
function newestErrors(evidence: Evidence, name: string | null): readonly string[] {
  const node = evidence.nodes.find(each => each.name === name);
  if (node === undefined) return [];
  const ofRunning = (nodeClientsOf(evidence, node).clients.errors ?? []).map(({text}) => text);
  const lines = errorsOf(evidence, node)?.lines.toReversed() ?? ofRunning;
  return lines.slice(0, 3).map(line => `log of ${node.name}: ${line}`);
}
