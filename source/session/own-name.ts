import {sameNodeName} from '../cluster/analysis/match-nodes.ts';
import {askIdentity, identityInside} from '../docker/identify.ts';
import type {HostConnection} from '../ssh/host-connection.ts';
import type {SessionContainer} from './container-session.ts';

/**
 * Whether a container that was named by its own name calls itself something else. Then the word may stand for another node, and the monitor has
 * to be asked. One that says nothing is taken as it is: the program in it will tell what is wrong.
 */
export async function hasAnotherName(connection: HostConnection, place: SessionContainer): Promise<boolean> {
  if (place.role === 'monitor') return false;
  const identity = await askIdentity(connection, place.container, identityInside(place.docker, place.container));
  const name = identity.ok ? identity.value.name : undefined;
  return name !== undefined && !sameNodeName(name, place.container);
}
