import {furthest, isBlockedByPriority} from '../analysis/blocked-failover.ts';
import {onlyKeeperIsSilent} from '../analysis/countdown.ts';
import {electionObstacle, fetchesFromItself, inMaintenance, type Obstacle, rowsOf} from '../analysis/election.ts';
import type {Evidence} from '../analysis/evidence.ts';
import {type GroupNode, reports} from '../analysis/group.ts';
import type {GroupSituation} from '../analysis/situation.ts';
import {staleReportSeconds} from '../analysis/writable.ts';
import type {Found} from '../assessment.ts';
import {bringAllBack, bringBack} from '../remedies/bring-back.ts';
import {containerWord} from '../remedies/exec-command.ts';
import {actionMove, advice, asSentence, inCase, joinRemedies, onHost, type Remedy} from '../remedies/remedy.ts';
import {canTakeWrites} from '../replication-state.ts';
import {problemOf} from '../sample.ts';
import {nextStandbyLoss} from '../verdict/fatal-loss.ts';
import {nodeFacts} from '../verdict/node-facts.ts';

/** Reports elections that cannot complete, and those that could not complete if the primary were lost now. */
export function electionFindings(evidence: Evidence, situation: GroupSituation): readonly Found[] {
  if (situation.election !== undefined) return stuckElection(evidence, situation);
  return [...noFailover(evidence, situation), ...nextFailover(evidence, situation)];
}

function stuckElection(evidence: Evidence, situation: GroupSituation): readonly Found[] {
  const {election, group, change} = situation;
  if (election?.stuck === undefined) return [];
  const {candidate} = election;
  if (election.stuck === 'R09' && candidate?.row !== undefined && fetchesFromItself(candidate.row, rowsOf(group)))
    return [waitsForItself(evidence, candidate)];
  const words = election.message === undefined ? [] : [`monitor: ${election.message}`];
  const critical = {severity: 'critical' as const};
  switch (election.stuck) {
    case 'R05': {
      const names = election.missing.map(node => node.name).join(', ');
      const [first] = election.missing;
      return [
        {
          ...critical,
          code: change?.kind === 'switchover' ? 'R07' : 'R05',
          node: first?.name ?? null,
          title: `no primary: the election waits for ${names}, which ${election.missing.length === 1 ? 'does' : 'do'} not report`,
          evidence: [...words, ...election.missing.flatMap(node => nodeFacts(evidence, node))],
          remedy: advice`${asSentence(bringAllBack(evidence, election.missing))}. The election completes once ${election.missing.length === 1 ? 'it reports' : 'they report'}. Only if ${names} ${election.missing.length === 1 ? 'is' : 'are'} lost for good: ${joinRemedies(election.missing.map(forceDrop), ', ')}, which loses the commits that only ${names} had`,
        },
      ];
    }
    case 'R06': {
      const absent = group.nodes.filter(inMaintenance);
      const names = absent.map(node => node.name).join(', ');
      return [
        {
          ...critical,
          code: 'R06',
          node: absent[0]?.name ?? null,
          title:
            names === ''
              ? `no primary: the election has ${election.candidates} of the ${election.required} candidates that it needs`
              : `no primary: ${names} ${absent.length === 1 ? 'is' : 'are'} in maintenance`,
          evidence: [
            ...words,
            `the election needs ${election.required} candidates and has ${election.candidates} (number_sync_standbys is ${group.numberSyncStandbys})`,
            ...absent.flatMap(node => nodeFacts(evidence, node)),
          ],
          remedy:
            absent.length > 0
              ? endMaintenance(absent)
              : bringAllBack(
                  evidence,
                  group.nodes.filter(node => node.row?.replicationQuorum === true && !reports(node)),
                ),
        },
      ];
    }
    case 'R08':
      return [
        {
          ...critical,
          code: 'R08',
          node: null,
          title: election.nobodyMayWin
            ? 'no primary: every node has candidate priority 0'
            : 'no primary: all nodes have reported and none is chosen',
          evidence: [...words, ...group.nodes.flatMap(node => nodeFacts(evidence, node).slice(0, 1))],
          remedy: election.nobodyMayWin
            ? advice`Allow one to be promoted: ${actionMove('set-priority', furthest(group.nodes)?.name ?? 'NODE', {value: 50})}`
            : "Read the monitor's message above: it names the candidate that is unhealthy, or too far behind. Repair that node",
        },
      ];
    case 'R09':
    case 'R10':
      return [
        {
          ...critical,
          code: election.stuck,
          node: election.candidate?.name ?? null,
          title: `${election.candidate?.name ?? 'the candidate'} ${isAway(election.candidate) ? 'was lost' : 'is stuck'} on its way to primary (${election.candidate?.row?.assignedState ?? '?'})`,
          evidence: [...words, ...(election.candidate === undefined ? [] : nodeFacts(evidence, election.candidate))],
          remedy:
            election.stuck === 'R09'
              ? `Bring back the standby with the newest data, or let ${election.candidate?.name ?? 'the candidate'} connect to it (pg_hba.conf)`
              : isAway(election.candidate)
                ? returnOf(election.candidate, group.nodes)
                : restartCandidate(election.candidate),
        },
      ];
  }
}

function isAway(candidate: GroupNode | undefined): candidate is GroupNode {
  return candidate !== undefined && (candidate.gone !== null || problemOf(candidate.host?.link) !== undefined);
}

/** The remedy for a lost candidate. Once other nodes wait for its promotion, no new election is possible, so dropping it is not offered. */
function returnOf(candidate: GroupNode, nodes: readonly GroupNode[]): Remedy {
  const {name, row} = candidate;
  const isFinal =
    (row !== undefined && canTakeWrites(row.assignedState)) ||
    nodes.some(node => node.row?.reportedState === 'join_secondary' || node.row?.assignedState === 'join_secondary');
  const back = advice`${asSentence(bringBack(candidate))}. Its promotion then continues`;
  return isFinal
    ? back
    : advice`${back}. Only if ${name} is lost for good: ${forceDrop(candidate)}, which loses the commits that only ${name} had`;
}

/** Advises `docker restart` on the host. pgaf's own restart action would wait for the election to end, and this election is stuck. */
function restartCandidate(candidate: GroupNode | undefined): Remedy {
  if (candidate === undefined) return 'Restart it';
  return advice`Restart it, ${onHost(candidate.host?.name, `docker restart ${containerWord(candidate)}`)}`;
}

/** Reports a winner that waits for WAL that only it has. */
function waitsForItself(evidence: Evidence, candidate: GroupNode): Found {
  const {name} = candidate;
  return {
    code: 'R09',
    severity: 'critical',
    node: name,
    title: `no primary: ${name} has won the election, but waits for WAL from itself`,
    evidence: [
      `no node has more WAL than ${name}, so the fast_forward that the monitor has assigned never ends`,
      ...nodeFacts(evidence, candidate),
    ],
    remedy: advice`Promote it, which loses no commit: ${actionMove('finish-election', name)}`,
  };
}

/** Reports a silent primary that the monitor cannot replace (R27). */
function noFailover(evidence: Evidence, {group, silence}: GroupSituation): readonly Found[] {
  // If only the keeper is silent and PostgreSQL runs, the finding R11 covers that.
  if (silence?.hindrance === undefined || onlyKeeperIsSilent(silence.node)) return [];
  const {node, hindrance, obstacle} = silence;
  // On a busy machine pg_autoctl reports late now and then.
  const answers = node.proof.writable === true && node.proof.source === 'node';
  if (answers && silence.seconds < staleReportSeconds) return [];
  return [
    {
      code: 'R27',
      severity: 'critical',
      node: node.name,
      title: `${node.name} is silent, and there will be no failover: ${hindrance}`,
      evidence: [...nodeFacts(evidence, node), ...(obstacle?.nodes ?? []).flatMap(each => nodeFacts(evidence, each))],
      remedy: isBlockedByPriority(group)
        ? letTakeOver(group, node, silence.seconds)
        : obstacle === undefined || obstacle.nodes.length === 0
          ? advice`${asSentence(bringBack(node))}. Until then nobody takes over`
          : advice`${asSentence(clearing(evidence, obstacle))}. The monitor then fails over automatically`,
    },
  ];
}

/** The remedy when every standby has candidate priority 0. That is usually intended, so bringing the primary back comes first. */
function letTakeOver({nodes}: GroupSituation['group'], primary: GroupNode, silentSeconds: number): Remedy {
  const back = asSentence(bringBack(primary));
  const next = furthest(nodes.filter(node => node !== primary));
  // The action that sets a priority treats the primary as lost only once its last report is no longer fresh.
  if (next === undefined || silentSeconds < staleReportSeconds) return advice`${back}. Until then nobody takes over`;
  const loss = next.row?.replicationQuorum === false ? ', which loses the newest commits' : '';
  return advice`${back}. Or let ${next.name} take over${loss}: ${actionMove('set-priority', next.name, {value: 50})}`;
}

/** The remedy that removes an obstacle to an election: end the maintenance, or bring the nodes back. */
function clearing(evidence: Evidence, {kind, nodes}: Obstacle): Remedy {
  return kind === 'maintenance' ? endMaintenance(nodes) : bringAllBack(evidence, nodes);
}

function endMaintenance(nodes: readonly GroupNode[]): Remedy {
  return joinRemedies(
    nodes.map(node => [actionMove('maintenance-off', node.name)]),
    '; ',
  );
}

function forceDrop({name}: GroupNode): Remedy {
  return inCase(actionMove('drop', name, {isForced: true}));
}

/** Warns in advance of a standby that is silent or in maintenance. If the primary were lost now, no failover could complete. */
function nextFailover(evidence: Evidence, situation: GroupSituation): readonly Found[] {
  const {group, silence, change, starting} = situation;
  if (starting || silence !== undefined || !group.monitorCurrent || group.primary === undefined) return [];
  if (change !== undefined && !change.overdue && change.kind !== 'join') return [];
  const obstacle = electionObstacle(group);
  if (obstacle === undefined) return [];
  return obstacle.nodes.map(node => ({
    code: 'next-failover-blocks',
    severity: 'warning',
    node: node.name,
    title: `no failover is possible while ${node.name} is ${obstacle.kind === 'maintenance' ? 'in maintenance' : 'silent'}`,
    evidence: [
      ...nodeFacts(evidence, node),
      'an election needs the report of every standby in the replication quorum',
      ...nextStandbyLoss(situation),
    ],
    // Somebody may be working on a node in maintenance, and nothing is urgent yet.
    remedy:
      obstacle.kind === 'maintenance'
        ? advice`When the work is done: ${inCase(endMaintenance([node]))}. Do not start a switchover before that`
        : advice`${asSentence(bringAllBack(evidence, [node]))}. Do not start a switchover before that`,
  }));
}
