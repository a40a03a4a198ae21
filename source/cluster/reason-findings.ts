import type {Found} from './assessment.ts';
import type {Evidence, NodeEvidence} from './evidence.ts';
import {readAge} from './facts.ts';
import type {FindingCode} from './finding-code.ts';
import {reasonIn, somePrimary} from './log-reasons.ts';
import {current} from './sample.ts';
import type {Situation} from './situation.ts';

/** Findings that say only that a node does not start or follow. Its log may say why. */
const vague: readonly FindingCode[] = [
  'R12',
  'R23',
  'R34',
  'R37',
  'not-streaming',
  'postgres-down',
  'stuck-transition',
];

/** What follows from a cause, and need not be said beside it. */
const consequences: Partial<Record<FindingCode, readonly FindingCode[]>> = {
  R12: ['R34', 'node-silent', 'stuck-transition', 'unsteady'],
  R31: ['not-identified', 'not-registered', 'R12'],
  R40: ['not-registered', 'R12'],
};

/** An error is older than this: the node may fail for another reason by now. Seconds. */
const currentForSeconds = 90;

/** What a server answers its own clients is in its log too, and is their fault. What another server has answered it follows other words. */
const toldToClients =
  /^(?:no pg_hba\.conf entry|pg_hba\.conf rejects|password authentication failed|requested WAL segment)/;

/**
 * Puts the reason that a log gives in the place of the findings that do not know it. An error that pgaf does not know is quoted in the first of
 * them.
 */
export function withReasons(
  evidence: Evidence,
  situations: readonly Situation[],
  findings: readonly Found[],
): readonly Found[] {
  const explained = new Map<Found, readonly Found[]>();
  const byNode = Map.groupBy(findings, finding => finding.node);
  for (const node of evidence.nodes) {
    const own = byNode.get(node.name) ?? [];
    const [first, ...others] = own.filter(finding => vague.includes(finding.code) && !isOver(finding));
    const errors = first === undefined ? undefined : errorsOf(evidence, node);
    if (first === undefined || errors === undefined) continue;
    const primary = situations.find(({group}) => group.nodes.some(({name}) => name === node.name))?.group.primary;
    const found = reasonIn(errors.lines, primary?.name === node.name);
    const quote = `${errors.source}: ${found?.line ?? errors.lines.at(-1)}`;
    if (found === undefined) {
      explained.set(first, [{...first, evidence: [quote, ...first.evidence]}]);
      continue;
    }
    const {code, title, remedy} = found.reason;
    const cause: Found = {
      ...first,
      code,
      severity: first.severity === 'info' ? 'warning' : first.severity,
      title: title(node.name, found.found),
      evidence: [quote, ...first.evidence],
      remedy: remedy(node, primary?.name ?? somePrimary, found.found),
    };
    // It may be known without the log.
    explained.set(first, own.some(finding => finding.code === code) ? [] : [cause]);
    for (const other of others) explained.set(other, []);
  }
  const replaced = findings.flatMap(finding => explained.get(finding) ?? [finding]);
  const causes = Map.groupBy(replaced, finding => finding.node);
  return replaced.filter(
    ({code, node}) => !causes.get(node)?.some(cause => consequences[cause.code]?.includes(code) === true),
  );
}

/** Its container serves again after the restarts: what kept it from starting is repaired, and still the last error in its log. */
function isOver({code, severity}: Found): boolean {
  return code === 'R12' && severity === 'info';
}

/** The last errors of its container, which has ended with them, or those of its PostgreSQL. */
function errorsOf(
  evidence: Evidence,
  {container, containerCurrent, containerName, host}: NodeEvidence,
): {source: string; lines: readonly string[]} | undefined {
  const ofContainer = containerCurrent ? (container?.lastWords ?? []) : [];
  if (ofContainer.length > 0) return {source: `log of ${containerName}`, lines: ofContainer};
  const sample = host?.serverErrors;
  const age = sample === undefined ? 0 : Math.max(0, (evidence.now - sample.at) / 1000);
  const lines = (current(sample) ?? []).filter(line => !toldToClients.test(line));
  if (sample === undefined || lines.length === 0 || age > currentForSeconds) return undefined;
  return {source: `${sample.source}${readAge(age)}`, lines};
}
