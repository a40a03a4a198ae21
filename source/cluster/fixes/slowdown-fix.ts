import type {Evidence, NodeEvidence} from '../analysis/evidence.ts';
import {assessMachine} from '../analysis/hosts/machines.ts';
import type {GroupSituation} from '../analysis/situation.ts';
import {nodeClientsOf, sqlOn} from '../application/node-clients.ts';
import {commandBehind} from '../causes/changes.ts';
import {objectInspectionOf} from '../causes/named-object.ts';
import type {SlowCause} from '../causes/slow-cause.ts';
import {formatFactor} from '../load/load-text.ts';
import type {NodeLoad, Slowdown, StatementLoad, SuspectChange} from '../load/node-load.ts';
import {clientName} from '../load/statement-loads.ts';
import {tablesIn} from '../load/statement-text.ts';
import {formatClient, protectionReason} from '../sessions/session.ts';
import {containerWord} from './exec-command.ts';
import {advice, asConditional, type Fix, fixAction, fixCommand, inspectionCommand, stepsOfFix} from './fix.ts';
import {cancelReads, indexForeignKey} from './sql-fixes.ts';

/** A slowdown with all that is known about it. `changes` are those just before it. */
export type SlowdownEvidence = {
  evidence: Evidence;
  situation: GroupSituation;
  node: NodeEvidence;
  load: NodeLoad;
  slowdown: Slowdown;
  cause: SlowCause;
  changes: readonly SuspectChange[];
};

/** A session that has run this long is still there when somebody has read the finding. */
const lastingSeconds = 5;
/** The caches of a server that has just started are cold for about this long. */
const coldMs = 600_000;

/** What to do about the cause of a slowdown. A command is named only if it aims at the blamed session, and spares the application's other work. */
export function slowFix(slow: SlowdownEvidence): Fix {
  const {cause, node, evidence, slowdown} = slow;
  const host = node.host?.name;
  switch (cause.kind) {
    case 'holder':
      return stopping(slow, cause.statement, 'its transactions keep rows or tables locked');
    case 'client':
      return stopping(slow, cause.statement, 'it leaves transactions open between its statements');
    case 'statement':
      return withCancel(node, cause.statement, ofStatement(slow, cause.statement));
    case 'processor': {
      const own =
        cause.consumer === undefined ? 'See what else runs' : `Stop ${cause.consumer.who} if it is not needed. See`;
      const hasDiskSpace = (each: NodeEvidence) =>
        each.host !== undefined && (assessMachine(each.host, evidence)[0]?.cpuPercent ?? 100) < 60;
      const look = advice`${own}, ${inspectionCommand(host, 'top -bn1 | head -n 15')}`;
      return orSwitchover(slow, cause.consumer !== undefined && standbysOf(slow).every(hasDiskSpace), look);
    }
    case 'disk': {
      const {serverTime = 0, startedAt = 0} = node.postgres ?? {};
      if (!slowdown.isOfCommit && cause.consumer === undefined && serverTime - startedAt < coldMs)
        return 'Wait: PostgreSQL has just started, and reads its data into memory';
      const own =
        cause.consumer === undefined
          ? `Ask the provider about the disk of ${host}: it may have used up its credits`
          : `Stop ${cause.consumer.who} if it is not needed`;
      // Statements that read much would do so on a standby too.
      const staysBehind = slowdown.isOfCommit || cause.consumer !== undefined;
      return orSwitchover(slow, staysBehind && slowdown.flushLagSeconds * 1000 < slowdown.ms / 4, own);
    }
    case 'packet-loss': {
      const ask = `Ask the provider about the network of ${host}`;
      // A commit needs only the quickest standby. If it waits for all of several, the loss is at the primary.
      if (standbysOf(slow).length > 1 && slowdown.isLossy && slowdown.rootWait === 'standby')
        return orSwitchover(slow, true, ask);
      return mayMove(slow)
        ? advice`${ask}. If the other VMs lose no packets between them: ${asConditional(fixAction('switchover'))}`
        : ask;
    }
    case 'quota': {
      const limit = node.container?.cpuLimit ?? 1;
      const update = `docker update --cpus ${Math.max(Math.ceil(limit), slow.load.cores ?? 1)} ${containerWord(node)}`;
      return advice`If the VM can spare them, raise its limit of ${formatFactor(limit)} cores. Nothing restarts, ${asConditional(fixCommand(host, update))}. Write that into the Compose file too: cpus`;
    }
    case 'standby-disk':
      return 'Ask the provider about the disks of the standbys. Do not switch over to one of them';
    case 'standby-late':
      return 'Look at the network between the VMs, and at the load of the standbys. Do not cancel the commits';
    case 'unknown':
      return 'The cause is not known. :sessions shows what the sessions wait for';
  }
}

function standbysOf({situation, node}: SlowdownEvidence): readonly NodeEvidence[] {
  return situation.group.nodes.filter(({name}) => name !== node.name);
}

function mayMove({situation: {group, tolerates, change}, node}: SlowdownEvidence): boolean {
  return group.primary?.name === node.name && (tolerates ?? 0) > 0 && change === undefined;
}

/** A switchover helps only if the cause stays behind on the machine, and a standby can take over. */
function orSwitchover(slow: SlowdownEvidence, staysBehind: boolean, otherwise: Fix): Fix {
  return staysBehind && mayMove(slow)
    ? advice`Move the primary to another machine: ${fixAction('switchover')}. ${otherwise}`
    : otherwise;
}

/** Begins a fix with a cancel for all copies of a slow read, unless it stops their client already. That needs the query_id as its key. */
function withCancel(node: NodeEvidence, {key, writes, now, session}: StatementLoad, fix: Fix): Fix {
  const areMany = !writes && now.busy >= 1.5 && session?.isIdle === false && session.seconds >= lastingSeconds;
  const isStopped = stepsOfFix(fix).some(({kind, use}) => kind === 'action' && use === 'now');
  if (!areMany || isStopped || !/^-?\d+$/.test(key)) return fix;
  return advice`Cancel all copies of this statement, ${cancelReads(node, key)}. Without a statement_timeout, they can pile up again. ${fix}`;
}

function ofStatement(slow: SlowdownEvidence, statement: StatementLoad): Fix {
  const {node, changes, evidence} = slow;
  const {change, kind, database, session} = statement;
  if (kind === 'backup') return 'Wait until the backup has ended, or stop it and take it at a quieter time';
  if (kind === 'autovacuum') return 'Wait until the vacuum has ended: PostgreSQL starts a cancelled one again';
  if (slow.slowdown.flood !== undefined)
    return `Revert the last release of ${clientName(statement)}, or stop the job that sends this statement. It should handle many rows with one statement. An index or a switchover does not help`;
  const command = commandBehind(changes, statement.text);
  const look = objectInspectionOf(node.host);
  const tables = tablesIn(statement.text);
  const table = look?.kind === 'table' && tables.includes(look.name) ? look : undefined;
  if (table?.unindexed !== undefined && table.unindexed.scans > 0 && /^delete\b/i.test(statement.text)) {
    return advice`Each deleted row scans ${table.unindexed.table}. Index its foreign key, ${indexForeignKey(node, table.unindexed, database)}`;
  }
  if (change === undefined || change.kind === 'new')
    return stopping(slow, statement, 'this statement overloads the database');
  if (change.kind === 'more-calls') return stopping(slow, statement, 'it sends this statement much more often');
  if (command === 'DROP INDEX')
    return "Tell the application's developers that this statement needs the dropped index. CREATE INDEX CONCURRENTLY builds it while writes work";
  if (command !== undefined && command !== 'ANALYZE')
    return `Tell the application's developers that this statement is slow since the ${command}`;
  const tell = "the application's developers that this statement has become slow";
  if (change.kind !== 'more-work') return `Tell ${tell}`;
  // Nothing removes the dead rows that an old transaction may still see.
  const {oldest} = nodeClientsOf(evidence, node).clients;
  const isOld = oldest !== undefined && oldest.pid !== session?.pid && oldest.transactionSeconds > 60;
  const ending = isOld
    ? asConditional(
        advice`. If session ${oldest.pid} is forgotten, it keeps dead rows: ${fixAction('terminate', node.name, {value: oldest.pid})}`,
      )
    : '';
  // Autovacuum itself renews the statistics when a tenth of the rows has changed.
  if (table !== undefined && tables.length === 1 && table.changedRows < table.rows / 10)
    return advice`The statistics of ${table.name} are current. Tell ${tell}: it may need other values, an index or a statement_timeout${ending}`;
  return advice`Its plan may rest on old statistics. Renew them, ${sqlOn(node, 'analyze (skip_locked)', database)}. If that does not help, tell ${tell}${ending}`;
}

/** Ends the sessions of a client that runs none of the application's usual statements. Of the application itself, it stops one session, or its idle transactions. */
function stopping(
  {node, load, slowdown, evidence}: SlowdownEvidence,
  statement: StatementLoad,
  complaint: string,
): Fix {
  const {session, kind, now} = statement;
  const client = clientName(statement);
  const tell = `the developers of ${client} that ${complaint}`;
  const reason = protectionReason(kind);
  if (reason !== undefined) return `Wait, or stop that program: its session ${reason}, so pgaf does not end it`;
  const own = load.statements.filter(each => clientName(each) === client);
  const isStranger = statement.application !== '' && own.every(({usual}) => usual === undefined);
  // pgaf signals no commit that waits for a standby, and these sessions do little else.
  if (slowdown.rootWait === 'standby' && (statement.waits.standby ?? 0) > now.busy / 2)
    return `Stop or slow down ${isStranger ? '' : 'this work of '}${formatClient(statement)}: the standbys cannot get its WAL any faster. They need no repair`;
  if (session === undefined) return `Tell ${tell}`;
  const value = {value: session.pid};
  const isMany = own.reduce((sum, each) => sum + each.now.busy, 0) >= 1.5;
  if (isStranger && isMany && !session.isIdle && session.seconds >= lastingSeconds) {
    const readPort = evidence.snapshot.hosts.find(({router}) => router !== undefined)?.router?.readPort;
    const isMovable =
      own.every(({writes, blocking}) => !writes && blocking === 0) && node.postgres?.inRecovery === false;
    const move = `It only reads, so move it to ${readPort === undefined ? 'a standby' : `port ${readPort}, which leads to the standbys`}`;
    return advice`Cancel all statements of ${client}: ${fixAction('cancel-like', node.name, value)}. ${isMovable ? move : `Tell ${tell}`}`;
  }
  if (isStranger && statement.isOfNewClient && (now.busy >= 1.5 || session.seconds < lastingSeconds))
    return advice`End the sessions of ${client}, which rolls back their work: ${fixAction('terminate-like', node.name, value)}. Tell ${tell}`;
  if (session.isIdle && session.seconds >= 3 * lastingSeconds && now.busy >= 1.5)
    return advice`End its idle transactions, which rolls them back: ${fixAction('terminate-like', node.name, value)}. If they come back, set idle_in_transaction_session_timeout. Tell ${tell}`;
  if (session.seconds < lastingSeconds || now.busy >= 1.5) return `Tell ${tell}`;
  return session.isIdle || statement.blocking > 0
    ? advice`End session ${session.pid}, which rolls back its transaction: ${fixAction('terminate', node.name, value)}. Tell ${tell}`
    : advice`Cancel the statement of session ${session.pid}: ${fixAction('cancel', node.name, value)}. Tell ${tell}`;
}
