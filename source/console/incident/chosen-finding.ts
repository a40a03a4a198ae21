import type {Assessment, Finding} from '../../cluster/assessment.ts';

declare module '../store.ts' {
  interface PartStates {
    /** The selected finding on the cluster screen; unset while the focus is on the nodes. */
    chosenFinding?: ChosenFinding | undefined;
  }
}

/** The selected finding. It is identified by a key, because its text and its position in the list change from second to second. */
export type ChosenFinding = {key: string; index: number};

/** Returns a key for each finding. The key stays the same as long as the finding exists. */
export function findingKeys(findings: readonly Finding[]): readonly string[] {
  const seen = new Map<string, number>();
  return findings.map(({code, node, group}) => {
    const plain = [code, node ?? '', group ?? ''].join(' ');
    const count = (seen.get(plain) ?? 0) + 1;
    seen.set(plain, count);
    return count === 1 ? plain : `${plain} ${count}`;
  });
}

/** The index of the selected finding, or of the finding that took its place; undefined when the focus is on the nodes. */
export function chosenIndex(state: {
  assessment: Assessment;
  chosenFinding?: ChosenFinding | undefined;
}): number | undefined {
  const {chosenFinding} = state;
  const {findings} = state.assessment;
  if (chosenFinding === undefined || findings.length === 0) return undefined;
  const index = findingKeys(findings).indexOf(chosenFinding.key);
  return index >= 0 ? index : Math.min(chosenFinding.index, findings.length - 1);
}

/** The current version of the finding on a finding screen. When the finding is resolved, returns the version that the screen has kept. */
export function shownFinding(
  {findings}: Assessment,
  {key, finding}: {key: string; finding: Finding},
): {finding: Finding; isOver: boolean} {
  const now = findings[findingKeys(findings).indexOf(key)];
  return {finding: now ?? finding, isOver: now === undefined};
}
