import type {Finding} from '../../cluster/assessment.ts';
import type {FindingCode} from '../../cluster/codes/finding-code.ts';
import type {ConsoleState} from '../../console/store.ts';

/** These notes describe how a cluster is set up, so they hold for months. */
const permanentCodes: readonly FindingCode[] = [
  'R16',
  'R19',
  'R49',
  'R53',
  'loopback-trust',
  'no-alerts',
  'no-backup',
  'no-checksums',
  'no-outside-copy',
  'old-image',
  'small-shared-memory',
  'sql-ascii',
  'support-ends',
  'unsafe-parameter',
];

/**
 * The findings that the first screen lists. Some notes are only counted, until the user goes to the findings: the lasting ones, and those on a node that
 * pg_autoctl has stopped on purpose, because its row says so.
 */
export function listedFindings({
  assessment: {findings, nodes},
  chosenFinding,
}: Pick<ConsoleState, 'assessment' | 'chosenFinding'>): readonly Finding[] {
  if (chosenFinding !== undefined) return findings;
  const isRestarting = (name: string | null) =>
    nodes.some(node => node.name === name && node.condition.isRestarting === true);
  return findings.filter(
    ({severity, code, node}) => severity !== 'info' || !(permanentCodes.includes(code) || isRestarting(node)),
  );
}

/** A container is stopped, is missing, or has the data of a former cluster. */
const ofContainers: readonly FindingCode[] = ['R18', 'R31', 'R37', 'container-missing'];

/** An action may stop and replace containers on purpose. The usual fixes would work against it. */
export function duringChange(findings: readonly Finding[]): readonly Finding[] {
  return findings.map(finding =>
    finding.remedy === '' || !ofContainers.includes(finding.code)
      ? finding
      : {...finding, remedy: `Wait: the running action may be the cause. If this stays: ${finding.remedy}`},
  );
}
