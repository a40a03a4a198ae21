import {programText} from '../programs/program-text.ts';
import type {Tarball} from './tarball-file.ts';

/** Facts about a host that are read before anything is copied. */
export type InstallTarget = {
  /** The host's system and CPU, as `uname -s` and `uname -m` print them: Linux, x86_64. */
  system: string;
  machine: string;
  /** The installation prefix: /usr/local for root, otherwise ~/.local. */
  prefix: string;
  /** The free space under `prefix`, in kibibytes. */
  freeKilobytes: number;
  /** An earlier installation by `install-on` on this host. `node` has the checksum of its Node, or is empty. */
  installed: {name: string; version: string; node: string} | undefined;
  /** The path of an existing `bin/pgaf` that `install-on` did not create. */
  foreignCommand: string | undefined;
  /** The port on which sshd has accepted this connection. */
  sshdPort: number;
};

/** The installed version and command, and which `pgaf` the PATH of the host finds. */
export type Installation = {version: string; command: string; inPath: boolean; otherInPath: string | undefined};

/** The name of an archive on a host. It is derived from the checksum, so the same content gets the same name. */
export function archiveName(archive: Tarball): string {
  return archive.checksum.slice(0, 16);
}

/** Where `installScript` expects the archive. */
export function incomingFile(prefix: string, archive: Tarball): string {
  return `${prefix}/lib/pgaf/incoming-${archiveName(archive)}`;
}

export function installWords(prefix: string, archive: Tarball): readonly string[] {
  return [prefix, archiveName(archive), String(archive.length), archive.checksum];
}

export function parseTarget(output: string): InstallTarget {
  const [
    system = '',
    machine = '',
    prefix = '',
    free = '',
    name = '',
    version = '',
    foreign = '',
    ssh = '',
    node = '',
  ] = output.split('\n');
  return {
    system,
    machine,
    prefix,
    freeKilobytes: Number(free),
    installed: name === '' ? undefined : {name, version, node},
    foreignCommand: foreign === '' ? undefined : foreign,
    sshdPort: Number(ssh.split(' ')[3] ?? 22),
  };
}

export function parseInstalled(output: string, prefix: string): Installation {
  const [version = '', inPath = ''] = output.split('\n');
  const command = `${prefix}/bin/pgaf`;
  const isIt = inPath === command;
  return {version, command, inPath: isIt, otherInPath: isIt || inPath === '' ? undefined : inPath};
}

/** Prints the checksums of the pinned Nodes in a package.json, in one line. */
export const printPins = `awk -F '"' '$2 == "sha256" {printf "%s", $4}'`;

/** Prints one line for each field of InstallTarget, and an empty line for a missing value. */
export const surveyScript = `
uname -s
uname -m
if [ "$(id -u)" = 0 ]; then prefix=/usr/local; else prefix=$HOME/.local; fi
echo "$prefix"
there=$prefix
while [ ! -d "$there" ]; do there=\${there%/*}; [ -n "$there" ] || there=/; done
df -Pk "$there" | { read -r _; read -r _ _ _ free _; echo "$free"; }
current=$prefix/lib/pgaf/current
name=$(readlink "$current") || name=
echo "$name"
version=
[ -z "$name" ] || version=$("$current/pgaf" --version 2>/dev/null </dev/null) || version=
echo "$version"
link=$(readlink "$prefix/bin/pgaf") || link=
if [ "$link" != ../lib/pgaf/current/pgaf ] && { [ -e "$prefix/bin/pgaf" ] || [ -n "$link" ]; }; then echo "$prefix/bin/pgaf"; else echo; fi
echo "$SSH_CONNECTION"
[ -z "$version" ] || [ ! -e "$current/node/libexec/node" ] || ${printPins} "$current/package.json"
`;

/**
 * Arguments: prefix, name, bytes, checksum (empty for a tarball that was made on that host). Prints the version, and the `pgaf` that this session's PATH finds. The archive is unpacked under a
 * temporary name, and the link `current` is switched atomically, so that the command always starts a complete program. It also has to
 * work with the commands of macOS.
 */
export const installScript = programText('install/install.sh');
