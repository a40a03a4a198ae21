import type {Evidence} from '../../analysis/evidence.ts';
import {furthest, isBlockedByPriority} from '../../analysis/failover/blocked-failover.ts';
import {lastingLagBarrier, onlyKeeperIsSilent} from '../../analysis/failover/countdown.ts';
import {
  candidateSetup,
  type ElectionObstacle,
  electionObstacle,
  fetchesFromItself,
  inMaintenance,
  isLeftBehind,
  rightfulWinners,
  rowsOf,
} from '../../analysis/failover/election.ts';
import {type GroupNode, isReporting} from '../../analysis/group.ts';
import {staleReportSeconds} from '../../analysis/replication/writable.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import type {RuleFinding} from '../../assessment.ts';
import {dropIfLost} from '../../fixes/drop-fix.ts';
import {containerWord} from '../../fixes/exec-command.ts';
import {
  advice,
  asConditional,
  asSentence,
  type Fix,
  type FixStep,
  fixAction,
  fixCommand,
  joinFixes,
} from '../../fixes/fix.ts';
import {fixToRestoreAll, fixToRestoreNode} from '../../fixes/restore-node.ts';
import {withoutLostMachines} from '../../fixes/start-fix.ts';
import {canTakeWrites} from '../../replication-state.ts';
import {problemOf} from '../../sample.ts';
import {nextStandbyLoss} from '../../verdict/fatal-loss.ts';
import {nodeFacts} from '../../verdict/node-facts.ts';
import {noPrimary} from '../../writes/writes-text.ts';
import {hasLostItsWal} from '../replication/slot-findings.ts';
import {refusedPromotion} from './guard-refusal-finding.ts';
import {tooFarBehind} from './lag-barrier-finding.ts';

/** Reports elections that cannot complete, and those that could not complete if the primary were lost now. */
export function electionFindings(evidence: Evidence, situation: GroupSituation): readonly RuleFinding[] {
  const {refusal} = situation.group;
  if (refusal !== undefined) return [refusedPromotion(evidence, situation, refusal)];
  const barrier = lastingLagBarrier(situation.group);
  if (barrier !== undefined) return [tooFarBehind(evidence, situation, barrier)];
  if (situation.election !== undefined) return stuckElection(evidence, situation);
  return [...noFailover(evidence, situation), ...nextFailover(evidence, situation)];
}

function stuckElection(evidence: Evidence, situation: GroupSituation): readonly RuleFinding[] {
  const {election, group, change} = situation;
  if (election?.stuck === undefined) return [];
  const {candidate} = election;
  if (election.stuck === 'R09' && candidate?.row !== undefined) {
    const rightful = rightfulWinners(candidate.row, rowsOf(group))[0]?.name;
    if (fetchesFromItself(candidate.row, rowsOf(group)))
      return isLeftBehind(candidateSetup(candidate.host?.nodeSetup, candidate.row, evidence.now), rowsOf(group))
        ? [wrongWinner(evidence, candidate, rightful)]
        : [waitsForItself(evidence, candidate)];
    if (hasLostItsWal(evidence, candidate)) return [cannotFetch(evidence, candidate, rightful)];
  }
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
          title: `${noPrimary}the election waits for ${names}, which ${election.missing.length === 1 ? 'does' : 'do'} not report`,
          evidence: [...words, ...election.missing.flatMap(node => nodeFacts(evidence, node))],
          remedy: advice`${asSentence(fixToRestoreAll(evidence, election.missing))}. The election completes once ${election.missing.length === 1 ? 'it reports' : 'they report'}. ${withoutMissing(evidence, election.missing)}`,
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
              ? `${noPrimary}the election has ${election.candidates} of the ${election.required} candidates that it needs`
              : `${noPrimary}${names} ${absent.length === 1 ? 'is' : 'are'} in maintenance`,
          evidence: [
            ...words,
            `the election needs ${election.required} candidates and has ${election.candidates} (number_sync_standbys is ${group.numberSyncStandbys})`,
            ...absent.flatMap(node => nodeFacts(evidence, node)),
          ],
          remedy:
            absent.length > 0
              ? endMaintenance(absent)
              : fixToRestoreAll(
                  evidence,
                  group.nodes.filter(node => node.row?.replicationQuorum === true && !isReporting(node)),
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
            ? `${noPrimary}every node has candidate priority 0`
            : `${noPrimary}all nodes have reported and none is chosen`,
          evidence: [...words, ...group.nodes.flatMap(node => nodeFacts(evidence, node).slice(0, 1))],
          remedy: election.nobodyMayWin
            ? advice`Allow one to be promoted: ${fixAction('set-priority', furthest(group.nodes)?.name ?? 'NODE', {value: 50})}`
            : "Read the monitor's message above: it names the candidate that is unhealthy. Repair that node",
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

/** The last resort if the nodes for which an election waits do not come back. */
function withoutMissing({snapshot}: Evidence, missing: readonly GroupNode[]): Fix {
  const lost = missing.flatMap(node => {
    const drop = forceDrop(node);
    return drop === undefined ? [] : {name: node.name, drop: [drop]};
  });
  if (lost.length === 0) return `If ${missing.length === 1 ? 'it' : 'one'} cannot be started: :explain R05`;
  const names = lost.map(({name}) => name).join(', ');
  const drops = lost.map(({drop}) => drop);
  return advice`Only if ${names} ${lost.length === 1 ? 'is' : 'are'} lost for good: ${withoutLostMachines(snapshot) ?? joinFixes(drops, ', ')}, which loses the commits that only ${names} had`;
}

function isAway(candidate: GroupNode | undefined): candidate is GroupNode {
  return candidate !== undefined && (candidate.gone !== null || problemOf(candidate.host?.link) !== undefined);
}

/** The fix for a lost candidate. Once other nodes wait for its promotion, no new election is possible, so dropping it is not offered. */
function returnOf(candidate: GroupNode, nodes: readonly GroupNode[]): Fix {
  const {name, row} = candidate;
  const isFinal =
    (row !== undefined && canTakeWrites(row.assignedState)) ||
    nodes.some(node => node.row?.reportedState === 'join_secondary' || node.row?.assignedState === 'join_secondary');
  const back = advice`${asSentence(fixToRestoreNode(candidate))}. Its promotion then continues`;
  const drop = forceDrop(candidate);
  return isFinal || drop === undefined
    ? back
    : advice`${back}. Only if ${name} is lost for good: ${drop}, which loses the commits that only ${name} had`;
}

/** Advises `docker restart` on the host. pgaf's own restart action would wait for the election to end, and this election is stuck. */
function restartCandidate(candidate: GroupNode | undefined): Fix {
  if (candidate === undefined) return 'Restart it';
  return advice`Restart it, ${fixCommand(candidate.host?.name, `docker restart ${containerWord(candidate)}`)}`;
}

/** Reports a winner whose fast_forward never ends. */
function stuckWinner(evidence: Evidence, winner: GroupNode, fault: string, reason: string, fix: Fix): RuleFinding {
  return {
    code: 'R09',
    severity: 'critical',
    node: winner.name,
    title: `${noPrimary}${winner.name} has won the election, but ${fault}`,
    evidence: [reason, ...nodeFacts(evidence, winner)],
    remedy: fix,
  };
}

/** Reports a winner that waits for WAL that only it has. */
function waitsForItself(evidence: Evidence, candidate: GroupNode): RuleFinding {
  const reason = `no node has more WAL than ${candidate.name}, so the fast_forward that the monitor has assigned never ends`;
  const fix = advice`Promote it; pgaf first checks that no commit is lost: ${fixAction('finish-election', candidate.name)}`;
  return stuckWinner(evidence, candidate, 'waits for WAL from itself', reason, fix);
}

/** Reports a winner whose WAL is the longest, but of a timeline that the cluster has left. */
function wrongWinner(evidence: Evidence, candidate: GroupNode, rightful: string | undefined): RuleFinding {
  const fault = 'lacks the commits since the last failover';
  const reason = `${candidate.name} has the highest LSN, but on an old timeline, so its fast_forward never ends`;
  return stuckWinner(evidence, candidate, fault, reason, passOver(candidate, rightful));
}

/** Reports a winner that is so far behind that no node has the WAL for it. The monitor chooses by priority first. */
function cannotFetch(evidence: Evidence, candidate: GroupNode, rightful: string | undefined): RuleFinding {
  const reason = `the replication slot for ${candidate.name} has lost its WAL`;
  return stuckWinner(evidence, candidate, 'needs WAL that was removed', reason, passOver(candidate, rightful));
}

/** The fix for a winner that must not be promoted. */
function passOver(winner: GroupNode, rightful: string | undefined): Fix {
  if (rightful !== undefined)
    return advice`Promote ${rightful}, which has the newest commits: ${fixAction('finish-election', rightful)}`;
  const drop = forceDrop(winner);
  return drop === undefined
    ? 'Do not promote it. No candidate is known to have all commits, so start every node that is down. If none is: :explain R09'
    : advice`Do not promote it. Let the election choose another node: ${drop}`;
}

/** Reports a silent primary that the monitor cannot replace (R27). */
function noFailover(evidence: Evidence, {group, silence}: GroupSituation): readonly RuleFinding[] {
  // A primary to which the monitor still connects is not silent. Only its pg_autoctl is.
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
          ? advice`${asSentence(fixToRestoreNode(node))}. Until then nobody takes over`
          : advice`${asSentence(clearing(evidence, obstacle))}. The monitor then fails over automatically`,
    },
  ];
}

/** The fix when every standby has candidate priority 0. That is usually intended, so bringing the primary back comes first. */
function letTakeOver({nodes}: GroupSituation['group'], primary: GroupNode, silentSeconds: number): Fix {
  const back = asSentence(fixToRestoreNode(primary));
  const next = furthest(nodes.filter(node => node !== primary));
  // The action that sets a priority treats the primary as lost only once its last report is no longer fresh.
  if (next === undefined || silentSeconds < staleReportSeconds) return advice`${back}. Until then nobody takes over`;
  const loss = next.row?.replicationQuorum === false ? ', which loses the newest commits' : '';
  return advice`${back}. Or let ${next.name} take over${loss}: ${fixAction('set-priority', next.name, {value: 50})}`;
}

/** The fix that removes an obstacle to an election: end the maintenance, or bring the nodes back. */
function clearing(evidence: Evidence, {kind, nodes}: ElectionObstacle): Fix {
  return kind === 'maintenance' ? endMaintenance(nodes) : fixToRestoreAll(evidence, nodes);
}

function endMaintenance(nodes: readonly GroupNode[]): Fix {
  return joinFixes(
    nodes.map(node => [fixAction('maintenance-off', node.name)]),
    '; ',
  );
}

function forceDrop(node: GroupNode): FixStep | undefined {
  return dropIfLost(node, {isForced: true});
}

/** Warns in advance of a standby that is silent or in maintenance. If the primary were lost now, no failover could complete. */
function nextFailover(evidence: Evidence, situation: GroupSituation): readonly RuleFinding[] {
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
        ? advice`When the work is done: ${asConditional(endMaintenance([node]))}. Do not start a switchover before that`
        : advice`${asSentence(fixToRestoreAll(evidence, [node]))}. Do not start a switchover before that`,
  }));
}
