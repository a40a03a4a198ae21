import {infrequentStatement} from '../../postgres/infrequent-reading.ts';
import {answerMark, statementName} from '../../postgres/reading-query.ts';
import type {ProgramContainer} from '../model/machines/program.ts';
import type {ContainerView, World} from '../model/world.ts';
import {openMonitorSession} from '../monitor-server/monitor-session.ts';
import {oneValue, type StatementResult} from '../sql/table.ts';
import {openNodeSession} from './node-session.ts';
import type {PsqlTarget} from './psql-options.ts';
import {answerOnSessions} from './session-statements.ts';
import {noAnswer, type SqlServer} from './sql-server.ts';

/** The operating system user in the simulated containers. The PostgreSQL role with the same name is the superuser. */
const containerUser = 'postgres';

/**
 * Connects psql to the server that its options name: the container's own over the socket, or one at an address. On failure, returns psql's error text or
 * `noAnswer`.
 */
export function openServer(place: ProgramContainer, options: PsqlTarget): SqlServer | string {
  const {world, host, container} = place;
  const here = world.containers(host).find(each => each.name === container);
  if (here === undefined) return 'psql: error: no PostgreSQL in this container';
  const port = options.port ?? here.port;
  const user = options.user ?? containerUser;
  if (isLocal(options.host, world, host)) {
    const reached = options.host === undefined || options.host.startsWith('/') ? here : at(world, host, port);
    if (reached === undefined || port !== reached.port) return notThere(options.host, port);
    return open({world, host, container: reached.name}, reached, {...options, user});
  }
  const target = world.hosts().find(each => each.name === options.host || each.address === options.host);
  if (target === undefined) {
    const name = options.host ?? '';
    return `psql: error: could not translate host name "${name}" to address: Name or service not known`;
  }
  if (world.path(host, target.name).state !== 'open') return noAnswer;
  const reached = at(world, target.name, port);
  if (reached === undefined || reached.state !== 'running') return notThere(target.address, port);
  return open({world, host: target.name, container: reached.name}, reached, {...options, user}, host);
}

function open(
  place: ProgramContainer,
  target: ContainerView,
  options: PsqlTarget & {user: string},
  from?: string,
): SqlServer | string {
  const database = options.database ?? options.user;
  if (target.role === 'node') {
    const session = openNodeSession(place, options.user, database);
    return typeof session === 'string' && session !== noAnswer && from !== undefined
      ? notThere(options.host, target.port)
      : session;
  }
  return openMonitor(place, options, database, from);
}

function openMonitor(
  {world}: ProgramContainer,
  options: PsqlTarget & {user: string},
  database: string,
  from: string | undefined,
): SqlServer | string {
  const {monitor} = world;
  const {user} = options;
  const local = `psql: error: connection to server on socket "/var/run/postgresql/.s.PGSQL.${monitor.port}" failed: FATAL:  `;
  if (monitor.recovers()) return `${local}the database system is in recovery mode`;
  if (!monitor.answers()) return notThere(options.host, monitor.port);
  if (from !== undefined && (user !== 'autoctl_node' || database !== 'pg_auto_failover')) {
    const client = world.host(from)?.address ?? from;
    return (
      `psql: error: connection to server at "${options.host ?? ''}", port ${monitor.port} failed: FATAL:  ` +
      `no pg_hba.conf entry for host "${client}", user "${user}", database "${database}", no encryption`
    );
  }
  if (!monitorRoles.includes(user)) return `${local}role "${user}" does not exist`;
  if (!monitorDatabases.includes(database)) return `${local}database "${database}" does not exist`;
  const life = monitor.life();
  const session = openMonitorSession(world, 'psql');
  return {
    run: statement => watchedStatement(statement, world) ?? session.run(statement),
    isLost: () => !monitor.answers() || monitor.life() !== life,
  };
}

function isLocal(address: string | undefined, world: World, host: string): boolean {
  if (address === undefined || address.startsWith('/')) return true;
  const own = world.host(host);
  return ['localhost', '127.0.0.1', '::1', host, own?.address].includes(address);
}

function at(world: World, host: string, port: number): ContainerView | undefined {
  return world.containers(host).find(each => each.port === port);
}

function notThere(host: string | undefined, port: number): string {
  if (host === undefined || host.startsWith('/')) {
    const socket = `${host ?? '/var/run/postgresql'}/.s.PGSQL.${port}`;
    return (
      `psql: error: connection to server on socket "${socket}" failed: No such file or directory\n` +
      '\tIs the server running locally and accepting connections on that socket?'
    );
  }
  return (
    `psql: error: connection to server at "${host}", port ${port} failed: Connection refused\n` +
    '\tIs the server running on that host and accepting TCP/IP connections?'
  );
}

const monitorRoles = ['autoctl', 'autoctl_node', containerUser];
const monitorDatabases = ['pg_auto_failover', 'postgres', 'template0', 'template1'];

/** Answers the sessions screen's statements on the monitor. The monitor's only clients are the nodes' pg_autoctl, which connect briefly. */
function watchedStatement(statement: string, world: World): StatementResult | undefined {
  if (statement.startsWith(`execute ${statementName}`))
    return oneValue(`${answerMark} ${/\d+/.exec(statement)?.[0]} {}`);
  if (`${statement};` === infrequentStatement) return oneValue();
  const lines = answerOnSessions(statement, {sessions: [], serverTime: world.now()}, () => undefined);
  return lines && oneValue(...lines);
}
