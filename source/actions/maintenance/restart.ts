import type {ActionKind, Situation} from '../action.ts';
import {
  allOf,
  available,
  containerIsReachable,
  mayChange,
  monitorAnswers,
  nodeIsKnown,
  unavailable,
} from '../checks/availability.ts';
import {isInMaintenance, monitorOf, nodeNamed, placeOf, primaryOf} from '../checks/cluster-facts.ts';
import {confirmedProof} from '../checks/container-proof.ts';
import {withNode} from '../checks/guards.ts';
import {nodeIdentity} from '../checks/identity.ts';
import {isAlone} from '../checks/node-states.ts';
import {withinGroupOfNode} from '../checks/one-group.ts';
import {stoppingGuards} from '../checks/stopping-guards.ts';
import {inContainer} from '../commands.ts';
import {nodeSettled} from './node-settled.ts';
import {serviceCommand} from './service-command.ts';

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
          containerIsReachable(situation, name),
        );
        const node = nodeNamed(situation, name);
        if (!known.available || node === undefined) return known;
        if (placeOf(situation, name)?.inspected?.state !== 'running') return unavailable('its container does not run');
        return isInMaintenance(node)
          ? unavailable('it is in maintenance, where pg_autoctl does not start PostgreSQL')
          : available;
      },
      preflight: situation =>
        withNode(situation, request.node, (reading, node) =>
          stoppingGuards(situation, reading, node, {
            what: 'a restart',
            outage: '5 to 10 s',
            startsAgain: true,
          }),
        ),
      plan: situation => plan(situation, request.node ?? ''),
      verify: (before, now) => nodeSettled(before, now, request.node),
      identity: situation => nodeIdentity(situation, request.node),
    }),
};

function plan(situation: Situation, name: string) {
  const place = placeOf(situation, name);
  const reading = monitorOf(situation);
  const node = nodeNamed(situation, name);
  const isPrimary = reading !== undefined && node !== undefined && primaryOf(reading, node.group) === node;
  const argv = [...serviceCommand(reading), 'restart', 'postgres'];
  return {
    meaning: isPrimary
      ? [
          'PostgreSQL stops, ends every session and open transaction, and starts again',
          `clients see 5 to 10 s without a writable primary${isAlone(node) ? '' : '; there may be a failover, and any standby may become the primary'}`,
        ]
      : [
          'PostgreSQL stops, ends every session, and starts again',
          'it catches up with the primary, and is secondary again after about 5 s',
        ],
    steps:
      place === undefined
        ? []
        : [
            {
              ...inContainer(situation, place, argv, {PG_AUTOCTL_DEBUG: '1'}),
              proof: confirmedProof(situation, place),
            },
          ],
    confirmation: name,
    usualSeconds: isPrimary ? 10 : 6,
    budgetSeconds: 90,
  };
}
