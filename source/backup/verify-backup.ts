import {bad, good, type Outcome, type Problem} from '../cluster/problem.ts';
import {dockerProblem} from '../docker/docker-problem.ts';
import type {HostConnection} from '../ssh/host-connection.ts';
import {size} from '../text/size.ts';
import type {BackupNode} from './choose-source.ts';
import {type BackupDescription, bytesOf, dataFile} from './description.ts';
import {sendBackup, unpackFunction} from './send-backup.ts';

type VerifyAdapters = {
  host(name: string): HostConnection | undefined;
  docker(host: string): readonly string[];
  mark: string;
  signal: AbortSignal;
  bytesPerSecond: number | undefined;
  progress(bytes: number, totalBytes: number): void;
};

/** `sound`: pg_verifybackup found no fault. `not run`: no host has room for the unpacked files, or none can be asked. */
export type Verification = {kind: 'sound'; host: string} | {kind: 'damaged' | 'not run'; problem: Problem};

const shortDeadlineMs = 30_000;
/** This part of a disk stays free, for the WAL of the databases on it. */
const freePart = 0.1;
/** The exit status of the script when pg_verifybackup has found a fault. */
const faultStatus = 10;

/** pg_verifybackup exits with 1 for a damaged backup. Any other failure means that the program is missing or was killed. */
export const verifyScript = `${unpackFunction}; unpack /tmp/backup "$1" || exit 1
nice pg_verifybackup --quiet /tmp/backup && exit 0
test $? = 1 && exit ${faultStatus}
exit 1`;

/**
 * Checks a stored backup with pg_verifybackup, which up to PostgreSQL 17 needs the files unpacked. They are unpacked in a temporary container of the
 * nodes' image, on the first host that has room.
 */
export async function verifyBackup(
  folder: string,
  description: BackupDescription,
  candidates: readonly BackupNode[],
  adapters: VerifyAdapters,
): Promise<Verification> {
  const missing: string[] = [];
  for (const node of candidates) {
    const host = adapters.host(node.host);
    if (host === undefined) continue;
    const docker = adapters.docker(node.host);
    const image = await imageWithRoom(host, docker, node, bytesOf(description), adapters.signal);
    if (!image.ok) {
      missing.push(image.problem.message);
      if (adapters.signal.aborted) break;
      continue;
    }
    const name = `pgaf-verify-${adapters.mark}`;
    const base = description.files.find(file => file.name === dataFile)?.bytes ?? 0;
    const argv = [
      ...[...docker, 'run', '--rm', '-i', '--network', 'none', '--name', name, '--entrypoint', 'sh', image.value],
      ...['-c', verifyScript, 'verify', String(base)],
    ];
    const receiver = {host, argv, afterLoss: [...docker, 'rm', '--force', name]};
    const received = await sendBackup(folder, description, receiver, adapters);
    if (!received.ok) return {kind: received.isDamaged ? 'damaged' : 'not run', problem: received.problem};
    const {exitCode, stderr} = received.value;
    if (exitCode === 0) return {kind: 'sound', host: node.host};
    if (exitCode === faultStatus)
      return {
        kind: 'damaged',
        problem: bad('command-failed', `pg_verifybackup found a fault: ${stderr.split('\n')[0] ?? ''}`, {
          remedy: 'take another backup; if it fails again, check the disk of the node that it is taken from',
          detail: stderr,
        }).problem,
      };
    missing.push(dockerProblem({exitCode, stderr, host: node.host, docker}).message);
  }
  return {kind: 'not run', problem: bad('command-failed', missing.join('; ') || 'no host can be reached').problem};
}

/** The image of a node's container, when its host has room to unpack a backup. */
async function imageWithRoom(
  host: HostConnection,
  docker: readonly string[],
  {container}: BackupNode,
  bytes: number,
  signal: AbortSignal,
): Promise<Outcome<string>> {
  const run = async (argv: readonly string[]): Promise<Outcome<string>> => {
    const ran = await host.run([...docker, ...argv], {deadlineMs: shortDeadlineMs, signal});
    if (!ran.ok) return ran;
    const {exitCode, stdout, stderr} = ran.value;
    if (exitCode === 0) return good(stdout.trim());
    return {ok: false, problem: dockerProblem({exitCode, stderr, host: host.name, docker, container})};
  };
  const image = await run(['inspect', '--format', '{{.Image}}', container]);
  if (!image.ok) return image;
  const disk = await run(['run', '--rm', '--network', 'none', '--entrypoint', 'df', image.value, '-Pk', '/']);
  if (!disk.ok) return disk;
  const [, total = 0, , free = 0] = (disk.value.split('\n').at(-1) ?? '').split(/\s+/).map(Number);
  const short = bytes + total * 1024 * freePart - free * 1024;
  if (short <= 0) return image;
  return bad(
    'command-failed',
    `${host.name} has ${size(free * 1024)} free for Docker, ${size(short)} less than a check of the backup needs`,
  );
}
