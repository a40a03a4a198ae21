import {effectOf} from '../cluster/planned-work.ts';
import {duration} from '../text/duration.ts';
import {safeLine} from '../text/safe-line.ts';
import type {MonitorConnection} from './connection/attempt.ts';
import {connectMonitor} from './connection/connect.ts';
import type {MonitorOptions} from './connection/through-monitor-host.ts';
import {monitorStatements} from './statements.ts';

/** The result of locking a formation: pgaf holds the lock until `release` or a lost connection, somebody else holds it, or the monitor did not answer. */
export type FormationLock =
  {kind: 'held'; lost: Promise<unknown>; release(): Promise<void>} | {kind: 'taken'; by: string} | {kind: 'unknown'};

/** The first key of pgaf's advisory locks: an arbitrary number that no other program uses. The second key stands for the formation. */
const lockClass = 7_061_996;
/** Ends the sessions that hold such a lock. A console that is alive takes its lock again. */
export const endLocksStatement = `select pg_terminate_backend(pid) from pg_locks where classid = ${lockClass}`;
const statementTimeoutMs = 2000;
const namePrefix = 'pgaf ';
const beforeWork = ': ';
/** PostgreSQL keeps 63 bytes of an application_name. A long name of an operator is cut, so that this much of the work fits. */
const longestName = 63;
const longestWork = 31;

/**
 * Takes the advisory lock of a formation in the monitor's database, on a separate connection. The lock ends with that connection, so a console that
 * has died blocks nobody (PostgreSQL documentation, 13.3.5). `operator` is shown to others who find the lock taken. `pgaf serve` also reads `work`.
 */
export async function lockFormation(options: MonitorOptions, operator: string, work?: string): Promise<FormationLock> {
  const connected = await connectMonitor(options, {
    readOnly: true,
    statementTimeoutMs,
    applicationName: sessionName(operator, work),
  });
  if (!connected.ok) return {kind: 'unknown'};
  const release = () => connected.value.close();
  try {
    if (await tryLock(connected.value, options.formation)) {
      // This work stops the monitor before a watch next reads the lock. A failure costs only the name of the work in a message.
      if (effectOf(work) === 'stops')
        await connected.value.client.query(monitorStatements.announceLock).catch(() => undefined);
      return {kind: 'held', lost: connected.value.lost, release};
    }
    const by = (await holderOf(connected.value, options.formation))?.words ?? 'its action has just ended, so try again';
    void release();
    return {kind: 'taken', by};
  } catch {
    // The monitor has gone away in the meantime. The action's own checks report that more clearly.
    void release();
    return {kind: 'unknown'};
  }
}

function sessionName(operator: string, work: string | undefined): string {
  if (work === undefined) return `${namePrefix}${operator}`;
  // PostgreSQL would write any other character as up to four bytes for each of its own.
  const [who = '', what = ''] = [operator, work].map(text => text.replaceAll(/[^\x20-\x7e]/gu, '?'));
  const space = longestName - namePrefix.length - beforeWork.length - Math.min(what.length, longestWork);
  return `${namePrefix}${who.slice(0, space)}${beforeWork}${what}`.slice(0, longestName);
}

async function tryLock({client}: MonitorConnection, formation: string): Promise<boolean> {
  const taken = await client.query<{locked: boolean}>(monitorStatements.lock, [lockClass, formation]);
  return taken.rows[0]?.locked === true;
}

type Holder = {application_name: string | null; client_address: string | null; seconds: number | null};

/** `words` is the operator's name with the address and the time. */
export type LockHolder = {name: string; words: string; work: string | undefined};

/** The holder of a formation's lock. Undefined if the lock is free. */
export async function holderOf({client}: MonitorConnection, formation: string): Promise<LockHolder | undefined> {
  const found = await client.query<Holder>(monitorStatements.lockHolder, [lockClass, formation]);
  const [holder] = found.rows;
  if (holder === undefined) return undefined;
  // Any client can set any application_name, so the name is sanitized.
  const [who = '', ...work] = safeLine(holder.application_name?.replace(namePrefix, '') ?? '').split(beforeWork);
  const name = who.trim() || 'somebody';
  const from = holder.client_address === null ? '' : ` from ${holder.client_address}`;
  return {
    name,
    work: work.join(beforeWork) || undefined,
    words: `${name}${from}${holder.seconds === null ? '' : `, for ${duration(holder.seconds)}`}`,
  };
}
