import type {ContainerChecks} from '../../../cluster/readings/containers/container-checks.ts';
import type {DiskReading} from '../../../cluster/snapshot.ts';
import type {World} from '../world.ts';
import {dataDirectory, homeDirectory} from './paths.ts';

/** The bytes of WAL that PostgreSQL keeps for returning standbys (wal_keep_size of pg_auto_failover), and the size of a WAL segment. */
const walKept = 8 * 1024 ** 3;
const walSegment = 16 * 1024 ** 2;

/** The sizes of a container's folders in kilobytes, by path. */
export function folderKilobytes(world: World, host: string, container: string): ReadonlyMap<string, number> {
  const keeper = world.keeper(host, container);
  const wal =
    keeper === undefined ? walSegment * 4 : Math.min(walKept, Math.floor(keeper.lsn / walSegment) * walSegment);
  return new Map([
    [`${dataDirectory}/pg_wal`, (wal + walSegment) / 1024 + 8],
    [`${dataDirectory}/log`, 12],
  ]);
}

/** The disk usage of a host in kilobytes, as `df -Pk` prints it. A container's volume is on this disk. */
export function diskKilobytes(world: World, host: string) {
  const disk = world.host(host)?.disk ?? {totalBytes: 0, usedBytes: 0};
  const [total, used] = [Math.floor(disk.totalBytes / 1024), Math.floor(disk.usedBytes / 1024)];
  const free = Math.max(0, total - used);
  return {device: '/dev/vda1', total, used, free, percent: total === 0 ? 0 : Math.ceil((used / total) * 100)};
}

/** The output of `df -Pk` for paths on these mounts of a host's disk. */
export function dfText(world: World, host: string, mounts: readonly string[]): string {
  const {device, total, used, free, percent} = diskKilobytes(world, host);
  const rows = mounts.map(mount => `${device} ${total} ${used} ${free} ${percent}% ${mount}\n`);
  return `Filesystem 1024-blocks Used Available Capacity Mounted on\n${rows.join('')}`;
}

/** Each simulated machine has 8 GB of memory, and uses less than half of it. */
export const memory = {totalBytes: 8 * 1024 ** 3, availableBytes: 5 * 1024 ** 3, killed: 0};

/** The results of the console's container checks, other than the disks. */
function containerChecks(world: World, host: string, container: string): ContainerChecks {
  const view = world.containers(host).find(each => each.name === container);
  return {memory, keepsState: true, ...(view === undefined ? {} : {keepsPidfile: !view.tmpfs})};
}

/** The checks of a container, as the console's script prints them. */
export function checksText(world: World, host: string, container: string): string {
  const {keepsPidfile} = containerChecks(world, host, container);
  return [
    `memory ${memory.totalBytes / 1024} kB`,
    `available ${memory.availableBytes / 1024} kB`,
    `killed ${memory.killed}`,
    'state /dev/vda1 0 0 0 0% /var/lib/postgres',
    `pidfile ${keepsPidfile === true ? 'overlay 0 0 0 0% /' : 'tmpfs 0 0 0 0% /tmp'}`,
    '',
  ].join('\n');
}

/** The free disk space, as the console's shell command inside psql prints it. */
export function spaceText(world: World, host: string): string {
  const {total, free} = diskKilobytes(world, host);
  return ['', '/pg_wal/']
    .map(folder => `pgaf_space 1024 ${total} ${free} ${free} ${dataDirectory}${folder}\n`)
    .join('');
}

/** The result of the console's disk reading for a container. */
export function diskReading(world: World, host: string, container: string): DiskReading {
  const {device, total, used, free} = diskKilobytes(world, host);
  const folders = folderKilobytes(world, host, container);
  const bytes = (folder: string) => (folders.get(`${dataDirectory}/${folder}`) ?? 0) * 1024;
  return {
    filesystems: [
      {
        holds: 'data',
        device,
        mount: homeDirectory,
        totalBytes: total * 1024,
        usedBytes: used * 1024,
        freeBytes: free * 1024,
      },
    ],
    walBytes: bytes('pg_wal'),
    logBytes: bytes('log'),
    leftovers: [],
    ...containerChecks(world, host, container),
  };
}
