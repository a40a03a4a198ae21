import {duration} from '../../../text/duration.ts';
import type {NodeEvidence} from '../../analysis/evidence.ts';
import type {WraparoundCounter} from '../../application/clients-reading.ts';
import {type NodeClients, sqlOn} from '../../application/node-clients.ts';
import {obstructs} from '../../application/obstacle.ts';
import type {RuleFinding} from '../../assessment.ts';
import {execCommand} from '../../fixes/exec-command.ts';
import {advice, asConditional, type Fix, fixCommand} from '../../fixes/fix.ts';
import {dropSlot, rollBackPrepared} from '../../fixes/sql-fixes.ts';
import {fixToEndSession, formatBlamedSession} from '../../sessions/blamed-session.ts';

/** VACUUM runs without truncation, because truncating empty pages needs a transaction ID and locks the table. */
const vacuum = 'vacuum (truncate false, skip_locked)';

/** With fewer transaction IDs left than this, PostgreSQL itself warns. */
const fewLeft = 40_000_000;
/** The rate at which IDs are used counts only when it was measured over at least this many seconds. */
const measurableSeconds = 10;

/** Reports transaction IDs and multixacts that are running out because VACUUM does not complete. */
export function wraparoundFindings({node, clients}: NodeClients): readonly RuleFinding[] {
  return (clients.counters ?? []).map(counter => {
    const {kind, database, age, left, lately, vacuumFailure} = counter;
    const what = kind === 'transaction' ? 'transaction IDs' : 'multixacts';
    const seconds =
      lately.used > 0 && lately.seconds >= measurableSeconds ? (left / lately.used) * lately.seconds : undefined;
    // A session, prepared transaction or slot with less than half the age of the database is not the cause of that age.
    const holder = counter.holder !== undefined && counter.holder.age > age / 2 ? counter.holder : undefined;
    const out = kind === 'transaction' ? 'PostgreSQL refuses every write' : 'statements that share a row lock fail';
    return {
      code: 'wraparound',
      node: node.name,
      ...(left <= 0
        ? obstructs('writes', kind === 'transaction' ? 'closed' : 'partial')
        : {severity: left < fewLeft ? 'critical' : 'warning'}),
      title:
        left <= 0
          ? `the ${what} have run out (wraparound in the database ${database}): ${out}`
          : `the ${what} ${seconds === undefined ? 'are running out' : `run out ${formatTimeLeft(seconds)}`}: the database ${database} is not vacuumed`,
      evidence: [
        `${node.name} itself: the database has the age ${millions(age)}, and ${millions(Math.max(0, left))} are left`,
        ...(left > 0 ? [`${lately.used} were used in the last ${duration(lately.seconds)}`] : []),
        ...(holder === undefined ? [] : [`${formatHolder(holder)} keeps VACUUM from freezing rows`]),
        ...(vacuumFailure === undefined ? [] : [`log of ${node.name}: VACUUM fails: ${vacuumFailure.error}`]),
      ],
      remedy: advice`${holder === undefined ? repair(node, counter) : release(node, holder)}${asConditional(sqlOn(node, vacuum, database))}. A switchover or a restart does not help`,
    };
  });
}

/** Formats the time that is left: `in about 12 d`. */
export function formatTimeLeft(seconds: number): string {
  return seconds > 365 * 86_400 ? 'in more than a year' : `in about ${duration(seconds)}`;
}

function millions(count: number): string {
  return count < 1e6 ? String(count) : `${Math.round(count / 1e6)} million`;
}

type Holder = NonNullable<WraparoundCounter['holder']>;

function formatHolder({kind, name, session}: Holder): string {
  if (session !== undefined)
    return `${formatBlamedSession(session)}, which is ${session.state} and whose transaction began ${duration(session.transactionSeconds)} ago,`;
  return kind === 'session'
    ? `session ${name}`
    : `the ${kind === 'slot' ? 'replication slot' : 'prepared transaction'} ${name}`;
}

const thenVacuum = 'Then vacuum the database, ';

function release(node: NodeEvidence, {kind, name, database, session}: Holder): Fix {
  if (kind === 'session')
    return advice`${session === undefined ? `End session ${name}` : fixToEndSession(node.name, session)}. ${thenVacuum}`;
  if (kind === 'prepared')
    return advice`If its owner has given it up, roll it back, ${asConditional(rollBackPrepared(node, name, database))}. ${thenVacuum}`;
  if (name.startsWith('pgautofailover_standby_'))
    return `End the oldest transaction on the standby of this slot, or bring that standby back. ${thenVacuum}`;
  return advice`If nothing needs the slot, drop it, ${asConditional(dropSlot(node, name))}. ${thenVacuum}`;
}

function repair(node: NodeEvidence, {vacuumFailure}: WraparoundCounter): Fix {
  if (vacuumFailure === undefined) return 'Vacuum the database, and repair what its errors name, ';
  const file = /^could not open file "((?:base|pg_tblspc|global)\/[\w/.]+)".*: Permission denied$/.exec(
    vacuumFailure.error,
  )?.[1];
  if (file === undefined)
    return `Repair ${vacuumFailure.table === undefined ? 'what this error names' : `the table ${vacuumFailure.table}`}. ${thenVacuum}`;
  const open = fixCommand(node.host?.name, `${execCommand(node)} sh -c 'chmod u+rw "$PGDATA"/${file}'`);
  return advice`Let PostgreSQL open the file again, ${asConditional(open)}. ${thenVacuum}`;
}
