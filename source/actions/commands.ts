import {latest} from '../cluster/sample.ts';
import type {Container} from '../cluster/snapshot.ts';
import {dockerExec, dockerOn} from '../docker/container-command.ts';
import {overruleCall} from '../monitor/election-guard.ts';
import {psqlArgv} from '../postgres/psql-command.ts';
import type {CommandStep, Situation} from './action.ts';
import {isReachable, monitorLocation, nodeLocations, type ServerLocation} from './checks/cluster-facts.ts';
import {containerGuard} from './checks/container-guard.ts';

/**
 * A step that runs `docker exec CONTAINER …` as the owner of PGDATA. `environment` is passed as `-e NAME=VALUE`. For a node, the host first checks
 * that the container still is that node.
 */
export function inContainer(
  situation: Situation,
  place: ServerLocation,
  argv: readonly string[],
  environment: Readonly<Record<string, string>> = {},
  more: {interactive?: true} = {},
): CommandStep {
  const {host, container, role} = place;
  const options = {owner: ownerIn(place), environment, ...more};
  const step: CommandStep = {
    kind: 'command',
    host: host.name,
    argv: dockerExec(dockerOn(situation.docker, host.name), container, argv, options),
  };
  return role === 'monitor' ? step : {...step, proof: now => containerGuard(situation, now, place)};
}

/**
 * A step that runs statements on a node, with the role that pgaf reads it with. The container's environment may name an application's role, and a
 * standby has no role for its own user if another one has created the primary.
 */
export function sqlOnNode(
  situation: Situation,
  place: ServerLocation,
  statements: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): CommandStep {
  const psql = psqlArgv({database: 'postgres', port: place.port, statements});
  return inContainer(situation, place, psql, {PGUSER: latest(place.host.postgres)?.value.user ?? '', ...environment});
}

/** The user that runs psql and pg_autoctl in a container. The last known value is used while Docker does not answer. */
export function ownerIn({host, container}: ServerLocation): Container['owner'] {
  return latest(host.containers)?.value.find(each => each.name === container)?.owner;
}

/** A step that runs `docker …` on the host of a container. Before a command that stops or changes the container, the host checks its identity. */
export function docker(situation: Situation, place: ServerLocation, argv: readonly string[]): CommandStep {
  const step: CommandStep = {
    kind: 'command',
    host: place.host.name,
    argv: [...dockerOn(situation.docker, place.host.name), ...argv],
  };
  const [verb = ''] = argv;
  return harmless.includes(verb) ? step : {...step, proof: now => containerGuard(situation, now, place)};
}

/** The Docker commands that need no check of the container's identity. They stop nothing, and may run right after the identity has changed. */
const harmless = ['start', 'run', 'update'];

/** A step that runs pg_autoctl in the monitor's container. Undefined if no host has a monitor. */
export function onMonitor(situation: Situation, argv: readonly string[]): CommandStep | undefined {
  const place = monitorLocation(situation);
  return place === undefined ? undefined : inContainer(situation, place, ['pg_autoctl', ...argv]);
}

/**
 * A step that starts an election through a function of the monitor. If pgaf cannot reach the monitor's host, the step runs `pg_autoctl perform` in
 * the container of a node, which connects to the monitor's port.
 */
export function perform(situation: Situation, call: string, argv: readonly string[]): CommandStep | undefined {
  const monitor = monitorLocation(situation);
  const node = nodeLocations(situation).find(
    place => place.identified && isReachable(place) && place.inspected?.state === 'running',
  );
  return monitor === undefined || isReachable(monitor) || node === undefined
    ? monitorFunction(situation, call)
    : inContainer(situation, node, ['pg_autoctl', 'perform', ...argv]);
}

/**
 * A step that changes the cluster by calling a function of the monitor, with psql in the monitor's container. psql prints the server's notices on its
 * standard error.
 *
 * A table lock holds back the reports of nodes until the change is complete. In 2.0 to 2.2, the monitor judges a report that arrives during the
 * change by the old state (NodeActive in node_active_protocol.c). After an election, the old primary then accepts writes beside the new one until
 * primary_demote_timeout is over, and those writes are lost. With two nodes, a dropped standby is promoted beside the primary. pg_autoctl does not
 * take this lock.
 *
 * The lock has a timeout, because a forgotten transaction on the monitor would otherwise hold up all reports, and the monitor would treat every node
 * as dead.
 */
export function monitorFunction(situation: Situation, call: string): CommandStep | undefined {
  return monitorQuery(situation, withNodesLocked(`SELECT pgautofailover.${call}`));
}

/** A statement that runs while no node can report. `monitorFunction` says why. */
export function withNodesLocked(statement: string): string {
  return `SET lock_timeout = '2s'; LOCK TABLE pgautofailover.node; ${statement}`;
}

/**
 * The statement that passes the election guard for the rest of the transaction, and lets the pending election go on without the node that it has
 * waited for. It does nothing unless the row `node` meets the condition, whose other tables are `joined`.
 */
export function overruleStatement(condition: string, joined = ''): string {
  return `${overruleCall} FROM pgautofailover.node${joined} WHERE ${condition}`;
}

/** A step that runs SQL on the monitor's database, with psql in the monitor's container. `more`: further options of psql. */
export function monitorQuery(situation: Situation, sql: string, more: readonly string[] = []): CommandStep | undefined {
  const place = monitorLocation(situation);
  if (place === undefined) return undefined;
  const psql = psqlArgv({database: 'pg_auto_failover', port: place.port, options: more, statements: [sql]});
  // The container's environment may name an application's role, which is not allowed to read or change the monitor.
  return inContainer(situation, place, psql, {PGUSER: ''});
}
