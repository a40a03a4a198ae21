import {dropSlotStatement} from '../../cluster/fixes/sql-fixes.ts';
import {noteParameter} from '../../cluster/readings/notes/cluster-note.ts';
import {silenceParameter} from '../../cluster/readings/notes/silence.ts';
import {infrequentMark, prepareInfrequent} from '../../postgres/infrequent-reading.ts';
import {answerMark, prepareStatement, statementName} from '../../postgres/reading-query.ts';
import {announcement} from '../../postgres/router-signals.ts';
import type {ProgramContainer} from '../model/machines/program.ts';
import {infrequentReading} from '../model/postgres/infrequent-row.ts';
import type {PostgresView} from '../model/world.ts';
import {AdvisoryLocks} from '../sql/advisory-locks.ts';
import {evaluateSelect, type FunctionResult, type SqlCatalog} from '../sql/evaluate.ts';
import {parseSelect} from '../sql/select.ts';
import {serverFunction} from '../sql/server-functions.ts';
import {serverVersion, serverVersionNumber} from '../sql/server-settings.ts';
import {failure, notKnown, type StatementResult} from '../sql/table.ts';
import {normalized, type Token, tokensOf} from '../sql/tokens.ts';
import {changeCatalog} from './create-by-query.ts';
import {nodeFunction, nodeTable, roles} from './node-catalog.ts';
import {nodeReading} from './node-reading.ts';
import {answerOnSessions, clientGroups} from './session-statements.ts';
import {noAnswer, type SqlServer} from './sql-server.ts';
import {answerOnSizes} from './table-sizes.ts';

const preparation = normalized(prepareStatement);

/** Opens a session on a data node's PostgreSQL. Returns psql's error text when the server is down or refuses the login. */
export function openNodeSession(
  place: ProgramContainer,
  {user, database, settings}: {user: string; database: string; settings: ReadonlyMap<string, string>},
): SqlServer | string {
  const {world, host, container} = place;
  const first = world.postgres(host, container);
  if (!first.ok) return first.error;
  if (first.value.hangs) return noAnswer;
  const {port, startedAt} = first.value;
  const socket = `psql: error: connection to server on socket "/var/run/postgresql/.s.PGSQL.${port}" failed: FATAL:  `;
  const {catalog} = first.value;
  const role =
    roles.find(([name]) => name === user) ?? (catalog.roles.has(user) ? ([user, false] as const) : undefined);
  if (role === undefined) return `${socket}role "${user}" does not exist`;
  const databases = ['postgres', 'template1', ...catalog.databases.keys()];
  // Also accept the database `shop`, which the simulated application's sessions use.
  if (!databases.includes(database) && !['shop', "dbname='shop'"].includes(database))
    return `${socket}database "${database}" does not exist`;

  const own = new Map(settings);
  const locks = new AdvisoryLocks();
  const owner = {applicationName: () => 'psql', startedAt: world.now()};
  let state: 'I' | 'T' | 'E' = 'I';
  let prepared = false;

  const setting = (view: PostgresView, name: string): string | undefined => {
    switch (name) {
      case 'default_transaction_read_only':
        return own.get(name) ?? (view.readOnly ? 'on' : 'off');
      case 'transaction_read_only':
        return readOnly(view) ? 'on' : 'off';
      case 'in_hot_standby':
        return view.inRecovery ? 'on' : 'off';
      case 'port':
        return String(view.port);
      case 'data_directory':
        return view.dataDirectory;
      case 'synchronous_standby_names':
        return view.synchronousStandbyNames;
      case 'primary_conninfo':
        return view.receiverHost === undefined ? '' : `host=${view.receiverHost} user=pgautofailover_replicator`;
      default:
        return own.get(name) ?? standardSettings.get(name);
    }
  };
  const readOnly = (view: PostgresView) =>
    view.inRecovery || (own.get('default_transaction_read_only') ?? (view.readOnly ? 'on' : 'off')) === 'on';

  const catalogOf = (view: PostgresView): SqlCatalog => ({
    table: (name, given) => nodeTable(view, name, given),
    call: (name, given) =>
      slotFunction(place, view, name, String(given.positional[0])) ??
      nodeFunction(view, name, given) ??
      serverFunction(name, given, {
        world,
        host,
        user,
        database,
        pid: 300,
        startedAt: view.startedAt,
        setting: each => setting(view, each),
        locks,
        owner,
      }),
  });

  const run = (text: string, view: PostgresView): StatementResult => {
    if (`${text};` === prepareInfrequent) return {ok: true, tag: 'PREPARE', notices: []};
    if (text === `execute ${infrequentMark}`)
      return oneValue(
        `${infrequentMark} ${JSON.stringify({...infrequentReading(view), sessions: clientGroups(view)})}`,
      );
    // The simulated cluster has no routers that could hear it.
    if (text === announcement(false) || text === announcement(true)) return {ok: true, tag: 'DO', notices: []};
    const lines = answerOnSessions(text, view, pid => world.faults.endSession(container, pid));
    if (lines !== undefined) return oneValue(...lines);
    const sizes = answerOnSizes(text, world.host(host)?.disk.usedBytes ?? 0);
    if (sizes !== undefined) return oneValue(...sizes);
    const dropped = view.slots.find(({name}) => text === dropSlotStatement(name));
    if (dropped !== undefined) {
      world.faults.slot(container, dropped.name, false);
      return oneValue('');
    }
    const tokens = tokensOf(text);
    const [command] = tokens;
    const word = command?.kind === 'word' ? command.text : '';
    if (command === undefined) return {ok: true, tag: '', notices: []};
    if (['commit', 'end', 'rollback', 'abort'].includes(word)) {
      const tag = state === 'E' || word === 'rollback' || word === 'abort' ? 'ROLLBACK' : 'COMMIT';
      state = 'I';
      return {ok: true, tag, notices: []};
    }
    if (state === 'E') {
      return failure('25P02', 'current transaction is aborted, commands ignored until end of transaction block');
    }
    switch (word) {
      case 'begin':
      case 'start':
        state = 'T';
        return {ok: true, tag: 'BEGIN', notices: []};
      case 'prepare':
        if (normalized(text) !== preparation) return notKnown();
        prepared = true;
        return {ok: true, tag: 'PREPARE', notices: []};
      case 'execute':
        return execute(tokens, view);
      case 'set': {
        const [name, , ...values] = tokens.slice(1);
        if (name === undefined || values.length === 0) return notKnown();
        own.set(name.text, values.map(token => token.text).join(' '));
        return {ok: true, tag: 'SET', notices: []};
      }
      case 'show':
        return show(tokens, view);
      case 'select': {
        const parsed = parseSelect(tokens, []);
        return parsed === undefined ? notKnown() : evaluateSelect(parsed, catalogOf(view));
      }
      case 'checkpoint':
        return {ok: true, tag: 'CHECKPOINT', notices: []};
      default:
        return changes(word, tokens, view);
    }
  };

  const execute = (tokens: readonly Token[], view: PostgresView): StatementResult => {
    const [, name, , request] = tokens;
    if (!prepared || name?.text !== statementName) {
      return failure('26000', `prepared statement "${name?.text ?? ''}" does not exist`);
    }
    return oneValue(`${answerMark} ${request?.text ?? ''} ${JSON.stringify(nodeReading(view))}`);
  };

  const show = (tokens: readonly Token[], view: PostgresView): StatementResult => {
    const name = tokens
      .slice(1)
      .map(token => token.text)
      .join('');
    const value = setting(view, name);
    if (value === undefined) return failure('42704', `unrecognized configuration parameter "${name}"`);
    return {ok: true, tag: 'SHOW', table: {columns: [{name, type: 'text'}], rows: [[value]]}, notices: []};
  };

  /** Answers a writing statement. The simulator stores no data, but a read-only server refuses the statement as PostgreSQL does. */
  const changes = (word: string, tokens: readonly Token[], view: PostgresView): StatementResult => {
    if (!writing.includes(word)) return notKnown();
    const object = ['create', 'drop', 'alter'].includes(word) ? ` ${tokens[1]?.text ?? ''}` : '';
    const command = `${word}${object}`.toUpperCase();
    if (command === 'ALTER SYSTEM') {
      const name = tokens.slice(3, -2).map(({text}) => text);
      if (name.join('') !== noteParameter && name.join('') !== silenceParameter) return notKnown();
      view.catalog[name.join('') === noteParameter ? 'note' : 'silence'] = tokens.at(-1)?.text;
      return {ok: true, tag: command, notices: []};
    }
    if (readOnly(view)) return failure('25006', `cannot execute ${command} in a read-only transaction`);
    const tag = changeCatalog(tokens, view.catalog);
    return tag === undefined ? notKnown() : {ok: true, tag, notices: []};
  };

  return {
    user,
    database,
    superuser: role[1],
    port,
    databases: ['template0', ...databases].sort((one, other) => one.localeCompare(other)),
    relations: [],
    run(statement) {
      const view = world.postgres(host, container);
      if (!view.ok) return failure('57P01', 'terminating connection due to administrator command');
      const result = run(statement, view.value);
      if (!result.ok && state === 'T') state = 'E';
      return result;
    },
    transaction: () => state,
    hangs() {
      const view = world.postgres(host, container);
      return view.ok && view.value.hangs;
    },
    lost() {
      const view = world.postgres(host, container);
      // The session is also lost if the server has restarted since it began.
      return view.ok && view.value.startedAt === startedAt ? undefined : serverGone;
    },
    end: () => undefined,
  };
}

/** A query result with one column, and a row for each value. */
export function oneValue(...values: readonly string[]): StatementResult {
  return {
    ok: true,
    tag: `SELECT ${values.length}`,
    table: {columns: [{name: '?column?', type: 'text'}], rows: values.map(value => [value])},
    notices: [],
  };
}

/** The error that psql prints when the server has shut down. */
export const serverGone = `FATAL:  terminating connection due to administrator command
server closed the connection unexpectedly
\tThis probably means the server terminated abnormally
\tbefore or while processing the request.
connection to server was lost
`;

const writing = [
  'insert',
  'update',
  'delete',
  'truncate',
  'create',
  'drop',
  'alter',
  'vacuum',
  'copy',
  'merge',
  'grant',
];

const standardSettings = new Map(
  Object.entries({
    application_name: 'psql',
    archive_mode: 'off',
    client_encoding: 'UTF8',
    fsync: 'on',
    hot_standby: 'on',
    listen_addresses: '*',
    lock_timeout: '0',
    max_connections: '100',
    max_replication_slots: '12',
    max_wal_senders: '12',
    search_path: '"$user", public',
    server_version: serverVersion,
    server_version_num: String(serverVersionNumber),
    shared_buffers: '128MB',
    statement_timeout: '0',
    synchronous_commit: 'on',
    timezone: 'Etc/UTC',
    wal_keep_size: '8GB',
    wal_level: 'replica',
    wal_log_hints: 'on',
  }),
);

/** Simulates the SQL functions that create and drop replication slots manually. These slots belong to no node. */
function slotFunction(
  {world, container}: ProgramContainer,
  view: PostgresView,
  name: string,
  slot: string,
): FunctionResult {
  const exists = view.slots.some(each => each.name === slot);
  if (name === 'pg_create_physical_replication_slot' && !exists) {
    world.faults.slot(container, slot, true);
    return {ok: true, value: `(${slot},)`, type: 'text'};
  }
  if (name !== 'pg_drop_replication_slot') return undefined;
  const error = {code: '42704', message: `replication slot "${slot}" does not exist`};
  if (!exists) return {ok: false, error, notices: []};
  world.faults.slot(container, slot, false);
  return {ok: true, value: '', type: 'void'};
}
