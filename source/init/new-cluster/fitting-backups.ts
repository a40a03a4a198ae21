import {leastBackups, mostDatabaseBytes, usableBytes, walSizesFor} from '../../cluster/disk-budget.ts';
import {size} from '../../text/size.ts';
import type {NewClusterChoices} from './choices.ts';

/** How many backups fit on the VMs, and for how much data. The plan of the bootstrap has the same figures. */
export function formatFittingBackups({hosts, monitor, isShared}: NewClusterChoices, keep: number): string {
  const nodes = hosts.filter(({name}) => isShared || name !== monitor);
  const disks = nodes.flatMap(({disk}) => disk ?? []);
  if (disks.length === 0 || disks.length < nodes.length) return `up to ${keep} stay, as far as they fit`;
  const wal = walSizesFor(Math.min(...disks.map(usableBytes)));
  const most = (backups: number) => size(Math.min(...disks.map(disk => mostDatabaseBytes(disk, wal, backups))));
  const fewest = keep > leastBackups ? `, ${leastBackups} for ${most(leastBackups)}` : '';
  return `${keep} fit for ${most(keep)} of data${fewest}`;
}
