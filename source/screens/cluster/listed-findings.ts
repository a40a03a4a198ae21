import type {Finding} from '../../cluster/assessment.ts';
import type {FindingCode} from '../../cluster/codes/finding-code.ts';
import type {ConsoleState} from '../../console/store.ts';

/** These notes describe how a cluster is set up, so they hold for months. */
const lasting: readonly FindingCode[] = [
  'R16',
  'R19',
  'R49',
  'R53',
  'loopback-trust',
  'no-alerts',
  'no-backup',
  'small-shared-memory',
  'sql-ascii',
];

/** The findings that the first screen lists. Lasting notes are only counted, until the user goes to the findings. */
export function listedFindings({
  assessment: {findings},
  chosenFinding,
}: Pick<ConsoleState, 'assessment' | 'chosenFinding'>): readonly Finding[] {
  return chosenFinding === undefined
    ? findings.filter(({severity, code}) => severity !== 'info' || !lasting.includes(code))
    : findings;
}
