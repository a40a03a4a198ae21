import {type DesiredCluster, folderOn} from './desired-cluster.ts';
import type {Passwords} from './secrets.ts';
import {receiveFunction} from './write-file.ts';

/** The file on a host from which the containers read their passwords. Only the image's user may read it. */
export const passwordFileName = 'pgpass';

/** The path of the password file inside a container. */
export const mountedPasswordFile = '/pgaf/pgpass';

/** The mount of the password file, in Compose's notation. */
export const passwordMount = `./${passwordFileName}:${mountedPasswordFile}:ro`;

/**
 * The text of a container's ~/.pgpass (PostgreSQL documentation, 34.16). The keeper, walreceiver, pg_basebackup and pg_rewind read the file at every
 * connection, so a password can change while they run. Without the file, the password would be in the monitor's URI, which pg_autoctl logs whenever the
 * monitor does not answer.
 */
export function passwordFile({monitorPassword, replicationPassword}: Passwords): string {
  return `*:*:*:autoctl_node:${monitorPassword}\n*:*:*:pgautofailover_replicator:${replicationPassword}\n`;
}

// libpq ignores a password file that other users may read.
const script = `${receiveFunction}; receive "$HOME/.pgpass" "$1" 077 && chmod 600 "$HOME/.pgpass"`;

/** The command that writes ~/.pgpass inside a container. It reads the file with these passwords from standard input. */
export function passwordFileCommand(passwords: Passwords): readonly string[] {
  return ['sh', '-c', script, 'pgpass', String(Buffer.byteLength(passwordFile(passwords)))];
}

/**
 * Writes a host's password file from standard input. Only a container can give the file to the image's user. So a container writes it into a folder
 * where nobody else can replace it, and the host then moves it into place.
 */
export function mountedPasswordsCommand(
  cluster: Pick<DesiredCluster, 'settings' | 'image' | 'places'>,
  host: string,
  passwords: Passwords,
  docker: readonly string[],
  home: string,
): readonly string[] {
  const path = `${folderOn(cluster, host)}/${passwordFileName}`;
  return mountedFileCommand(cluster.image, path, passwordFile(passwords), docker, home);
}

/** The same for any file. The input must be `content`. */
export function mountedFileCommand(
  image: string,
  path: string,
  content: string,
  docker: readonly string[],
  home: string,
): readonly string[] {
  const folder = path.slice(0, path.lastIndexOf('/'));
  return [
    'sh',
    '-c',
    writeOnHost,
    'passwords',
    folder,
    path,
    image,
    home,
    String(Buffer.byteLength(content)),
    ...docker,
  ];
}

const writeInside =
  'set -eC; umask 077; cat >/new/pgpass; [ "$(wc -c </new/pgpass)" -eq "$2" ]; chown "$(stat -c %u:%g "$1")" /new/pgpass; sync /new/pgpass';

const writeOnHost = [
  'set -e; mkdir -p "$1"; new=$(mktemp -d "$1/.pgpass.XXXXXX"); trap \'rm -rf "$new"\' EXIT; chmod 1733 "$new"',
  'file=$2 image=$3 home=$4 bytes=$5; shift 5',
  `"$@" run --rm -i --network none --user 0 --volume "$new:/new" --entrypoint sh "$image" -c '${writeInside}' write "$home" "$bytes"`,
  // Docker creates a folder in place of a missing file that it should mount. Remove that folder first.
  'rmdir "$file" 2>/dev/null || :; mv -f "$new/pgpass" "$file"; sync "$(dirname "$file")"',
].join('\n');
