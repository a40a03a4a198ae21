import {duration} from '../text/duration.ts';
import {safeLine} from '../text/safe-line.ts';
import type {MonitorConnection} from './connection/attempt.ts';
import {connectMonitor} from './connection/connect.ts';
import type {MonitorOptions} from './connection/own-host.ts';
import {monitorStatements} from './statements.ts';

/** The result of locking a formation: pgaf holds the lock until `release` or a lost connection, somebody else holds it, or the monitor did not answer. */
export type FormationLock =
  | {kind: 'held'; lost: Promise<unknown>; release(): void}
  | {kind: 'taken'; by: string}
  | {kind: 'unknown'};

/** The first key of pgaf's advisory locks: an arbitrary number that no other program uses. The second key stands for the formation. */
const lockClass = 7_061_996;
const statementTimeoutMs = 2000;
const namePrefix = 'pgaf ';

/**
 * Takes the advisory lock of a formation in the monitor's database, on a separate connection. The lock ends with that connection, so a console that
 * has died blocks nobody (PostgreSQL documentation, 13.3.5). `operator` is shown to others who find the lock taken.
 */
export async function lockFormation(options: MonitorOptions, operator: string): Promise<FormationLock> {
  const connected = await connectMonitor(options, {
    readOnly: true,
    statementTimeoutMs,
    applicationName: `${namePrefix}${operator}`,
  });
  if (!connected.ok) return {kind: 'unknown'};
  const release = () => void connected.value.close();
  try {
    if (await tryLock(connected.value, options.formation)) return {kind: 'held', lost: connected.value.lost, release};
    const by = (await holderOf(connected.value, options.formation))?.words ?? 'its action has just ended, so try again';
    release();
    return {kind: 'taken', by};
  } catch {
    // The monitor has gone away in the meantime. The action's own checks report that more clearly.
    release();
    return {kind: 'unknown'};
  }
}

async function tryLock({client}: MonitorConnection, formation: string): Promise<boolean> {
  const taken = await client.query<{locked: boolean}>(monitorStatements.lock, [lockClass, formation]);
  return taken.rows[0]?.locked === true;
}

type Holder = {application_name: string | null; client_address: string | null; seconds: number | null};

/** The holder of a formation's lock: the operator's name, alone and with the address and the time. Undefined if the lock is free. */
export async function holderOf(
  {client}: MonitorConnection,
  formation: string,
): Promise<{name: string; words: string} | undefined> {
  const found = await client.query<Holder>(monitorStatements.lockHolder, [lockClass, formation]);
  const [holder] = found.rows;
  if (holder === undefined) return undefined;
  // Any client can set any application_name, so the name is sanitized.
  const name = safeLine(holder.application_name?.replace(namePrefix, '') ?? '').trim() || 'somebody';
  const from = holder.client_address === null ? '' : ` from ${holder.client_address}`;
  return {name, words: `${name}${from}${holder.seconds === null ? '' : `, for ${duration(holder.seconds)}`}`};
}
