import {createHash} from 'node:crypto';
import {Readable} from 'node:stream';
import {pipeline} from 'node:stream/promises';
import {bad, errorText, good, type Outcome} from '../outcome/outcome.ts';
import type {HostConnection} from '../ssh/host-connection.ts';

/** Facts about a host that are read before anything is copied. */
export type InstallTarget = {
  /** The host's system and processor, as `uname -s` and `uname -m` print them: Linux, x86_64. */
  system: string;
  machine: string;
  /** The installation prefix: /usr/local for root, otherwise ~/.local. */
  prefix: string;
  /** The free space under `prefix`, in kibibytes. */
  freeKilobytes: number;
  /** The name and version of an earlier installation by `install-on` on this host. */
  installed: {name: string; version: string} | undefined;
  /** The path of an existing `bin/pgaf` that `install-on` did not create. */
  foreignCommand: string | undefined;
};

/** The installed version and command, and which `pgaf` the PATH of the host finds. */
type Installed = {version: string; command: string; inPath: boolean; otherInPath: string | undefined};

const deadlineMs = 60_000;
/** The deadline for unpacking the archive. Its 130 MB take a while on a slow disk. */
const unpackDeadlineMs = 5 * 60_000;
/** The deadline for copying the archive. It has 50 MB, so a copy that takes longer is stuck. */
const copyDeadlineMs = 30 * 60_000;

/** Reads the facts about a host that an installation needs. Changes nothing. */
export async function surveyForInstallation(
  host: HostConnection,
  signal: AbortSignal,
): Promise<Outcome<InstallTarget>> {
  const answer = await shell(host, surveyScript, [], {deadlineMs, signal});
  if (!answer.ok) return answer;
  const [system = '', machine = '', prefix = '', free = '', name = '', version = '', foreign = ''] =
    answer.value.split('\n');
  return good({
    system,
    machine,
    prefix,
    freeKilobytes: Number(free),
    installed: name === '' ? undefined : {name, version},
    foreignCommand: foreign === '' ? undefined : foreign,
  });
}

/**
 * Copies an archive to a host, and checks it there by size, checksum and a test start. Only then does the `pgaf` command switch to it. The previous
 * version works until then, and is kept while a process runs it. `copied` is called with the number of bytes sent.
 */
export async function installArchive(
  host: HostConnection,
  {prefix}: InstallTarget,
  archive: Buffer,
  copied: (bytes: number) => void,
  signal: AbortSignal,
): Promise<Outcome<Installed>> {
  const name = archiveName(archive);
  const folder = `${prefix}/lib/pgaf`;
  const sent = await copy(host, `${folder}/incoming-${name}`, archive, copied, signal);
  if (!sent.ok) return sent;
  const words = [prefix, name, String(archive.length), checksum(archive)];
  const answer = await shell(host, installScript, words, {deadlineMs: unpackDeadlineMs, signal});
  if (!answer.ok) return answer;
  const [version = '', inPath = ''] = answer.value.split('\n');
  const command = `${prefix}/bin/pgaf`;
  const isIt = inPath === command;
  return good({version, command, inPath: isIt, otherInPath: isIt || inPath === '' ? undefined : inPath});
}

/** The name of an archive on a host. It is derived from the checksum, so the same content gets the same name. */
export function archiveName(archive: Buffer): string {
  return checksum(archive).slice(0, 16);
}

function checksum(archive: Buffer): string {
  return createHash('sha256').update(archive).digest('hex');
}

async function copy(
  host: HostConnection,
  file: string,
  archive: Buffer,
  copied: (bytes: number) => void,
  signal: AbortSignal,
): Promise<Outcome<void>> {
  const ending = AbortSignal.any([signal, AbortSignal.timeout(copyDeadlineMs)]);
  const script = 'set -e; umask 022; mkdir -p "$1"; cat > "$2"';
  const argv = ['sh', '-c', script, 'copy', file.slice(0, file.lastIndexOf('/')), file];
  const session = await host.session(argv, {deadlineMs, signal: ending, afterLoss: ['rm', '-f', file]});
  if (!session.ok) return session;
  const {stdin, stdout, stderr, ended} = session.value;
  let complaint = '';
  stdout.resume();
  stderr.on('data', chunk => {
    complaint = (complaint + String(chunk)).slice(-1000);
  });
  try {
    await pipeline(Readable.from(pieces(archive, copied)), stdin);
  } catch (error) {
    session.value.close();
    return bad('closed', `the copy to ${host.name} broke off: ${errorText(error)}`, {remedy: 'run the command again'});
  }
  const {exitCode, problem} = await ended;
  if (problem !== undefined) return {ok: false, problem};
  return exitCode === 0 ? good(undefined) : failed(host, complaint);
}

const pieceBytes = 256 * 1024;

function* pieces(archive: Buffer, copied: (bytes: number) => void): Generator<Buffer> {
  for (let start = 0; start < archive.length; start += pieceBytes) {
    yield archive.subarray(start, start + pieceBytes);
    copied(Math.min(archive.length, start + pieceBytes));
  }
}

async function shell(
  host: HostConnection,
  script: string,
  words: readonly string[],
  options: {deadlineMs: number; signal: AbortSignal},
): Promise<Outcome<string>> {
  // The script goes through standard input, because not every login shell accepts an argument of several lines.
  const answer = await host.run(['sh', '-s', '--', ...words], {...options, stdin: script});
  if (!answer.ok) return answer;
  const {exitCode, stdout, stderr} = answer.value;
  return exitCode === 0 ? good(stdout) : failed(host, stderr);
}

function failed(host: HostConnection, complaint: string): Outcome<never> {
  const lines = complaint.trim().split('\n');
  return bad('command-failed', `pgaf was not installed on ${host.name}: ${lines.at(-1) || 'no reason was given'}`, {
    remedy: 'what was installed there before still works; correct the cause and run the command again',
    ...(lines.length > 1 ? {detail: lines.join('\n')} : {}),
  });
}

/** Prints one line for each field of InstallTarget, and an empty line for a missing value. */
const surveyScript = `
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
`;

/**
 * Arguments: prefix, name, bytes, checksum. Prints the version, and the `pgaf` that this session's PATH finds. The archive is unpacked under a
 * temporary name, and the link `current` is switched atomically, so that the command always starts a complete program.
 */
const installScript = `
set -e
umask 022
prefix=$1 name=$2 bytes=$3 sum=$4
cd "$prefix/lib/pgaf"
file=incoming-$name
new=new-$name-$$
trap 'rm -rf "$file" "$new" "next-$$"' EXIT
here=$(wc -c < "$file")
[ "$here" -eq "$bytes" ] || { echo "only $here of $bytes bytes arrived" >&2; exit 1; }
[ "$(sha256sum < "$file" | cut -c 1-64)" = "$sum" ] || { echo "the copy has another checksum than the archive" >&2; exit 1; }
mkdir "$new"
tar -xzf "$file" -C "$new"
set -- "$new"/*/
top=\${1%/}
version=$("$top/pgaf" --version </dev/null) || { echo "the program does not start there" >&2; exit 1; }
[ -d "$name" ] || mv "$top" "$name"
ln -s "$name" "next-$$"
mv -fT "next-$$" current
mkdir -p "$prefix/bin" "$prefix/share/man/man1" "$prefix/share/bash-completion/completions"
ln -sfn ../lib/pgaf/current/pgaf "$prefix/bin/pgaf"
ln -sfn ../../../lib/pgaf/current/dist/share/pgaf.1 "$prefix/share/man/man1/pgaf.1"
ln -sfn ../../../lib/pgaf/current/dist/share/pgaf.bash "$prefix/share/bash-completion/completions/pgaf"
running=$(ls -l /proc/[0-9]*/exe 2>/dev/null) || :
for old in *; do
  case $old in (current|"$name"|incoming-*|new-*|next-*) continue ;; esac
  case $running in (*"$PWD/$old/"*) ;; (*) rm -rf "$old" ;; esac
done
echo "$version"
command -v pgaf || :
`;
