/** The file beside the Compose file that says how far an upgrade is. Every host has it, from the first stop until `pgaf upgrade --delete-old`. */
export const upgradeNoteName = 'upgrade.json';

/** The phases of an upgrade in their order. The data of the old version is complete on the primary only while it is `stopping`. */
export const upgradePhases = [
  'stopping',
  'switching',
  'joining',
  'upgraded',
  'switching back',
  'joining back',
  'returned',
] as const;

/** How far an upgrade is, according to the note on one host. */
export type UpgradeNote = {
  phase: (typeof upgradePhases)[number];
  /** Counts up whenever pgaf continues without a host. The note of that host is then known to be old. */
  round?: number | undefined;
  /** Nothing is left of the upgrade. The note stays, so that the older note of a lost host does not count when that host returns. */
  isOver?: true | undefined;
};

/** The note that counts. No host acts on a phase before its note is written. */
export function newestNote<Note extends UpgradeNote>(notes: readonly Note[]): Note | undefined {
  const progress = ({phase, isOver}: Note) => (isOver ? upgradePhases.length : upgradePhases.indexOf(phase));
  return notes.toSorted((one, other) => roundOf(other) - roundOf(one) || progress(other) - progress(one))[0];
}

export function roundOf({round = 0}: UpgradeNote): number {
  return round;
}

/** Whether an upgrade, or its way back, has begun and has not ended. */
export function isUpgradeRunning({phase, isOver}: UpgradeNote): boolean {
  return isOver !== true && phase !== 'upgraded' && phase !== 'returned';
}

/** Whether the upgrade has continued without the host of a note. */
export function isLeftBehind(note: UpgradeNote, newest: UpgradeNote): boolean {
  return roundOf(note) < roundOf(newest);
}
