import {Readable} from 'node:stream';
import {pipeline} from 'node:stream/promises';
import {bad, errorText, good, type Outcome} from '../outcome/outcome.ts';
import {keepErrorTail} from '../ssh/error-tail.ts';
import type {HostConnection} from '../ssh/host-connection.ts';
import {
  type Installation,
  type InstallTarget,
  incomingFile,
  installScript,
  installWords,
  parseInstalled,
  parseTarget,
  surveyScript,
} from './install-scripts.ts';
import type {Tarball} from './tarball-file.ts';

const deadlineMs = 60_000;
/** The deadline for unpacking the archive. Its 160 MB take a while on a slow disk. */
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
  return good(parseTarget(answer.value));
}

/**
 * Copies an archive to a host, and checks it there by size, checksum and a test start. Only then does the `pgaf` command switch to it. The previous
 * version works until then, and is kept while a process runs it. `copied` is called with the number of bytes sent.
 */
export async function installArchive(
  host: HostConnection,
  {prefix}: InstallTarget,
  archive: Tarball,
  copied: (bytes: number) => void,
  signal: AbortSignal,
): Promise<Outcome<Installation>> {
  const sent = await copy(host, incomingFile(prefix, archive), archive, copied, signal);
  if (!sent.ok) return sent;
  const words = installWords(prefix, archive);
  const answer = await shell(host, installScript, words, {deadlineMs: unpackDeadlineMs, signal});
  if (!answer.ok) return answer;
  return good(parseInstalled(answer.value, prefix));
}

async function copy(
  host: HostConnection,
  file: string,
  archive: Tarball,
  copied: (bytes: number) => void,
  signal: AbortSignal,
): Promise<Outcome<void>> {
  const ending = AbortSignal.any([signal, AbortSignal.timeout(copyDeadlineMs)]);
  const script = 'set -e; umask 022; mkdir -p "$1"; cat > "$2"';
  const argv = ['sh', '-c', script, 'copy', file.slice(0, file.lastIndexOf('/')), file];
  const session = await host.session(argv, {deadlineMs, signal: ending, afterLoss: ['rm', '-f', file]});
  if (!session.ok) return session;
  const {stdin, stdout, stderr, ended} = session.value;
  stdout.resume();
  const complaint = keepErrorTail(stderr);
  try {
    await pipeline(Readable.from(pieces(archive, copied)), stdin);
  } catch (error) {
    session.value.close();
    return bad('closed', `the copy to ${host.name} broke off: ${errorText(error)}`, {remedy: 'run the command again'});
  }
  const {exitCode, problem} = await ended;
  if (problem !== undefined) return {ok: false, problem};
  return exitCode === 0 ? good(undefined) : failed(host, complaint());
}

async function* pieces(archive: Tarball, copied: (bytes: number) => void): AsyncGenerator<Buffer> {
  let bytes = 0;
  for await (const piece of archive.pieces()) {
    yield piece;
    bytes += piece.length;
    copied(bytes);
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
