import {primaryUnknownToMonitor} from '../../cluster/analysis/monitor/outdated-monitor.ts';
import {runningUpgrade} from '../../cluster/analysis/upgrade.ts';
import {clusterNoteOf} from '../../cluster/readings/notes/cluster-note.ts';
import type {Availability, Request, Situation} from '../action.ts';
import {isReachable, locateServer, monitorHost, monitorOf, nodeNamed, whyNotInspected} from './cluster-facts.ts';

export const available: Availability = {available: true};

export function unavailable(reason: string): Availability {
  return {available: false, reason};
}

/** The first condition that is unavailable, or `available` if there is none. */
export function allOf(...conditions: readonly Availability[]): Availability {
  return conditions.find(condition => !condition.available) ?? available;
}

/** Available unless the console is read-only, or an upgrade is under way. */
export function mayChange(situation: Situation): Availability {
  const isUpgrading = runningUpgrade(situation.snapshot) !== undefined;
  return allOf(
    isNotReadOnly(situation),
    isUpgrading ? unavailable('an upgrade runs now, or was interrupted: `pgaf upgrade` continues it') : available,
  );
}

/** A read-only console cannot start anything that changes the cluster. */
export function isNotReadOnly(situation: Situation): Availability {
  return situation.snapshot.cluster.readOnly ? unavailable('pgaf is in read-only mode') : available;
}

export function monitorAnswers(situation: Situation): Availability {
  if (monitorHost(situation) === undefined) return unavailable('the configuration has no monitor');
  if (primaryUnknownToMonitor(situation.snapshot) !== undefined)
    return unavailable('the monitor is outdated, and does not know the primary: :rebuild-monitor replaces it');
  return monitorOf(situation) === undefined ? unavailable('the monitor is not reachable') : available;
}

export function nodeIsKnown(situation: Situation, name: string | undefined): Availability {
  if (name === undefined) return unavailable('no node is selected');
  return nodeNamed(situation, name) === undefined ? unavailable(`the monitor has no node ${name}`) : available;
}

/** Available if the host of the container is connected, and pgaf knows which node runs in the container. */
export function containerIsReachable(situation: Situation, name: string | undefined): Availability {
  const reachable = hostIsReachable(situation, name);
  const place = locateServer(situation, name);
  if (!reachable.available || place?.identified === true) return reachable;
  return unavailable(`pgaf cannot tell yet to which node ${place?.container} on ${place?.host.name} belongs`);
}

/** Available if the container is reachable, and Docker has just reported it. */
export function containerIsInspected(situation: Situation, name: string | undefined): Availability {
  const reachable = containerIsReachable(situation, name);
  const place = locateServer(situation, name);
  const isUnseen = reachable.available && place !== undefined && place.inspected === undefined;
  return isUnseen ? unavailable(whyNotInspected(place)) : reachable;
}

/** Available if the configuration has a container for this name, and its host is connected. */
export function hostIsReachable(situation: Situation, name: string | undefined): Availability {
  const place = locateServer(situation, name);
  if (place === undefined) return unavailable(`the configuration has no container of ${name ?? 'this node'}`);
  if (clusterNoteOf(situation.snapshot).lost.some(({node, isCleared}) => node === place.container && !isCleared))
    return unavailable(
      `the cluster has continued without ${place.host.name}: :replace-node ${place.container} lets it join`,
    );
  return isReachable(place) ? available : unavailable(`${place.host.name} is not reachable`);
}

/** Available if the cluster may be changed, and the monitor answers and knows the node. */
export function knownNode(situation: Situation, {node}: Request) {
  return allOf(mayChange(situation), monitorAnswers(situation), nodeIsKnown(situation, node));
}
