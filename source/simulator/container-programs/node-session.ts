import {dropSlotStatement} from '../../cluster/fixes/sql-fixes.ts';
import {noteParameter} from '../../cluster/readings/notes/cluster-note.ts';
import {silenceParameter} from '../../cluster/readings/notes/silence.ts';
import {infrequentMark} from '../../postgres/infrequent-reading.ts';
import {answerMark, statementName} from '../../postgres/reading-query.ts';
import {announcement} from '../../postgres/router-signals.ts';
import type {ProgramContainer} from '../model/machines/program.ts';
import {infrequentReading} from '../model/postgres/infrequent-row.ts';
import type {PostgresView} from '../model/world.ts';
import {commonAnswer, done, failure, notKnown, oneValue, type StatementResult} from '../sql/table.ts';
import {tokensOf} from '../sql/tokens.ts';
import {changeCatalog} from './create-by-query.ts';
import {nodeReading} from './node-reading.ts';
import {answerOnParameters} from './parameters.ts';
import {answerOnSessions, clientGroups} from './session-statements.ts';
import {noAnswer, type SqlServer} from './sql-server.ts';
import {answerOnSizes} from './table-sizes.ts';

/** The roles that pg_auto_failover creates on a data node. */
const standardRoles = ['postgres', 'pgautofailover_monitor', 'pgautofailover_replicator'];

/** Opens a session on a data node's PostgreSQL. Returns psql's error text when the server is down or refuses the login. */
export function openNodeSession(place: ProgramContainer, user: string, database: string): SqlServer | string {
  const look = () => place.world.postgres(place.host, place.container);
  const first = look();
  if (!first.ok) return first.error;
  if (first.value.hangs) return noAnswer;
  const {port, startedAt, catalog} = first.value;
  const socket = `psql: error: connection to server on socket "/var/run/postgresql/.s.PGSQL.${port}" failed: FATAL:  `;
  if (![...standardRoles, ...catalog.roles].includes(user)) return `${socket}role "${user}" does not exist`;
  // The sessions of the simulated application use the database `shop`.
  if (!['postgres', 'template1', 'shop', ...catalog.databases.keys()].includes(database))
    return `${socket}database "${database}" does not exist`;
  return {
    run(statement) {
      const view = look();
      return view.ok
        ? answer(place, view.value, statement, database)
        : failure('57P01', 'terminating connection due to administrator command');
    },
    hangs() {
      const view = look();
      return view.ok && view.value.hangs;
    },
    isLost() {
      const view = look();
      return !view.ok || view.value.startedAt !== startedAt;
    },
  };
}

/** Answers the statements that pgaf sends to a node. */
function answer(
  {world, host, container}: ProgramContainer,
  view: PostgresView,
  text: string,
  database: string,
): StatementResult {
  if (text.startsWith(`execute ${statementName}(`))
    return oneValue(`${answerMark} ${/\((\d+)/.exec(text)?.[1]} ${JSON.stringify(nodeReading(view))}`);
  if (text === `execute ${infrequentMark}`)
    return oneValue(`${infrequentMark} ${JSON.stringify({...infrequentReading(view), sessions: clientGroups(view)})}`);
  // The simulated cluster has no routers that could hear it.
  if (text === announcement(false) || text === announcement(true)) return done('DO');
  const lines =
    answerOnSessions(text, view, pid => world.faults.endSession(container, pid)) ??
    answerOnSizes(text, world.host(host)?.disk.usedBytes ?? 0, database, view.catalog.databases) ??
    answerOnParameters(text);
  if (lines !== undefined) return oneValue(...lines);
  const dropped = view.slots.find(({name}) => text === dropSlotStatement(name));
  if (dropped !== undefined) {
    world.faults.slot(container, dropped.name, false);
    return oneValue('');
  }
  return commonAnswer(text) ?? change(view, text);
}

/** Answers a writing statement. The simulator stores only the notes of pgaf, and the names of roles and databases. */
function change({catalog, inRecovery, readOnly}: PostgresView, text: string): StatementResult {
  const tokens = tokensOf(text);
  const parameter = /^alter system set (\S+)/.exec(text)?.[1];
  if (parameter === noteParameter || parameter === silenceParameter) {
    catalog[parameter === noteParameter ? 'note' : 'silence'] = tokens.at(-1)?.text;
    return done('ALTER SYSTEM');
  }
  const command = /^(?:create|alter) (?:role|user|database)/i.exec(text)?.[0].toUpperCase();
  if (command === undefined) return notKnown();
  if (inRecovery || readOnly) return failure('25006', `cannot execute ${command} in a read-only transaction`);
  const tag = changeCatalog(tokens, catalog);
  return tag === undefined ? notKnown() : done(tag);
}
