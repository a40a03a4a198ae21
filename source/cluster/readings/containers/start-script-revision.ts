import {latest} from '../../sample.ts';
import type {Container, HostSnapshot} from '../../snapshot.ts';

/** Where a container of `pgaf bootstrap` has its start script. */
export const startScriptPath = '/pgaf/gate.sh';

/**
 * The revision of the start script. It is a number and not a hash, so that an older pgaf does not call a newer script outdated. A script without
 * one has the revision 0.
 */
export const startScriptRevision = 9;

/** Whether the revision that was read in a container is older than that of this pgaf. */
export function isOutdatedStartScript(revision: number | undefined): boolean {
  return revision !== undefined && revision < startScriptRevision;
}

/** Whether a start script gives a standby the certificate of its primary, so that clients can have a copy of it. */
export function sharesCertificate(revision: number | undefined): boolean {
  return revision !== undefined && revision >= 8;
}

export function isCreatedByPgaf(container: Container | undefined): boolean {
  return container?.mounts?.includes(startScriptPath) === true;
}

/** Only a cluster that pgaf has created has notes of an upgrade or of other work. For a while, it has no container. */
export function mayHaveNotes({containers, node, monitor}: HostSnapshot): boolean {
  const servers = latest(containers)?.value.filter(({name}) => name === node?.container || name === monitor?.container);
  return servers?.every(isCreatedByPgaf) === true;
}
