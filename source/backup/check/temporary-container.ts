import {dockerProblem} from '../../docker/docker-problem.ts';
import {bad, good, type Outcome, type Problem} from '../../outcome/outcome.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {size} from '../../text/size.ts';
import type {BackupNode} from '../choose-source.ts';
import {type BackupDescription, bytesOf, dataFile} from '../description.ts';
import {keptImageFor} from '../kept-version.ts';
import {sendBackup, unpackFunction} from '../send-backup.ts';

export type CheckAdapters = {
  host(name: string): HostConnection | undefined;
  docker(host: string): readonly string[];
  /** A unique id of this check, of letters and digits. */
  mark: string;
  signal: AbortSignal;
  bytesPerSecond: number | undefined;
  progress(bytes: number, totalBytes: number): void;
};

/** A script that examines the unpacked backup in `copyFolder`. It exits with `faultStatus` if the backup is damaged. */
type Check = {
  /** The name of the check. It becomes a part of the temporary container's name. */
  name: string;
  script: string;
  /** Turns the output of the script into the problem of a damaged backup. */
  fault(stderr: string): Problem;
  /** Returns the options of `docker run` and the script's arguments for a host, or the reason why the host cannot run the check. */
  prepare?(node: BackupNode, host: HostConnection): Promise<Outcome<Preparation>>;
};

export type Preparation = {options: readonly string[]; argv: readonly string[]};

/** The result of a check. `not run` does not mean damage: no host had room, no host answered, or the check was interrupted. */
export type CheckEnd =
  | {kind: 'sound'; host: string; stderr: string}
  | {kind: 'damaged'; problem: Problem}
  | {kind: 'not run'; problem: Problem};

export const copyFolder = '/tmp/backup';
export const faultStatus = 10;

const shortDeadlineMs = 30_000;
/** The fraction of a host's disk that must stay free, for the WAL of the databases on that disk. As in df, blocks that only root may use do not count. */
const freePart = 0.1;

/** A shell condition: less than a twentieth of the container's disk is free. */
export const isDiskLow = `df -Pk /tmp | awk 'NR == 2 && $4 * 20 < $3 + $4 { print "low" }' | grep -q low`;

/**
 * The first process of the container. Arguments: the size of the first file, a script, and its arguments. It unpacks the backup and runs the script.
 * It gives up when less than a twentieth of the disk is free. It also gives up when nothing has arrived for five minutes, because sshd may need hours
 * to notice a lost connection.
 */
const guardScript = `
${unpackFunction}
bytes=$1 script=$2
shift 2
trap 'exit 1' TERM
give_up() { echo "$1" >&2; kill $$; exit; }
exec 3<&0
{
  round=0
  while sleep 1; do
    ${isDiskLow} && give_up 'stopped, because the disk is nearly full'
    round=$((round + 1))
    [ $((round % 60)) != 0 ] || [ -e /tmp/unpacked ] || [ $round -lt 300 ] ||
      [ -n "$(find ${copyFolder} -cmin -5 | head -n 1)" ] || give_up 'stopped, because nothing has arrived for 5 minutes'
  done
} &
{ unpack ${copyFolder} "$bytes" <&3 && : >/tmp/unpacked || exit 1; exec sh -c "$script" check "$@"; } &
wait $!`.trim();

/** Unpacks a stored backup in a temporary container of the nodes' image, on the first host that has room, and runs a check there. */
export async function checkInContainer(
  folder: string,
  description: BackupDescription,
  candidates: readonly BackupNode[],
  check: Check,
  adapters: CheckAdapters,
): Promise<CheckEnd> {
  const missing: string[] = [];
  for (const node of candidates) {
    const host = adapters.host(node.host);
    if (host === undefined) continue;
    const docker = adapters.docker(node.host);
    const kept = await keptImageFor(host, docker, node, description, adapters.signal);
    const bytes = bytesOf(description);
    const image = kept.ok ? await imageWithRoom(host, docker, node, {bytes, image: kept.value}, adapters.signal) : kept;
    const prepared = image.ok ? ((await check.prepare?.(node, host)) ?? good({options: [], argv: []})) : image;
    if (!prepared.ok) missing.push(prepared.problem.message);
    if (!prepared.ok && adapters.signal.aborted) break;
    if (!prepared.ok || !image.ok) continue;
    const name = `pgaf-${check.name}-${adapters.mark}`;
    const base = description.files.find(file => file.name === dataFile)?.bytes ?? 0;
    const argv = [
      ...[...docker, 'run', '--rm', '-i', '--network', 'none', '--name', name, ...prepared.value.options],
      ...['--entrypoint', 'sh', image.value, '-c', guardScript, 'guard', String(base), check.script],
      ...prepared.value.argv,
    ];
    const remove = [...docker, 'rm', '--force', '--volumes', name];
    const received = await sendBackup(folder, description, {host, argv, afterLoss: remove}, adapters);
    if (!received.ok) {
      // Remove the container, because it outlives its `docker run`. If the host is unreachable now, `afterLoss` removes the container.
      await host.run(remove, {deadlineMs: removeDeadlineMs});
      return {kind: received.isDamaged ? 'damaged' : 'not run', problem: received.problem};
    }
    const {exitCode, stderr} = received.value;
    if (exitCode === 0) return {kind: 'sound', host: node.host, stderr};
    if (exitCode === faultStatus) return {kind: 'damaged', problem: check.fault(stderr)};
    missing.push(dockerProblem({exitCode, stderr, host: node.host, docker}).message);
  }
  return {kind: 'not run', problem: bad('command-failed', missing.join('; ') || 'no host can be reached').problem};
}

const removeDeadlineMs = 5000;

/** Returns the given image or that of a node's container, if the node's host has room for a copy of `bytes`. */
export async function imageWithRoom(
  host: HostConnection,
  docker: readonly string[],
  {container}: BackupNode,
  {bytes, image: other}: {bytes: number; image?: string | undefined},
  signal: AbortSignal,
): Promise<Outcome<string>> {
  const run = async (argv: readonly string[]): Promise<Outcome<string>> => {
    const ran = await host.run([...docker, ...argv], {deadlineMs: shortDeadlineMs, signal});
    if (!ran.ok) return ran;
    const {exitCode, stdout, stderr} = ran.value;
    if (exitCode === 0) return good(stdout.trim());
    return {ok: false, problem: dockerProblem({exitCode, stderr, host: host.name, docker, container})};
  };
  const image = other === undefined ? await run(['inspect', '--format', '{{.Image}}', container]) : good(other);
  if (!image.ok) return image;
  const disk = await run(['run', '--rm', '--network', 'none', '--entrypoint', 'df', image.value, '-Pk', '/']);
  if (!disk.ok) return disk;
  const [, , used = 0, free = 0] = (disk.value.split('\n').at(-1) ?? '').split(/\s+/).map(word => Number(word) * 1024);
  const spare = (used + free) * freePart;
  if (bytes + spare <= free) return image;
  return bad(
    'command-failed',
    `${host.name} has ${size(free)} free for Docker, and needs ${size(bytes + spare)}: ${size(bytes)} for a copy of the data, and a tenth of the disk that stays free`,
  );
}
