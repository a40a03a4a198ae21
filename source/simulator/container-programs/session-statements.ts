import type {ServerSession} from '../../cluster/sessions/session.ts';
import {sessionsStatement} from '../../postgres/sessions/sessions-query.ts';
import {isLike, isSession} from '../../postgres/sessions/signal-statements.ts';
import type {PostgresView} from '../model/world.ts';

const tableOid = 16_402;

type Server = Pick<PostgresView, 'sessions' | 'serverTime' | 'activity'>;

/** The output lines for a statement of the sessions screen, which is recognized by its text; undefined for any other statement. */
export function answerOnSessions(
  text: string,
  server: Server,
  end: (pid: number) => void,
): readonly string[] | undefined {
  const json = (rows: readonly (readonly unknown[])[]) => rows.map(row => JSON.stringify(row));
  const now = server.serverTime / 1000;
  if (`${text};` === sessionsStatement)
    return json([[now, 100, 'postgres'], ...atWork(server).map(session => rowOf(session, now))]);
  if (text.startsWith('select json_build_array(oid')) return json([[tableOid, 'orders']]);
  if (!/^select count\(pg_(?:cancel|terminate)_backend\(pid\)\) \|\| ' signalled'/.test(text)) return undefined;
  const idleSince = Date.parse(/state_change < '([^']+)'/.exec(text)?.[1] ?? '') / 1000;
  const fitting = server.sessions.filter(
    session =>
      text.includes(isSession(session)) ||
      text.includes(isLike(session, 0).split(' and ')[0] ?? '') ||
      (session.state.startsWith('idle') && now - (session.stateSeconds ?? 0) < idleSince),
  );
  for (const {pid} of fitting) end(pid);
  return [`${fitting.length} signalled`];
}

/** The model keeps the sessions of the application's pool idle, and only counts how many of them run a statement. */
function atWork({sessions, activity}: Server): readonly ServerSession[] {
  const {count = 0, text = '', seconds = 0} = activity?.busyGroups?.find(({wait}) => wait === 'cpu') ?? {};
  const work = {state: 'active', query: text, transactionSeconds: seconds, stateSeconds: seconds};
  return sessions.map((each, index) => (index < count && each.state === 'idle' ? {...each, ...work} : each));
}

/** The sessions by role, database and address, as the infrequent query groups them. */
export function clientGroups({sessions, serverTime}: Server): readonly Record<string, unknown>[] {
  return [...Map.groupBy(sessions, ({role, database, address}) => `${role} ${database} ${address}`).values()]
    .flatMap(group => {
      const [first] = group;
      if (first === undefined) return [];
      const {role, database, address, application} = first;
      const newest = (serverTime - Math.max(...group.map(({began}) => began)) / 1000) / 1000;
      return [{role, database, address, application, count: group.length, newest}];
    })
    .toSorted((one, other) => other.count - one.count);
}

function rowOf(session: ServerSession, now: number): readonly unknown[] {
  const {
    pid,
    began,
    role,
    application,
    address,
    database,
    state,
    wait,
    transactionSeconds,
    stateSeconds,
    blocker,
    lock,
    query,
  } = session;
  const times = [transactionSeconds, stateSeconds].map(seconds => (seconds === null ? null : now - seconds));
  const waits = [blocker, lock?.mode ?? null, lock && tableOid];
  return [
    pid,
    began / 1e6,
    'client backend',
    role,
    application,
    address,
    database,
    state,
    wait,
    ...times,
    began / 1e6,
    false,
    ...waits,
    query,
  ];
}
