import {current} from '../../sample.ts';
import type {HostSnapshot} from '../../snapshot.ts';

/** A `temporary` copy is in a container, which ends itself before the disk is full. A `backup` is one that a watcher writes within its budget. */
export type PgafDataCopy = 'temporary' | 'backup';

/** The copy of the data that pgaf itself has under way on a host. */
export function dataCopyOn({containers, watching}: Partial<HostSnapshot>): PgafDataCopy | undefined {
  const hasContainer = current(containers)?.some(
    ({name, state}) => state !== 'dead' && /^pgaf-(?:verify|trial|undo|rehearsal)-[0-9a-f]{12}$/.test(name),
  );
  return hasContainer === true ? 'temporary' : current(watching)?.backupWork && 'backup';
}
