import {duration} from '../../../text/duration.ts';
import {singleQuoteWord} from '../../../text/quoting.ts';
import {size} from '../../../text/size.ts';
import type {Evidence, NodeEvidence} from '../../analysis/evidence.ts';
import {replicationLag} from '../../analysis/replication/lag.ts';
import {overlookedBytes} from '../../analysis/replication/unreplayed-wal.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import {nodeClientsOf} from '../../application/node-clients.ts';
import type {RuleFinding} from '../../assessment.ts';
import {execCommand} from '../../fixes/exec-command.ts';
import {advice, inspectionCommand} from '../../fixes/fix.ts';
import {firstRevisionWithProof, type KeptCommits, keptDays, listedCommits} from '../../readings/notes/kept-commits.ts';
import {latest} from '../../sample.ts';
import {fixToEndSession, formatBlamedSession, formatSessionState} from '../../sessions/blamed-session.ts';

/** A burst of writes that is replayed within this time gets no finding. */
const briefSeconds = 3;
/** For this long, kept commits that a client may have seen succeed are a warning. */
const warnedSeconds = 3600;

/** Reports standbys whose newest commits an election would overlook, and the commits that a failover has left behind. */
export function commitLossFindings(evidence: Evidence, {group}: GroupSituation): readonly RuleFinding[] {
  const standbys = group.nodes.filter(node => node !== group.primary);
  const database = evidence.monitor?.reading.formation.databaseName ?? 'postgres';
  return [
    ...standbys.flatMap(node => {
      const bytes = overlookedBytes(node, standbys.length);
      const seconds = replicationLag(node, group.primary).seconds ?? 0;
      const age = node.postgres?.replayAgeSeconds ?? 0;
      const isLasting = group.primary !== undefined && Math.max(seconds, age) >= briefSeconds;
      return bytes > 0 && isLasting ? [unreplayedWal(evidence, node, bytes)] : [];
    }),
    ...group.nodes.flatMap(node =>
      (latest(node.host?.nodeDisk)?.value.keptCommits ?? []).map(kept => keptCommits(node, kept, database)),
    ),
  ];
}

function unreplayedWal(evidence: Evidence, node: NodeEvidence, bytes: number): RuleFinding {
  const query = nodeClientsOf(evidence, node).clients.replayBlocker;
  const help =
    query === undefined
      ? `Look for long queries on ${node.name}, and at the disk of ${node.host?.name ?? node.name}`
      : fixToEndSession(node.name, query);
  return {
    code: 'unreplayed-wal',
    severity: 'warning',
    node: node.name,
    title: `a failover now can lose acknowledged commits: ${node.name} has ${size(bytes)} to replay`,
    evidence: [
      `${node.name} itself: it has received that WAL, but an election counts only what is replayed`,
      ...(query === undefined
        ? []
        : [`the replay waits for ${formatBlamedSession(query)}; ${formatSessionState(query)}`]),
    ],
    remedy: advice`${help}. Do not start a switchover until it has caught up`,
  };
}

function keptCommits(node: NodeEvidence, kept: KeptCommits, database: string): RuleFinding {
  const {folder, commits, ageSeconds, hasData, waitedForStandby, hasProof = false} = kept;
  const path = singleQuoteWord(folder);
  const count =
    commits === 0
      ? 'WAL'
      : commits === 1
        ? '1 commit'
        : `${commits}${commits < listedCommits ? '' : ' or more'} commits`;
  const host = node.host?.name;
  const read = hasData
    ? advice`Read the rows ${inspectionCommand(host, `${execCommand(node, ['-it'])} sh ${path}/read.sh psql -d ${singleQuoteWord(database)}`)}`
    : advice`Only its WAL is kept. List the commits ${inspectionCommand(host, `${execCommand(node)} cat ${path}/commits`)}`;
  // No key of the console deletes the last copy of a commit.
  const left = duration(Math.max(0, keptDays * 86_400 - ageSeconds));
  const revision = latest(node.host?.nodeDisk)?.value.gateRevision ?? firstRevisionWithProof;
  const isAtRisk = waitedForStandby && !hasProof && revision < firstRevisionWithProof;
  const end = hasProof
    ? `It is deleted in ${left}`
    : isAtRisk
      ? `The outdated start script deletes it in ${left}, unless you delete the file ${folder}/waited`
      : 'When you have saved them, delete that directory';
  return {
    code: 'kept-commits',
    severity: hasProof || ageSeconds > warnedSeconds ? 'info' : 'warning',
    node: node.name,
    cause: folder,
    title: `${node.name} keeps old data with ${count} that the primary lacks`,
    evidence: [
      hasProof
        ? 'the monitor has confirmed that no standby acknowledged them, so a client saw them succeed only with synchronous_commit off or local'
        : 'clients may have seen them succeed, and this may be their last copy',
    ],
    remedy: advice`${read}. ${end}`,
  };
}
