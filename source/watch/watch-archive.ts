import {archivingPrimary} from '../cluster/readings/backups/archiving-primary.ts';
import type {ArchiveBackups} from '../cluster/readings/backups/backup-readings.ts';
import {current, failed, problemOf, type Sample} from '../cluster/sample.ts';
import type {Snapshot} from '../cluster/snapshot.ts';
import type {HostConfiguration} from '../config/configuration.ts';
import {readArchiveBackups} from '../postgres/archive-backups.ts';
import {poll} from '../scheduling/poller.ts';
import type {HostConnection} from '../ssh/host-connection.ts';

/** The time between two calls of `pgbackrest info`. Each call lists a folder, which may cost money in object storage. */
const idleMs = 600_000;
/** The time between two readings while the archive needs a backup. It is short, so that the finding ends soon after that backup. */
const soonMs = 60_000;

/** Reads the backups in the archive while a primary archives its WAL. Call `see` with every new snapshot. Readings never overlap. */
export function watchArchive(
  hosts: readonly {configuration: Pick<HostConfiguration, 'name' | 'docker' | 'node'>; connection: HostConnection}[],
  now: () => number,
  listener: (sample: Sample<ArchiveBackups> | undefined) => void,
): {see(snapshot: Snapshot): void; close(): void} {
  let sample: Sample<ArchiveBackups> | undefined;
  let primary: (typeof hosts)[number] | undefined;
  const poller = poll({
    now,
    isWanted: () => primary?.configuration.node !== undefined,
    async read(signal): Promise<Sample<ArchiveBackups> | undefined> {
      const node = primary?.configuration.node;
      if (primary === undefined || node === undefined) return sample;
      const {connection, configuration} = primary;
      const read = await readArchiveBackups(connection, configuration.docker, node, signal);
      const [at, source] = [now(), `pgbackrest ${node.container}@${configuration.name}`];
      return read.ok ? {value: read.value, at, source} : failed(sample, read.problem, at, source);
    },
    restMs(next) {
      const isFirstFailure = problemOf(next) !== undefined && problemOf(sample) === undefined;
      const needsBackup = current(next)?.newestAt === null || Boolean(current(next)?.wal?.hole);
      return needsBackup || isFirstFailure ? soonMs : idleMs;
    },
    deliver(next) {
      sample = next;
      listener(sample);
    },
  });
  return {
    see(snapshot) {
      const name = archivingPrimary(snapshot)?.name;
      primary = hosts.find(({configuration}) => configuration.name === name);
      poller.see();
      // Without a primary, as in a failover, the last answer stays.
      const hasPrimary = snapshot.hosts.some(({postgres}) => current(postgres)?.inRecovery === false);
      if (primary !== undefined || sample === undefined || !hasPrimary) return;
      sample = undefined;
      poller.readWithin(0);
      listener(sample);
    },
    close: poller.close,
  };
}
