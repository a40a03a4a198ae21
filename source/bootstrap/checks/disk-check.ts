import {size} from '../../text/size.ts';
import {stanzaIn} from '../files/archive-files.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import type {HostSurvey} from '../survey/host/facts.ts';
import {failedCheck, type HostCheck, passedCheck, warnedCheck} from './host-check.ts';
import {lessWalAdvice, walToCome} from './wal-sizes.ts';

const gibibyte = 1024 ** 3;
/** The minimum free space: disk space for a fresh PGDATA with its WAL, and as much again for a later re-clone. */
const leastFreeBytes = 2 * gibibyte;
/** The containerd store keeps an image twice: as it arrived, and unpacked. */
const imageBytes = 1.5 * gibibyte;

/** Whether the disk of Docker's images has space for one more. A host that has the image needs that only for the next update. */
export function imageSpaceChecks({host, folder, image, freeBytes = leastFreeBytes}: HostSurvey): readonly HostCheck[] {
  const store = folder?.imageStore;
  // On a host with one disk, the check of the databases' space has failed already.
  if (store === undefined || store.freeBytes >= imageBytes || freeBytes < leastFreeBytes) return [];
  return [
    (image === undefined ? failedCheck : warnedCheck)(
      host,
      'image-disk',
      'there is disk space for an image',
      `only ${size(store.freeBytes)} is free in ${store.path}, where Docker keeps its images, and a new one needs ${size(imageBytes)}`,
      'delete files on that disk, or unused images: `docker image ls --all` lists them',
    ),
  ];
}

/**
 * Whether a host has disk space for the cluster's databases. A new node needs disk space for one copy. Every node should have disk space for one more, because a
 * re-clone writes the new copy before it removes the old one (pg_basebackup into the backup directory).
 */
export function diskCheck(
  cluster: DesiredCluster,
  survey: HostSurvey,
  surveys: readonly HostSurvey[],
): readonly HostCheck[] {
  const [{nodes, settings}, {host, freeBytes, containers}] = [cluster, survey];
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
  const fix = 'delete files or add a disk: copying the data again needs as much free space as the data takes';
  if (freeBytes < Math.max(leastFreeBytes, copies * data)) return [failedCheck(host, 'disk', title, tooLittle, fix)];
  const wal = walToCome(cluster, survey, surveys);
  const archives = settings.hasArchive === true;
  if ((archives || copies > 0) && freeBytes < copies * data + wal) {
    // Without an archive, the WAL may need weeks to fill the disk. A node that archives already must still be able to get other changes.
    const begins = here.some(({container}) => {
      const server = survey.servers.get(container);
      return server !== undefined && stanzaIn(server.parameters.get('archive_command')) === undefined;
    });
    const fault = `${tooLittle}, and the WAL that a node keeps will take ${size(wal)} more${archives ? ': with an archive, up to 1 GB an hour' : ''}`;
    const isRefused = archives && (copies > 0 || begins);
    return [(isRefused ? failedCheck : warnedCheck)(host, 'disk', title, fault, `add a disk, or ${lessWalAdvice}`)];
  }
  return [
    here.length > 0 && freeBytes < (copies + 1) * data
      ? warnedCheck(host, 'disk', title, tooLittle, fix)
      : passedCheck(host, 'disk', title, evidence),
  ];
}
