import {current, latest} from '../../sample.ts';
import type {HostSnapshot, Snapshot} from '../../snapshot.ts';

/** The host of the primary, if the primary runs with `archive_mode` on. */
export function archivingPrimary({hosts}: Pick<Snapshot, 'hosts'>): HostSnapshot | undefined {
  return hosts.find(
    ({postgres, nodeSetup}) =>
      current(postgres)?.inRecovery === false &&
      (latest(nodeSetup)?.value.server?.parameters.archive_mode?.now ?? 'off') !== 'off',
  );
}
