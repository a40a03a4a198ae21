import {newestWorkNote, parseWorkNote, type WorkNote} from '../../cluster/readings/notes/work-note.ts';

/**
 * Keeps the note in the file `$1` for as long as pgaf lives. Each line of input is the next note, and is answered when it is on the disk. An empty line
 * is a sign of life. The end of the input marks the note as left, through a descriptor, so that it never marks the note of a later pgaf.
 */
export const holdWorkNoteScript = `umask 022; mkdir -p "$(dirname "$1")" || exit
exec 3>/dev/null
while read -r note; do
  if [ -z "$note" ]; then printf . >&3; continue; fi
  rm -f "$1.new"; exec 3>>"$1.new"
  printf '%s\\n' "$note" >&3 && sync "$1.new" && mv "$1.new" "$1" && sync "$(dirname "$1")" || exit
  echo noted
done
printf left >&3`;

export const signOfLifeMs = 5000;
/** sshd may not notice for hours that a laptop has gone to sleep. */
const silentSeconds = 60;

/** Prints a line for each note: the seconds since its last sign of life or `left`, and the note. Arguments: its name, and the folders besides those in the home. */
export const readWorkNoteScript = `name=$1; shift
for folder in "$@" "$HOME"/pgaf/*; do
  [ -r "$folder/$name" ] || continue
  silent=$(($(date +%s) - $(stat -c %Y "$folder/$name")))
  if grep -q '^[.]*left$' "$folder/$name"; then silent=left; fi
  printf '%s %s\\n' "$silent" "$(head -n 1 "$folder/$name")"
done
exit 0`;

/** null if the host has no note. */
export function parseWorkNotes(output: string): WorkNote | null {
  const notes = output.split('\n').flatMap(line => {
    const [, silent = '', note = ''] = /^(\S+) (.*)$/.exec(line) ?? [];
    return parseWorkNote(note, Math.abs(Number(silent)) < silentSeconds) ?? [];
  });
  return newestWorkNote(notes) ?? null;
}
