import type {Container} from '../snapshot.ts';

/** Where a container of `pgaf bootstrap` has its start script. */
export const gatePath = '/pgaf/gate.sh';

/**
 * The revision of the start script. It is a number and not a hash, so that an older pgaf does not call a newer script outdated. A script without
 * one has the revision 0.
 */
export const gateRevision = 4;

/** Whether the revision that was read in a container is older than that of this pgaf. */
export function isOutdatedGate(revision: number | undefined): boolean {
  return revision !== undefined && revision < gateRevision;
}

/** Whether a start script is older than the repair `standby-signal`. */
export function lacksFailoverGuards(revision: number | undefined): boolean {
  return revision !== undefined && revision < 2;
}

export function isCreatedByPgaf(container: Container | undefined): boolean {
  return container?.mounts?.includes(gatePath) === true;
}
