import {archivingPrimary} from '../cluster/readings/archiving-primary.ts';
import type {ArchiveBackups} from '../cluster/readings/backup-readings.ts';
import {current, failed, type Sample} from '../cluster/sample.ts';
import type {Snapshot} from '../cluster/snapshot.ts';
import type {HostConfiguration} from '../config/configuration.ts';
import {readArchiveBackups} from '../postgres/archive-backups.ts';
import type {HostConnection} from '../ssh/host-connection.ts';

/** The time between two calls of `pgbackrest info`. Each call lists a folder, which may cost money in object storage. */
const idleMs = 600_000;
/** The time between two readings while the archive has no backup. It is short, so that the finding ends soon after the first backup. */
const soonMs = 60_000;

/** Reads the backups in the archive while a primary archives its WAL. Call `see` with every new snapshot. Readings never overlap. */
export function watchArchive(
  hosts: readonly {configuration: Pick<HostConfiguration, 'name' | 'docker' | 'node'>; connection: HostConnection}[],
  now: () => number,
  listener: (sample: Sample<ArchiveBackups> | undefined) => void,
): {see(snapshot: Snapshot): void; close(): void} {
  const closing = new AbortController();
  let sample: Sample<ArchiveBackups> | undefined;
  let nextAt = 0;
  return {
    see(snapshot) {
      if (now() < nextAt) return;
      const name = archivingPrimary(snapshot)?.name;
      const host = hosts.find(({configuration}) => configuration.name === name);
      const node = host?.configuration.node;
      if (host === undefined || node === undefined) {
        // Without a primary, as in a failover, the last answer stays.
        if (sample === undefined || !snapshot.hosts.some(({postgres}) => current(postgres)?.inRecovery === false))
          return;
        sample = undefined;
        listener(sample);
        return;
      }
      nextAt = Number.POSITIVE_INFINITY;
      void readArchiveBackups(host.connection, host.configuration.docker, node, closing.signal).then(read => {
        if (closing.signal.aborted) return;
        const [at, source] = [now(), `pgbackrest ${node.container}@${name}`];
        const hasFailedBefore = sample !== undefined && 'error' in sample;
        sample = read.ok ? {value: read.value, at, source} : failed(sample, read.problem, at, source);
        nextAt = at + (current(sample)?.newestAt === null || (!read.ok && !hasFailedBefore) ? soonMs : idleMs);
        listener(sample);
      });
    },
    close: () => closing.abort(),
  };
}
