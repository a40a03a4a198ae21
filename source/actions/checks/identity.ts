import {current, latest} from '../../cluster/sample.ts';
import type {Situation} from '../action.ts';
import {monitorOf, monitorPlace, nodeNamed, placeOf, primaryOf} from './cluster-facts.ts';

/** A fingerprint of the formation: its primary (id, name, system identifier) and the monitor's container. */
export function formationIdentity(situation: Situation): string {
  const reading = monitorOf(situation);
  const primary = reading === undefined ? undefined : primaryOf(reading);
  return JSON.stringify([
    primary?.id,
    primary?.name,
    primary?.systemIdentifier,
    monitorPlace(situation)?.inspected?.id,
  ]);
}

/**
 * A fingerprint of a node: its id, system identifier, host and container, and the node id that the container reports. The role is left out, because a
 * failover may change it at any time.
 */
export function nodeIdentity(situation: Situation, name: string | undefined): string {
  const node = nodeNamed(situation, name);
  const place = placeOf(situation, name);
  return JSON.stringify([
    node?.id,
    node?.name,
    node?.systemIdentifier,
    place?.host.name,
    place?.container,
    place?.inspected?.id,
    latest(place?.host.identity)?.value.nodeId,
  ]);
}

/** A fingerprint of the cluster by its containers. It also works while the monitor and all nodes are down. */
export function containersIdentity({snapshot}: Situation): string {
  return JSON.stringify(
    snapshot.hosts.map(host => [
      host.name,
      ...[host.node, host.monitor].map(
        each => each && [each.container, current(host.containers)?.find(other => other.name === each.container)?.id],
      ),
    ]),
  );
}
