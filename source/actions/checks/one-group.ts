import {current} from '../../cluster/sample.ts';
import type {MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import type {Action, Availability, Check, Request, Situation} from '../action.ts';
import {available, unavailable} from './availability.ts';
import {monitorOf, nodeNamed} from './cluster-facts.ts';

/** Reduces the situation to the nodes of one group. Primaries, maintenance and lag in other groups do not affect an election. */
function inGroup(situation: Situation, group: number | undefined): Situation {
  const {monitor} = situation.snapshot;
  const reading = current(monitor);
  if (group === undefined || monitor === undefined || reading === undefined) return situation;
  const nodes = reading.nodes.filter(node => node.group === group);
  const {at, source} = monitor;
  return {...situation, snapshot: {...situation.snapshot, monitor: {value: {...reading, nodes}, at, source}}};
}

/** The numbers of the groups in a formation. */
export function groupsIn(reading: MonitorReading): readonly number[] {
  return [...new Set(reading.nodes.map(node => node.group))];
}

/** Runs the checks for each group separately. A check with the same result in several groups is returned once. */
export function checksOfGroups(
  situation: Situation,
  reading: MonitorReading,
  checksOf: (seen: Situation, reading: MonitorReading) => readonly Check[],
): readonly Check[] {
  const groups = groupsIn(reading);
  if (groups.length < 2) return checksOf(situation, reading);
  const checks = groups.flatMap(group => {
    const seen = inGroup(situation, group);
    return checksOf(seen, monitorOf(seen) ?? reading);
  });
  return [...new Map(checks.map(each => [`${each.id} ${each.result} ${each.evidence}`, each])).values()];
}

/** Restricts an action, so that its functions see only the nodes of one group. */
export function withinGroup(action: Action, groupOf: (situation: Situation) => number | undefined): Action {
  const seen = (situation: Situation) => inGroup(situation, groupOf(situation));
  return {
    ...action,
    preflight: situation => action.preflight(seen(situation)),
    plan: situation => action.plan(seen(situation)),
    verify: (before, now, steps) => action.verify(seen(before), inGroup(now, groupOf(before)), steps),
    identity: situation => action.identity(seen(situation)),
  };
}

/** Restricts an action on a node to the group of that node. */
export function withinGroupOfNode(action: Action): Action {
  return withinGroup(action, situation => nodeNamed(situation, action.request.node)?.group);
}

/** The group that `--group` names. */
export function groupOf({group}: Request): number | undefined {
  return group === undefined ? undefined : Number(group);
}

/** If the formation has several groups, the request has to name one of them. */
export function groupIsClear(situation: Situation, request: Request): Availability {
  const groups = [...new Set(monitorOf(situation)?.nodes.map(node => node.group))].sort((one, other) => one - other);
  const group = groupOf(request);
  const names = groups.join(', ');
  if (group !== undefined)
    return groups.includes(group) ? available : unavailable(`there is no group ${group}: the groups are ${names}`);
  return groups.length <= 1
    ? available
    : unavailable(`the formation has the groups ${names}: name one (--group N), or the new primary (promote NODE)`);
}
