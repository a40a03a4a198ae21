import {dataCopyOn, type PgafDataCopy} from '../../cluster/readings/backups/data-copies.ts';
import {isFilling, withTrend} from '../../cluster/readings/disk/disk-trend.ts';
import {current, type Sample} from '../../cluster/sample.ts';
import type {DiskReading, Filesystem, HostSnapshot} from '../../cluster/snapshot.ts';
import {bad, good, type Outcome, type Problem} from '../../outcome/outcome.ts';
import type {AdapterClock} from '../../scheduling/back-off.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {runInContainer} from '../container-command.ts';
import {checksScript, parseChecks} from '../containers/checks.ts';
import {dockerProblem} from '../docker-problem.ts';
import {pollSamples} from '../poll-samples.ts';
import {dataScript} from './data-directory.ts';
import {type FreeSpace, hasMoved} from './free-space.ts';

/**
 * Reads the disk usage without PostgreSQL, which does not run on a full disk. A copy that pg_basebackup left beside PGDATA is recognized by its
 * PG_VERSION. The script only reads. The last sed buffers the lines, which would otherwise be sent in one packet each.
 */
export const diskScript = `
${dataScript}
{
df -Pk "$data" "$data/pg_wal/"
df -Pi "$data" "$data/pg_wal/" 2>/dev/null | sed -n 's/^/inodes /p'
du -sk "$data/pg_wal/" "$data/log/"
sed -n -E 's/^[^ ]+ ([^ ]+) [^ ]+ ([^ ]*,)?(emergency_)?ro[ ,].*/read-only \\1/p' /proc/mounts
for copy in "\${data%/*}"/backup/*/PG_VERSION; do [ -e "$copy" ] && echo "leftover \${copy%/PG_VERSION}"; done
{
${checksScript}
} 2>/dev/null
} | sed -n p
true`;

/** A reading needs a `docker exec`, which costs more than all queries of 20 s. psql reports the free space in between. */
const idleMs = 60_000;
/** The time until the next reading while the disk fills, and after the first failed reading. */
const soonMs = 10_000;
/** The longest pause between failed readings. The pause grows, because on a hanging disk each reading leaves processes in the container. */
const hangingMs = 300_000;

/** An election restarts every node, and a reading would take CPU time from it. */
const restartMs = 3000;

/** Periodic readings of the disk that holds a container's PGDATA. */
export type DiskWatch = {
  close(): void;
  refresh(): void;
  /** Call this when PostgreSQL has stopped or is back. The disk is then read a few seconds later. */
  seeRestart(): void;
  /** Receives the free space that the psql session has reported. A large change triggers a disk reading at once. */
  see(space: FreeSpace): void;
  /** Receives each change of the host, to learn of pgaf's own copies. */
  seeHost(more: Partial<HostSnapshot>, before: HostSnapshot): void;
};

/** Reads the disk of a container's PGDATA at once, then every minute, and more often while it is low or filling. Readings never overlap. */
export function watchDisk(
  {
    host,
    docker,
    container,
    pgdata,
    clock,
  }: {
    host: HostConnection;
    docker: readonly string[];
    container: string;
    /** PGDATA from the configuration. */
    pgdata?: string | undefined;
    clock: AdapterClock;
  },
  listener: (sample: Sample<DiskReading>) => void,
): DiskWatch {
  let [present, sinceLast]: (PgafDataCopy | undefined)[] = [];
  const poller = pollSamples(
    {
      source: `df ${container}@${host.name}`,
      clock,
      read: signal => readDisk(host, docker, container, signal, pgdata),
      refine(before, after) {
        const ownCopy = sinceLast;
        sinceLast = present;
        return withTrend(before, {...after, value: {...after.value, ...(ownCopy && {ownCopy})}});
      },
      restMs: reading => (isFilling(reading) ? soonMs : idleMs),
      backOff: {firstMs: soonMs, maxMs: hangingMs},
    },
    listener,
  );
  return {
    close: poller.close,
    refresh: poller.refresh,
    seeRestart: () => poller.readWithin(restartMs),
    seeHost(more, before) {
      present = dataCopyOn({...before, ...more});
      if (sinceLast !== 'temporary') sinceLast = present ?? sinceLast;
    },
    see(space) {
      const reading = current(poller.latest());
      if (reading !== undefined && hasMoved(reading, space)) poller.refresh();
    },
  };
}

/** Reads the usage of the disk that holds a container's PGDATA, once. */
export async function readDisk(
  host: HostConnection,
  docker: readonly string[],
  container: string,
  signal?: AbortSignal,
  pgdata?: string,
): Promise<Outcome<DiskReading>> {
  const outcome = await runInContainer({host, docker, container}, ['sh', '-c', diskScript], {
    owner: {pgdata},
    environment: {LC_ALL: 'C'},
    ...(signal === undefined ? {} : {signal}),
  });
  if (!outcome.ok) return outcome;
  const {exitCode, stdout, stderr} = outcome.value;
  const reading = exitCode === 0 ? parseDisk(stdout) : undefined;
  if (reading !== undefined) return good(reading);
  const printed = exitCode === 0 ? [stdout] : undefined;
  return {ok: false, problem: diskProblem({exitCode, stderr, host: host.name, docker, container}, printed)};
}

/** The problem for a failed disk reading. `printed` is the output of the script, if the script ran. */
export function diskProblem(end: Parameters<typeof dockerProblem>[0], printed: readonly string[] | undefined): Problem {
  if (printed === undefined) return dockerProblem(end);
  return bad('command-failed', `df in ${end.container} on ${end.host} did not report how full its disk is`, {
    detail: end.stderr.trim() || printed.join('\n'),
  }).problem;
}

/** Parses the output of `diskScript`; undefined if df printed no line for PGDATA. */
export function parseDisk(output: string): DiskReading | undefined {
  const lines = output.split('\n');
  const inodes = lines.flatMap(line => inodesOf(line) ?? []);
  const found = lines
    .flatMap(line => filesystemOf(line) ?? [])
    .map(each => (lines.includes(`read-only ${each.mount}`) ? {...each, isReadOnly: true as const} : each));
  const [data, wal] = found.map((each, index) =>
    inodes[index] === undefined ? each : {...each, inodes: inodes[index]},
  );
  if (data === undefined) return undefined;
  const ownWal = wal !== undefined && (wal.device !== data.device || wal.mount !== data.mount);
  return {
    filesystems: [{...data, holds: 'data'}, ...(ownWal ? [{...wal, holds: 'WAL'} as const] : [])],
    walBytes: folderBytes(lines, 'pg_wal'),
    logBytes: folderBytes(lines, 'log'),
    leftovers: lines.flatMap(line => /^leftover .*\/([^/]+)$/.exec(line)?.[1] ?? []),
    ...parseChecks(output),
  };
}

/** Parses a line of `df -Pk`: device, total, used and free kilobytes, percent, mount point. */
function filesystemOf(line: string): Omit<Filesystem, 'holds'> | undefined {
  if (/^(?:inodes|state|pidfile) /.test(line)) return undefined;
  const match = /^(\S.*?)\s+(\d+)\s+(\d+)\s+(\d+)\s+\d+%\s+(\/.*)$/.exec(line);
  if (match === null) return undefined;
  const [, device = '', total, used, free, mount = ''] = match;
  const bytes = (kilobytes: string | undefined) => Number(kilobytes) * 1024;
  return {device, mount, totalBytes: bytes(total), usedBytes: bytes(used), freeBytes: bytes(free)};
}

/** Parses a line of `df -Pi`, which counts inodes. Some filesystems have no inode limit, and print 0 or `-`. */
function inodesOf(line: string): Filesystem['inodes'] {
  const [, total, free] = /^inodes \S.*?\s+(\d+)\s+\d+\s+(\d+)\s+\S+\s+\/.*$/.exec(line) ?? [];
  return total === undefined || total === '0' ? undefined : {total: Number(total), free: Number(free)};
}

/** The size of a folder, from the output of `du -sk`. */
function folderBytes(lines: readonly string[], folder: string): number | undefined {
  const line = lines.find(each => /^\d+\t/.test(each) && each.endsWith(`/${folder}/`));
  return line === undefined ? undefined : Number.parseInt(line, 10) * 1024;
}
