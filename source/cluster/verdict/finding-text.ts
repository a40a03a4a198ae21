import type {Finding} from '../assessment.ts';

const marks = {critical: '!!', warning: '! ', info: '  '};

/** Each finding with its evidence and what to do, after an empty line. */
export function findingLines(findings: readonly Finding[]): readonly string[] {
  return findings.flatMap(finding => [
    '',
    `${marks[finding.severity]} ${finding.code}  ${finding.title}`,
    ...finding.evidence.map(line => `     ${line}`),
    `     do: ${finding.remedy}`,
  ]);
}
