/**
 * A shell function, `receive FILE BYTES UMASK`, that writes standard input to a file. When the connection breaks, standard input ends as if it
 * were complete: the old file stays until all bytes are on disk. Mode and owner stay too; the umask is for a new file. A symbolic link is followed.
 */
export const receiveFunction = [
  // The function is one line, so that the user can paste it as shown.
  'receive() { if [ -L "$1" ]; then set -- "$(readlink -f "$1")" "$2" "$3"; fi;',
  'rm -f "$1.new"; if [ -e "$1" ]; then cp -p "$1" "$1.new" || return 1; fi;',
  '(umask "$3" && cat >"$1.new") || return 1;',
  'if [ "$(wc -c <"$1.new")" -eq "$2" ]; then sync "$1.new" && mv "$1.new" "$1" && sync "$(dirname "$1")"; return; fi;',
  'rm -f "$1.new"; echo "$1 was not changed: the connection broke before all of it arrived" >&2; return 1; }',
].join(' ');

const script = `${receiveFunction}; mkdir -p "$1" && receive "$2" "$4" "$3"`;

/** The command that writes its standard input to a file. The input must be `content`. With the umask 077, only the owner may read the file. */
export function writeCommand(path: string, content: string, mask: '022' | '077'): readonly string[] {
  const folder = path.slice(0, path.lastIndexOf('/'));
  return ['sh', '-c', script, 'write', folder, path, mask, String(Buffer.byteLength(content))];
}
