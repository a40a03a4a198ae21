import {targetLines} from '../../backup/archive/recovery.ts';
import {majorOf, previousVersionDataFolder, previousVersionImageFor} from '../../backup/previous-major-version.ts';
import {nodeContainerOf} from '../../backup/serving-nodes.ts';
import type {StoredBackup} from '../../backup/stored-backup.ts';
import {parseLsn} from '../../cluster/lsn.ts';
import {segmentName} from '../../cluster/wal-files.ts';
import {startProgram} from '../../exec/in-database.ts';
import {readLines} from '../../exec/program.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {utcText} from '../../text/utc-text.ts';
import type {NodeWal} from '../available-wal.ts';
import {endOf} from '../find-sources.ts';
import type {UndoContext} from '../undo-context.ts';

/**
 * What a copy consists of: a backup, and WAL files in a `folder` that the node of `wal` has below its PGDATA. `target` are the lines that end the replay.
 * With `halt`, it first shuts down there, for a second copy. `image` replaces that of the node.
 */
export type BackupCopy = {
  backup: StoredBackup;
  wal: NodeWal;
  folder: string;
  files: readonly string[];
  target: string;
  halt?: string;
  image?: string;
};

/** The name of the backup's last WAL file, without its timeline. That file may be incomplete; the backup has all earlier ones. */
export function lastSegment({backup, wal}: Pick<BackupCopy, 'backup' | 'wal'>): string {
  return segmentName(parseLsn(backup.description.wal.end) ?? 0n, wal.segmentBytes);
}

const listScript = `cd "$PGDATA/${previousVersionDataFolder}" 2>/dev/null && grep -qx "$1" PG_VERSION && ls pg_wal; :`;

/** A time counts as that of a backup if it is typed to the second. */
const exactMs = 1000;

/** The copy for a time before an upgrade. The standbys have the WAL of that version until its old data is deleted. Afterwards only the backup is left. */
export async function formerCopy(
  work: UndoContext,
  wals: readonly NodeWal[],
  backup: StoredBackup,
  time: number,
): Promise<Outcome<BackupCopy>> {
  const major = majorOf(backup.description);
  const copies: BackupCopy[] = [];
  for (const wal of wals) {
    const place = await nodeContainerOf(work, wal.node);
    const kept = place.ok
      ? await previousVersionImageFor(place.value.host, place.value.docker, wal.node, backup.description, work.signal)
      : place;
    const image = kept.ok ? kept.value : undefined;
    if (!place.ok || image === undefined) continue;
    const listing = await startProgram(place.value, ['sh', '-c', listScript, 'list', String(major)], work.signal);
    const names: string[] = [];
    if (listing.ok) await readLines(listing.value, name => names.push(name));
    const last = lastSegment({backup, wal});
    const later = names.filter(name => /^[0-9A-F]{24}$/.test(name) && name.slice(8) >= last);
    const files = later.some(name => name.slice(8) === last) ? later : [];
    copies.push({
      backup,
      wal,
      image,
      folder: `${previousVersionDataFolder}/pg_wal`,
      files,
      target: targetLines({timeline: 'latest', target: {time}}),
    });
  }
  const end = Math.ceil(endOf({backup}) / exactMs) * exactMs;
  const [any] = copies;
  if (any === undefined)
    return bad('configuration', `no host has kept the image of PostgreSQL ${major}`, {
      remedy: '`pgaf restore` creates another cluster from the backup',
    });
  if (time <= end) return good({...any, files: [], target: ''});
  const withWal = copies.find(({files}) => files.length > 0);
  if (withWal !== undefined) return good(withWal);
  return bad('configuration', `no node has the WAL of PostgreSQL ${major} any more`, {
    remedy: `the last backup before that time has the data of --at "${utcText(end)}"`,
  });
}
