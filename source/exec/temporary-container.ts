import {freeParts} from '../cluster/disk-budget.ts';
import {dockerRun} from '../docker/container-command.ts';
import {dockerOutput} from '../docker/docker-problem.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import type {HostConnection} from '../ssh/host-connection.ts';
import {size} from '../text/size.ts';

/** Where a temporary container has its copy of the data. */
export const copyFolder = '/tmp/backup';

const shortDeadlineMs = 30_000;

/** A shell condition: less than a twentieth of the container's disk is free. */
export const isDiskLow = `df -Pk /tmp | awk 'NR == 2 && $4 * 20 < $3 + $4 { print "low" }' | grep -q low`;

type ContainerPlace = {host: HostConnection; docker: readonly string[]; container: string};

async function askDocker(
  {host, docker, container}: ContainerPlace,
  argv: readonly string[],
  signal: AbortSignal,
): Promise<Outcome<string>> {
  const ran = await host.run([...docker, ...argv], {deadlineMs: shortDeadlineMs, signal});
  const output = dockerOutput(ran, {host: host.name, docker, container});
  return output.ok ? good(output.value.trim()) : output;
}

export function imageOf(place: ContainerPlace, signal: AbortSignal): Promise<Outcome<string>> {
  return askDocker(place, ['inspect', '--format', '{{.Image}}', place.container], signal);
}

/** Returns the given image or that of a node's container, if the node's host has disk space for a copy of `bytes`. */
export async function imageWithDiskSpace(
  host: HostConnection,
  docker: readonly string[],
  {container}: {container: string},
  {bytes, image: other}: {bytes: number; image?: string | undefined},
  signal: AbortSignal,
): Promise<Outcome<string>> {
  const place = {host, docker, container};
  const image = other === undefined ? await imageOf(place, signal) : good(other);
  if (!image.ok) return image;
  const disk = await askDocker(
    place,
    dockerRun([], image.value, ['df', '-Pk', '/tmp'], {options: ['--volume', '/tmp']}),
    signal,
  );
  if (!disk.ok) return disk;
  const [, , used = 0, free = 0] = (disk.value.split('\n').at(-1) ?? '').split(/\s+/).map(word => Number(word) * 1024);
  const spare = (used + free) * freeParts.temporary;
  if (bytes + spare <= free) return image;
  return bad(
    'command-failed',
    `${host.name} has ${size(free)} free for Docker, and needs ${size(bytes + spare)}: ${size(bytes)} for a copy of the data, and a tenth of the disk that stays free`,
  );
}

const megabyte = 1024 ** 2;
/** The container may use half of the host's available memory, within these limits. */
const [leastMemory, mostMemory] = [256 * megabyte, 1024 * megabyte];

/** The options of `docker run` for a copy. If the host runs short of memory or CPU time, the real node has priority. */
export function limitedOptions(memoryBytes: number, user: string | undefined): readonly string[] {
  return [
    ...['--memory', String(memoryBytes), '--oom-score-adj', '1000', '--cpu-shares', '64'],
    ...['--no-healthcheck', '--cap-drop', 'ALL', ...(user === undefined ? [] : ['--user', user])],
  ];
}

export async function memoryLimit(host: HostConnection, signal: AbortSignal): Promise<Outcome<number>> {
  const read = await host.run(['cat', '/proc/meminfo'], {deadlineMs: shortDeadlineMs, signal});
  if (!read.ok) return read;
  const kilobytes = /^MemAvailable: +(\d+) kB$/m.exec(read.value.stdout)?.[1];
  if (kilobytes === undefined) return bad('command-failed', `${host.name} does not report its available memory`);
  const available = Number(kilobytes) * 1024;
  if (available >= 2 * leastMemory) return good(Math.min(mostMemory, available / 2));
  const message = `${host.name} has ${size(available)} of memory available, and a temporary container needs ${size(2 * leastMemory)}`;
  return bad('command-failed', message);
}
