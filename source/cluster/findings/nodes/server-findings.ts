import {duration} from '../../../text/duration.ts';
import {typedWord} from '../../../text/quoting.ts';
import type {Evidence, NodeEvidence} from '../../analysis/evidence.ts';
import type {ClientsReading} from '../../application/clients-reading.ts';
import {nodeClientsOf} from '../../application/node-clients.ts';
import type {RuleFinding} from '../../assessment.ts';
import {containerWord} from '../../fixes/exec-command.ts';
import type {Fix} from '../../fixes/fix.ts';
import {advice, asConditional, inspectionCommand} from '../../fixes/fix.ts';
import {rollBackPrepared} from '../../fixes/sql-fixes.ts';
import type {ServerActivity} from '../../readings/postgres/server-readings.ts';
import {canTakeWrites} from '../../replication-state.ts';
import {fixToEndSession, formatBlamedSession, formatSessionState} from '../../sessions/blamed-session.ts';
import {readAge} from '../../verdict/node-facts.ts';

/** A transaction that has been open for this many seconds was probably forgotten. */
const forgottenSeconds = 3600;
/** An archive failure that is older than this many seconds counts as resolved, because PostgreSQL retries every minute. */
const retriedSeconds = 180;
/** An archive failure within this many seconds of a success is not reported, because the next attempt usually succeeds. */
const passingSeconds = 60;

/** Reports problems of a working PostgreSQL that get worse over time: WAL that is not archived, and forgotten transactions. */
export function serverFindings(evidence: Evidence): readonly RuleFinding[] {
  return evidence.nodes.flatMap(node => {
    const {postgres} = node;
    if (postgres?.activity === undefined) return [];
    const {activity, inRecovery} = postgres;
    const {clients} = nodeClientsOf(evidence, node);
    if (inRecovery) return longTransaction(node, activity, clients);
    const failing = archiving(node, activity);
    return [
      ...(failing.length > 0 ? failing : stalledArchive(node, clients)),
      ...longTransaction(node, activity, clients),
      ...forgottenPrepared(node, clients),
    ];
  });
}

function longTransaction(
  node: NodeEvidence,
  {oldestTransactionSeconds: age}: ServerActivity,
  {oldest}: ClientsReading,
): readonly RuleFinding[] {
  if (age === undefined || age < forgottenSeconds) return [];
  return [
    {
      code: 'long-transaction',
      severity: 'info',
      node: node.name,
      title: `a transaction has been open on ${node.name} for ${duration(age)}`,
      evidence: [
        `${itself(node)}: ${oldest === undefined ? 'pg_stat_activity shows it' : `${formatBlamedSession(oldest)}; ${formatSessionState(oldest)}`}`,
        'PostgreSQL keeps all deleted rows until it ends',
      ],
      remedy:
        oldest === undefined
          ? 'Find out whose it is, and end it if it was forgotten: :sessions shows it'
          : fixToEndSession(node.name, oldest),
    },
  ];
}

function archiving(node: NodeEvidence, {archiveFailure: failure}: ServerActivity): readonly RuleFinding[] {
  if (failure === undefined || failure.agoSeconds > retriedSeconds) return [];
  const {wal, agoSeconds, sinceSuccessSeconds} = failure;
  if (sinceSuccessSeconds !== undefined && sinceSuccessSeconds < passingSeconds) return [];
  return [
    {
      code: 'archiving-fails',
      severity: 'warning',
      node: node.name,
      title: `WAL is not archived on ${node.name}: archive_command fails`,
      evidence: [
        `${itself(node)}: ${wal} failed ${duration(agoSeconds)} ago`,
        sinceSuccessSeconds === undefined
          ? 'no WAL was ever archived'
          : `the last success was ${duration(sinceSuccessSeconds)} ago`,
        'PostgreSQL keeps all WAL until it is archived, so the disk fills',
      ],
      // The fix does not name `docker logs`, because that does not show PostgreSQL's own log.
      remedy: `Repair the archive. The log of PostgreSQL says why it fails: press l on its row, or type \`pgaf logs ${typedWord(node.name)}\`. Do not delete files in pg_wal`,
    },
  ];
}

function forgottenPrepared(node: NodeEvidence, {prepared}: ClientsReading): readonly RuleFinding[] {
  if (prepared === undefined || prepared.seconds < forgottenSeconds) return [];
  const {name, database, seconds} = prepared;
  return [
    {
      code: 'long-transaction',
      severity: 'info',
      node: node.name,
      title: `a prepared transaction has been open on ${node.name} for ${duration(seconds)}`,
      evidence: [
        `${itself(node)}: pg_prepared_xacts shows ${name}`,
        'it keeps its locks and all deleted rows, also after a restart',
      ],
      remedy: advice`If its owner has given it up, roll it back, ${asConditional(rollBackPrepared(node, name, database))}`,
    },
  ];
}

function stalledArchive(node: NodeEvidence, {unarchived}: ClientsReading): readonly RuleFinding[] {
  // A new primary first archives the files that it has kept as a standby.
  if (unarchived === undefined || Math.min(unarchived.oldestSeconds, secondsAsPrimary(node)) < passingSeconds)
    return [];
  return [
    {
      code: 'archiving-fails',
      severity: 'warning',
      node: node.name,
      title: `WAL is not archived on ${node.name}: the oldest file has waited for ${duration(unarchived.oldestSeconds)}`,
      evidence: [
        `${itself(node)}: ${unarchived.files} files in pg_wal/archive_status are ready, and no attempt has failed lately`,
        'PostgreSQL keeps all WAL until it is archived, so the disk fills',
      ],
      remedy: advice`${archiverFix(node, unarchived.archiver)}. Do not delete files in pg_wal`,
    },
  ];
}

/** A node whose last known report is that of a standby was promoted after that report. */
function secondsAsPrimary({row, reportAge, stateAge}: NodeEvidence): number {
  return (row === undefined || canTakeWrites(row.reportedState) ? stateAge : reportAge) ?? Infinity;
}

function archiverFix(node: NodeEvidence, archiver: 'waits' | 'unset' | undefined): Fix {
  if (archiver === 'unset')
    return 'archive_mode is on, and archive_command is empty. Set it, or switch archive_mode off';
  const processes = inspectionCommand(node.host?.name, `docker top ${containerWord(node)}`);
  return archiver === 'waits'
    ? advice`PostgreSQL waits for archive_command. See which program that is, ${processes}`
    : advice`See what the archiver does, ${processes}`;
}

function itself({name, postgresAge}: NodeEvidence): string {
  return `${name} itself${readAge(postgresAge ?? 0)}`;
}
