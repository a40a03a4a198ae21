import type {Evidence, NodeEvidence} from '../analysis/evidence.ts';
import {reasonIn, somePrimary} from '../analysis/log-reasons.ts';
import type {GroupSituation} from '../analysis/situation.ts';
import type {Found} from '../assessment.ts';
import {errorsOf, type NodeErrors} from '../causes/node-errors.ts';
import {startFailureAmong} from '../causes/start-failure.ts';
import type {FindingCode} from '../codes/finding-code.ts';
import {containerWord} from '../remedies/exec-command.ts';
import {advice, inCase} from '../remedies/remedy.ts';
import {reportLine} from '../verdict/node-facts.ts';

/** The findings that state only that a node does not start or follow. The node's log may give the reason. */
const vague: readonly FindingCode[] = [
  'R12',
  'R23',
  'R34',
  'R37',
  'not-streaming',
  'postgres-down',
  'stuck-transition',
];

/** For each cause, the findings that merely follow from it. They are left out when the same node has the cause. */
const consequences: Partial<Record<FindingCode, readonly FindingCode[]>> = {
  R12: ['R34', 'node-silent', 'stuck-transition', 'unsteady'],
  R31: ['not-identified', 'not-registered', 'R12'],
  R40: ['not-registered', 'R12'],
};

/**
 * Replaces a node's vague findings with the reason that its log gives. If pgaf does not recognize the error in the log, the first vague finding
 * quotes it.
 */
export function withReasons(
  evidence: Evidence,
  situations: readonly GroupSituation[],
  findings: readonly Found[],
): readonly Found[] {
  const explained = new Map<Found, readonly Found[]>();
  const byNode = Map.groupBy(findings, finding => finding.node);
  for (const node of evidence.nodes) {
    const own = byNode.get(node.name) ?? [];
    // A different timeline (R28) is only a guess at the cause while PostgreSQL fails to start with an error of its own.
    const hasFailed =
      own.length > 0 &&
      node.postgres === undefined &&
      startFailureAmong(errorsOf(evidence, node)?.lines ?? []).length > 0;
    const isVague = ({code}: Found) => vague.includes(code) || (code === 'R28' && hasFailed);
    const [first, ...others] = own.filter(finding => isVague(finding) && !isOver(finding));
    const errors = first === undefined ? undefined : errorsOf(evidence, node);
    if (first === undefined || errors === undefined) continue;
    const primary = situations.find(({group}) => group.nodes.some(({name}) => name === node.name))?.group.primary;
    const isPrimary = primary?.name === node.name;
    const failure = startFailure(first, node, isPrimary, errors);
    // Errors that were logged before the fatal one are not why the server is down.
    const found = reasonIn(failure === undefined ? errors.lines : errors.lines.slice(-1), isPrimary);
    const quote = `${errors.source}: ${found?.line ?? errors.lines.at(-1)}`;
    if (found === undefined) {
      explained.set(first, [failure ?? {...first, evidence: [...new Set([quote, ...first.evidence])]}]);
      if (failure !== undefined) for (const other of others) explained.set(other, []);
      continue;
    }
    const {code, title, remedy} = found.reason;
    const cause: Found = {
      ...first,
      code,
      severity: first.severity === 'info' ? 'warning' : first.severity,
      title: title(node.name, found.found),
      evidence: [...new Set([quote, ...first.evidence])],
      remedy: remedy(node, primary?.name ?? somePrimary, found.found, evidence),
    };
    // Another finding may already name this reason, without the log.
    explained.set(first, own.some(finding => finding.code === code && !isVague(finding)) ? [] : [cause]);
    for (const other of others) explained.set(other, []);
  }
  const replaced = findings.flatMap(finding => explained.get(finding) ?? [finding]);
  const causes = Map.groupBy(replaced, finding => finding.node);
  return replaced.filter(
    ({code, node}) => !causes.get(node)?.some(cause => consequences[cause.code]?.includes(code) === true),
  );
}

/** Whether a finding is outdated: the container serves again, and the repaired fault is merely the last error in its log. */
function isOver({code, severity}: Found): boolean {
  return code === 'R12' && severity === 'info';
}

/** The finding for a PostgreSQL that does not start. It quotes the fatal error in the log, even if pgaf does not recognize that error. */
function startFailure(first: Found, node: NodeEvidence, isPrimary: boolean, errors: NodeErrors): Found | undefined {
  const [fatal, ...more] = startFailureAmong(errors.lines);
  if (fatal === undefined || node.postgres !== undefined) return undefined;
  const hasEnded = node.container?.state === 'exited';
  const then = hasEnded ? advice`Then: ${inCase(first.remedy)}` : 'pg_autoctl then starts PostgreSQL automatically';
  return {
    ...first,
    code: first.code === 'R28' ? 'postgres-down' : first.code,
    severity: isPrimary || first.severity === 'critical' ? 'critical' : 'warning',
    title: `PostgreSQL of ${node.name} does not start: ${fatal.replace(/^\w+: /, '')}`,
    evidence: [`${errors.source}: ${fatal}`, ...more, ...reportLine(node)],
    remedy: advice`Correct what this error names, in the container ${containerWord(node)} on ${node.host?.name ?? 'its host'}, or in its volume. ${then}`,
  };
}
