import {clientWords, protection} from '../../cluster/sessions/session.ts';
import type {ListedRow} from '../../cluster/sessions/session-rows.ts';
import {duration} from '../../text/duration.ts';

/** All details of a row on the sessions screen, for the details page and the clipboard. */
export function rowDetails(row: ListedRow): {title: string; lines: readonly string[]} {
  if (row.view === 'connections') {
    const states = [...Map.groupBy(row.sessions, ({state}) => state)].map(([state, {length}]) => `${length} ${state}`);
    return {title: `Connections of ${clientWords(row.most)} on ${row.server}`, lines: states};
  }
  if (row.view === 'statements') {
    const {id, role, database, calls, milliseconds, rows, query} = row.statement;
    const facts = {
      user: role,
      database,
      calls: `${calls}`,
      time: `${milliseconds.toFixed(1)} ms`,
      rows: `${rows}`,
      queryid: id,
    };
    return {title: `Statement on ${row.server}`, lines: linesOf(facts, query)};
  }
  const {
    pid,
    kind,
    role,
    application,
    address,
    database,
    state,
    stateSeconds,
    transactionSeconds,
    hasWritten,
    wait,
    blocker,
    lock,
    query,
  } = row.session;
  const changes = hasWritten === true ? ', and has changed or locked rows' : '';
  const facts = {
    user: role,
    application,
    client: address,
    database,
    state: stateSeconds === null ? state : `${state} for ${duration(stateSeconds)}`,
    transaction: transactionSeconds === null ? '' : `began ${duration(transactionSeconds)} ago${changes}`,
    wait,
    lock: lock === null ? '' : `${lock.mode} ${lock.table}`,
    'waits for': blocker === null ? '' : blocker === 0 ? 'a prepared transaction' : `session ${blocker}`,
    blocks: row.blocks === 0 ? '' : `${row.blocks}`,
    protected: protection(kind) ?? '',
  };
  return {title: `Session ${pid} on ${row.server}`, lines: linesOf(facts, query)};
}

function linesOf(facts: Readonly<Record<string, string>>, query: string): readonly string[] {
  const known = Object.entries(facts).filter(([, value]) => value !== '');
  return [...known.map(([name, value]) => `${name.padEnd(12)}  ${value}`), '', ...query.split('\n')];
}
