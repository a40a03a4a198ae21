import {type UpgradeNote, upgradeNoteName, upgradePhases} from '../../cluster/readings/notes/upgrade-note.ts';

/**
 * Prints the lines of `upgrade.json` that say how far an upgrade is. Arguments: the name of the cluster, and the folders that may have its files besides
 * those in the home.
 */
export const upgradeNoteScript = `cluster=$1; shift
for folder in "$@" "$HOME"/pgaf/*; do
  if grep -qsiF " of the cluster $cluster: " "$folder/docker-compose.yml"; then
    grep -sE '^  "(phase|round|isOver)": ' "$folder/${upgradeNoteName}"
    break
  fi
done
exit 0`;

/** null if the host has no note. */
export function parseUpgradeNote(output: string): UpgradeNote | null {
  const phase = upgradePhases.find(each => output.includes(`"phase": "${each}"`));
  if (phase === undefined) return null;
  const round = Number(/"round": (\d+)/.exec(output)?.[1] ?? 0);
  return {phase, round, ...(output.includes('"isOver": true') && {isOver: true})};
}
