import type {Request} from '../../source/actions/action.ts';
import {actionKind} from '../../source/actions/registry.ts';
import {situationOf} from '../actions/situation.ts';
import {type ClusterModel, callMonitor, type Work} from './model/world.ts';
import {snapshotOf} from './pgaf-view.ts';

/** What a person types, and the function of the monitor that it calls. */
const actions = {
  switchover: () => ['switchover', {}, "perform_failover('default', 0)"],
  promote: (node, id) => ['promote', {node}, `perform_promotion('default', 'n${id}')`],
  'maintenance on': (node, id) => ['maintenance-on', {node, options: ['allow-failover']}, `start_maintenance(${id})`],
  'maintenance off': (node, id) => ['maintenance-off', {node}, `stop_maintenance(${id})`],
  'priority 90': (node, id) => [
    'set-priority',
    {node, value: '90'},
    `set_node_candidate_priority('default', 'n${id}', 90)`,
  ],
  'priority 0': (node, id) => [
    'set-priority',
    {node, value: '0'},
    `set_node_candidate_priority('default', 'n${id}', 0)`,
  ],
  'quorum off': (node, id) => [
    'set-quorum',
    {node, value: 'off'},
    `set_node_replication_quorum('default', 'n${id}', false)`,
  ],
  'quorum on': (node, id) => [
    'set-quorum',
    {node, value: 'on'},
    `set_node_replication_quorum('default', 'n${id}', true)`,
  ],
  'sync-standbys 0': () => ['set-sync-standbys', {value: '0'}, "set_formation_number_sync_standbys('default', 0)"],
  'sync-standbys 1': () => ['set-sync-standbys', {value: '1'}, "set_formation_number_sync_standbys('default', 1)"],
  drop: (node, id) => ['drop', {node}, `remove_node(${id})`],
} satisfies Record<string, (node: string, id: number) => [kind: string, request: Request, call: string]>;

export type ActionName = keyof typeof actions;
export const actionNames = Object.keys(actions) as ActionName[];

/** Runs an action if pgaf's own checks pass. Returns whether it has run. */
export function* act(world: ClusterModel, name: ActionName, id: number): Work<boolean> {
  if (!world.monitor.isUp) return false;
  const [kind, request, call] = actions[name](`pg_node${id}`, id);
  const action = actionKind(kind)?.of(request);
  if (action === undefined) throw new Error(`pgaf has no action ${kind}`);
  const situation = situationOf(snapshotOf(world));
  if (!action.available(situation).available) return false;
  if (action.preflight(situation).some(({result}) => result === 'fail')) return false;
  world.say(`pgaf runs ${name}${'node' in request ? ` for n${id}` : ''}, and its checks pass`);
  const {error} = yield* callMonitor(world, {statement: `select pgautofailover.${call} is null`});
  if (error !== null) world.say(`the monitor answers: ${error}`);
  return error === null;
}
