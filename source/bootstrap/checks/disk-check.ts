import {size} from '../../text/size.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import type {HostSurvey} from '../survey/host/facts.ts';
import {failedCheck, type HostCheck, passed, warned} from './host-check.ts';

const gibibyte = 1024 ** 3;
/** The minimum free space: room for a fresh PGDATA with its WAL, and as much again for a later re-clone. */
const leastFreeBytes = 2 * gibibyte;
/** pg_autoctl sets wal_keep_size to 8 GB, and PostgreSQL needs max_wal_size on top. */
const keptWalBytes = 9 * gibibyte;

/**
 * Whether a host has room for the cluster's databases. A new node needs room for one copy. Every node should have room for one more, because a
 * re-clone writes the new copy before it removes the old one (pg_basebackup into the backup directory).
 */
export function diskCheck(
  {nodes, settings}: DesiredCluster,
  {host, freeBytes, containers}: HostSurvey,
  surveys: readonly HostSurvey[],
): readonly HostCheck[] {
  if (freeBytes === undefined) return [];
  const title = 'there is enough disk space';
  const here = nodes.filter(node => node.host === host);
  const data = Math.max(
    0,
    ...nodes.flatMap(({container}) => surveys.map(({servers}) => servers.get(container)?.bytes ?? 0)),
  );
  const copies = here.filter(({container}) => !containers.has(container)).length;
  const takes = data === 0 ? '' : `, the databases take ${size(data)}`;
  const evidence = `${size(freeBytes)} free${takes}`;
  const tooLittle = `only ${size(freeBytes)} of disk space is free${takes}`;
  const remedy = 'delete files or add a disk: copying the data again needs as much free space as the data takes';
  if (freeBytes < Math.max(leastFreeBytes, copies * data)) return [failedCheck(host, 'disk', title, tooLittle, remedy)];
  // Warn if the disk is too small for the WAL that pg_autoctl keeps. The WAL grows slowly, so the disk fills only after weeks.
  if (copies > 0 && !('wal_keep_size' in settings.parameters) && freeBytes < copies * data + keptWalBytes) {
    const advice =
      'add a disk, or write a smaller size in the configuration: `bootstrap.parameters: {wal_keep_size: 1GB}`';
    return [warned(host, 'disk', title, `${tooLittle}, and a node keeps up to 8 GB of WAL beside its data`, advice)];
  }
  return [
    here.length > 0 && freeBytes < (copies + 1) * data
      ? warned(host, 'disk', title, tooLittle, remedy)
      : passed(host, 'disk', title, evidence),
  ];
}
