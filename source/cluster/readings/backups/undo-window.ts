import {current, latest} from '../../sample.ts';
import type {Snapshot} from '../../snapshot.ts';

/**
 * How far back `pgaf undo` reaches. `since` is the oldest backup whose WAL a node still has; null if there is none. `leftBytes` is how much more WAL
 * the cluster can write until the nodes remove that of the newest backup. `isEnding` means less than a quarter of what they keep.
 */
export type UndoWindow = {since: number | null; leftBytes: number; isEnding: boolean};

/** Undefined without a backup of this cluster on this machine or in an archive, and while no node has described its WAL. */
export function undoWindow({hosts, localBackups, archiveBackups}: Snapshot): UndoWindow | undefined {
  const archived = latest(archiveBackups)?.value.oldestAt;
  if (archived !== undefined) return {since: archived, leftBytes: Number.POSITIVE_INFINITY, isEnding: false};
  const primary = hosts.map(({postgres}) => current(postgres)).find(reading => reading?.inRecovery === false);
  const backups = localBackups?.starts?.filter(({systemIdentifier}) => systemIdentifier === primary?.systemIdentifier);
  const wals = hosts.flatMap(({nodeSetup}) => latest(nodeSetup)?.value.server?.wal ?? []);
  const newest = backups?.[0];
  if (primary?.currentLsn === undefined || newest === undefined || wals.length === 0) return undefined;
  const oldest = Math.min(...wals.map(({oldestPosition}) => oldestPosition));
  const keptBytes = Math.max(...wals.map(({keptBytes}) => keptBytes));
  const since = backups?.findLast(({position}) => position >= oldest)?.at ?? null;
  const leftBytes = Math.max(0, keptBytes - (Number(primary.currentLsn) - newest.position));
  return {since, leftBytes, isEnding: since === null || leftBytes < keptBytes / 4};
}
