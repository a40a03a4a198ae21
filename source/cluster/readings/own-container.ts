import type {Container} from '../snapshot.ts';

/** Where a container of `pgaf bootstrap` has its start script. */
export const gatePath = '/pgaf/gate.sh';

export function isCreatedByPgaf(container: Container | undefined): boolean {
  return container?.mounts?.includes(gatePath) === true;
}
