import type {Assessment, Finding} from '../../cluster/assessment.ts';

/** The finding that the keys are about. Its words and its place in the list change from second to second. */
export type ChosenFinding = {key: string; index: number};

/** A key for each finding that stays the same while the finding holds. */
export function findingKeys(findings: readonly Finding[]): readonly string[] {
  const seen = new Map<string, number>();
  return findings.map(({code, node, group}) => {
    const plain = [code, node ?? '', group ?? ''].join(' ');
    const count = (seen.get(plain) ?? 0) + 1;
    seen.set(plain, count);
    return count === 1 ? plain : `${plain} ${count}`;
  });
}

/** The place of the chosen finding in the list, or of the one that has taken its place. undefined: the keys are about the nodes. */
export function chosenIndex(state: {
  assessment: Assessment;
  chosenFinding: ChosenFinding | undefined;
}): number | undefined {
  const {chosenFinding} = state;
  const {findings} = state.assessment;
  if (chosenFinding === undefined || findings.length === 0) return undefined;
  const index = findingKeys(findings).indexOf(chosenFinding.key);
  return index >= 0 ? index : Math.min(chosenFinding.index, findings.length - 1);
}

/** The finding of a screen as it is now; the last one that was seen when it no longer holds. */
export function shownFinding(
  {findings}: Assessment,
  {key, finding}: {key: string; finding: Finding},
): {finding: Finding; isOver: boolean} {
  const now = findings[findingKeys(findings).indexOf(key)];
  return {finding: now ?? finding, isOver: now === undefined};
}
