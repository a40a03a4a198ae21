import type {SqlSession} from '../../exec/psql-session.ts';
import type {SchemaChangeMethod} from './change-methods.ts';

/** How long an undo may make a writer wait: in the queue behind its request for a lock, and while it holds that lock. */
export type LockTimeouts = {lockMs: number; statementMs: number};

export const defaultLockTimeouts: LockTimeouts = {lockMs: 400, statementMs: 1500};

/** Why a change has failed. `rest` are the statements that have not run. */
export type SchemaChangeFailure = {message: string; rest: string; mayPass: boolean};

/** The SQLSTATEs of a lock that was not free, a statement that took too long, and a deadlock. */
export function isRetryable(state: string): boolean {
  return state === '55P03' || state === '57014' || state === '40P01';
}

const mostRounds = 8;

/** Makes each change in a transaction of its own. It tries again while others succeed, because one may need another, or while a lock is in the way. */
export async function changeSchema<Change extends {ways: readonly SchemaChangeMethod[]}>(
  psql: SqlSession,
  changes: readonly Change[],
  patience: LockTimeouts,
): Promise<ReadonlyMap<Change, SchemaChangeFailure>> {
  const failures = new Map<Change, SchemaChangeFailure>();
  let left = changes;
  for (let round = 0; round < mostRounds && left.length > 0; round++) {
    const again: Change[] = [];
    for (const change of left) {
      const {failure, isBegun} = await applyFirstAlternative(psql, change.ways, patience);
      if (failure === undefined) failures.delete(change);
      else failures.set(change, failure);
      if (failure !== undefined && !isBegun) again.push(change);
    }
    left = again.length < left.length ? again : again.filter(change => failures.get(change)?.mayPass === true);
  }
  await psql.run(`set statement_timeout = 0; set lock_timeout = ${patience.lockMs}`);
  return failures;
}

/** A way that has begun and left its first change in place is not followed by another. */
async function applyFirstAlternative(
  psql: SqlSession,
  ways: readonly SchemaChangeMethod[],
  patience: LockTimeouts,
): Promise<{failure?: SchemaChangeFailure; isBegun: boolean}> {
  let failure: SchemaChangeFailure = {
    message: 'pgaf knows no statement that changes it back',
    rest: '',
    mayPass: false,
  };
  for (const [position, {statements, cleanUp}] of ways.entries()) {
    const {done, error} = await runStatements(psql, statements, patience);
    if (error === undefined) return {isBegun: true};
    const rest = statements
      .slice(done)
      .map(({text}) => text)
      .join('');
    const isTimeout = isRetryable(error.state);
    const message = isTimeout ? 'it would make the application wait for a lock' : error.message;
    if (position === 0 || done > 0) failure = {message, rest, mayPass: error.state !== '57014' && isTimeout};
    if (cleanUp !== undefined) await runStatements(psql, [{text: cleanUp}], patience);
    if (done > 0) return {failure, isBegun: true};
  }
  return {failure, isBegun: false};
}

async function runStatements(
  psql: SqlSession,
  statements: SchemaChangeMethod['statements'],
  {lockMs, statementMs}: LockTimeouts,
) {
  for (const [done, {text, isPatient}] of statements.entries()) {
    const limits = isPatient
      ? "set statement_timeout = 0; set lock_timeout = '1min'"
      : `set statement_timeout = ${statementMs}; set lock_timeout = ${lockMs}`;
    const [, answer] = await psql.attempt([limits, text]);
    if (answer?.error !== undefined) return {done, error: answer.error};
  }
  return {done: statements.length, error: undefined};
}
