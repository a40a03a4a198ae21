import type {MonitorNode, MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import type {Check, Situation, Step} from '../action.ts';
import {
  damageOfNode,
  isHealthyStandby,
  monitorOf,
  nodeIn,
  primaryOf,
  type ServerLocation,
  standbysOf,
} from '../checks/cluster-facts.ts';
import {electionGuards} from '../checks/guards.ts';
import {handOver, standbysServe} from '../procedures/hand-over.ts';
import {bothDone} from '../procedures/procedure.ts';
import {primarySettles} from './joining.ts';

/** A switchover in the middle of a reclone. `reading` is without the node that is recloned. */
export type SourceSwitchover = {reading: MonitorReading; primary: MonitorNode; successor: MonitorNode};

/** A copy of a damaged primary fails, and a switchover waits for a broken standby. So it can only take place while that standby has left. */
export function sourceSwitchover(situation: Situation, place: ServerLocation): SourceSwitchover | undefined {
  const [all, node] = [monitorOf(situation), nodeIn(situation, place)];
  const primary = all && node && primaryOf(all, node.group);
  if (all === undefined || node === undefined || primary === undefined || node === primary) return undefined;
  const isAwaited =
    node.replicationQuorum && node.assignedState !== 'dropped' && !isHealthyStandby(situation, primary, node);
  if (!isAwaited || damageOfNode(situation, primary.name) === undefined) return undefined;
  const [successor] = standbysOf(all, primary)
    .filter(each => each.candidatePriority > 0 && isHealthyStandby(situation, primary, each))
    .filter(({name}) => damageOfNode(situation, name) === undefined)
    .toSorted((one, other) => other.candidatePriority - one.candidatePriority);
  return successor && {reading: {...all, nodes: all.nodes.filter(each => each !== node)}, primary, successor};
}

/** The objections to that switchover. The user has to see them before the node leaves. */
export function sourceSwitchoverGuards(
  situation: Situation,
  {reading, primary, successor}: SourceSwitchover,
): readonly Check[] {
  return electionGuards(situation, reading, primary, successor).filter(({result}) => result !== 'pass');
}

/** The steps of that switchover. The container of the node is stopped by then, so nothing is prepared in it. */
export function sourceSwitchoverSteps(
  situation: Situation,
  place: ServerLocation,
  {primary, successor}: SourceSwitchover,
): readonly Step[] {
  const [first, ...later] = handOver(situation, primary.name, successor.name);
  const ready = (now: Situation) => bothDone(primarySettles(now, primary.group), () => standbysServe(now));
  if (first === undefined) return [];
  const {host, preflight} = first;
  return [
    {kind: 'wait', host, title: `check that ${successor.name} can take over`, ready, ...(preflight && {preflight})},
    ...[first, ...later].filter(step => step.prepares !== true || step.host !== place.host.name),
  ];
}
