import {holdsStaleTimeline, restartsOnSignal} from '../../cluster/readings/containers/keeper-process.ts';
import {formatRestartTime} from '../../cluster/writes/usual-switchover.ts';
import {typedWord} from '../../text/quoting.ts';
import type {ActionKind, Check, CommandStep, Plan, Situation} from '../action.ts';
import {
  allOf,
  available,
  containerIsInspected,
  mayChange,
  monitorAnswers,
  nodeIsKnown,
  unavailable,
} from '../checks/availability.ts';
import {warning} from '../checks/check.ts';
import {
  isInMaintenance,
  locateServer,
  monitorOf,
  nodeNamed,
  primaryOf,
  type ServerLocation,
  standbysOf,
} from '../checks/cluster-facts.ts';
import {confirmedGuard} from '../checks/container-guard.ts';
import {withNode} from '../checks/guards.ts';
import {nodeIdentity} from '../checks/identity.ts';
import {waitsForNoStandby} from '../checks/node-states.ts';
import {withinGroupOfNode} from '../checks/one-group.ts';
import {stoppingGuards} from '../checks/stopping-guards.ts';
import {setupsIn} from '../setup/setup-guards.ts';
import {nodeSettled} from './node-settled.ts';
import {keeperProcessOf, restartGuards, restartKeeperStep, restartServiceStep} from './restart-service.ts';

/**
 * Restarts PostgreSQL of a node through pg_autoctl: `pg_autoctl do service restart postgres` in the container. A bare pg_ctl would race with
 * pg_autoctl. On a primary this often causes an election, if the keeper reports while PostgreSQL is down.
 */
export const restart: ActionKind = {
  id: 'restart',
  key: 'R',
  usage: 'restart NODE',
  title: 'Restart',
  help: 'restart PostgreSQL on a node; its container keeps running',
  tier: 'service',
  of: request =>
    withinGroupOfNode({
      kind: restart,
      request,
      title: `Restart of PostgreSQL on ${request.node ?? 'a node'}`,
      tier: 'service',
      available(situation) {
        const {node: name} = request;
        const known = allOf(
          mayChange(situation),
          monitorAnswers(situation),
          nodeIsKnown(situation, name),
          containerIsInspected(situation, name),
        );
        const node = nodeNamed(situation, name);
        if (!known.available || node === undefined) return known;
        if (locateServer(situation, name)?.inspected?.state !== 'running')
          return unavailable('its container does not run');
        return isInMaintenance(node)
          ? unavailable('it is in maintenance, where pg_autoctl does not start PostgreSQL')
          : available;
      },
      preflight: situation =>
        withNode(situation, request.node, (reading, node) => [
          ...stoppingGuards(situation, reading, node, {
            what: 'a restart',
            outage: formatRestartTime(situation.snapshot),
            startsAgain: true,
          }),
          ...restartGuards(situation, node.name, 'postgres'),
          ...keeperIsKnown(situation, node.name),
        ]),
      plan: situation => plan(situation, request.node ?? ''),
      verify: (before, now) => nodeSettled(before, now, request.node),
      identity: situation => nodeIdentity(situation, request.node),
    }),
};

function plan(situation: Situation, name: string): Plan {
  const place = locateServer(situation, name);
  const reading = monitorOf(situation);
  const node = nodeNamed(situation, name);
  const isPrimary = reading !== undefined && node !== undefined && primaryOf(reading, node.group) === node;
  return {
    meaning: isPrimary
      ? [
          'PostgreSQL stops, ends every session and open transaction, and starts again',
          waitsForNoStandby(node)
            ? 'clients see 5 to 10 s without a writable primary'
            : `clients see ${formatRestartTime(situation.snapshot)} without a writable primary; there may be a failover, and any standby may become the primary`,
        ]
      : [
          'PostgreSQL stops, ends every session, and starts again',
          'it catches up with the primary, and is secondary again after about 5 s',
        ],
    steps:
      place === undefined
        ? []
        : [
            ...(mayCauseElection(situation, name) && restartsOnSignal('node-active', reading?.version)
              ? [forgetTimeline(situation, place, name)]
              : []),
            {...restartServiceStep(situation, place, 'postgres'), proof: confirmedGuard(situation, place)},
          ],
    confirmation: name,
    usualSeconds: isPrimary ? 10 : 6,
    budgetSeconds: 90,
  };
}

/** Whether the node is a primary with several standbys. With one standby, the monitor promotes it without an election. */
function mayCauseElection(situation: Situation, name: string): boolean {
  const [reading, node] = [monitorOf(situation), nodeNamed(situation, name)];
  if (reading === undefined || node === undefined) return false;
  return primaryOf(reading, node.group) === node && !waitsForNoStandby(node) && standbysOf(reading, node).length > 1;
}

/** A primary that reports an old timeline while it restarts can leave the election stuck (R09). The setup is read again before this step. */
function forgetTimeline(situation: Situation, place: ServerLocation, name: string): CommandStep {
  return {
    ...restartKeeperStep(situation, place, name),
    title: `Restart pg_autoctl of ${name} if it holds an old timeline`,
    holds: now => !holdsStaleTimeline(keeperProcessOf(now, name)),
  };
}

/** Without a reading of pg_autoctl, pgaf cannot keep the election from getting stuck. This only warns, because a restart also repairs a silent server. */
function keeperIsKnown(situation: Situation, name: string): readonly Check[] {
  const setup = setupsIn(situation).setups.get(name);
  // If the server was not read at all, another check says so.
  if (!mayCauseElection(situation, name) || setup?.server === undefined || setup.keeper !== undefined) return [];
  return [
    warning('setup-keeper', false, `pg_autoctl of ${name} holds no old timeline`, 'not known', {
      fault: `pgaf could not read whether pg_autoctl of ${name} holds an old timeline (R09)`,
      remedy: `to be safe from that: :container restart ${typedWord(name)}`,
    }),
  ];
}
