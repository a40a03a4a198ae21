import type {Evidence} from '../analysis/evidence.ts';
import {isElectionPriority, ownPriority} from '../analysis/failover/candidate-priority.ts';
import {isReadyStandby} from '../analysis/failover/fault-tolerance.ts';
import {areSameStandbys} from '../analysis/replication/standby-names.ts';
import type {GroupSituation} from '../analysis/situation.ts';
import type {RuleFinding} from '../assessment.ts';
import {readLogFix} from '../fixes/exec-command.ts';
import {advice, fixAction} from '../fixes/fix.ts';

/** Reports settings that do not suit the registered nodes, and settings that an interrupted change has left behind. */
export function settingsFindings(evidence: Evidence, situation: GroupSituation): readonly RuleFinding[] {
  const {group, change} = situation;
  if (!group.monitorCurrent || group.primary === undefined || (change !== undefined && !change.overdue)) return [];
  return [
    ...tooMany(situation),
    ...leftAtZero(situation),
    ...notApplied(evidence, situation),
    ...stalePriorities(situation),
    ...noCandidate(situation),
  ];
}

/** R49: number_sync_standbys cannot be met by the standbys that are registered. */
function tooMany({group}: GroupSituation): readonly RuleFinding[] {
  const registered = quorumStandbys(group.nodes.filter(node => node !== group.primary)).length;
  const wanted = group.numberSyncStandbys;
  if (wanted === 0 || wanted < registered) return [];
  return [
    {
      code: 'R49',
      severity: 'warning',
      node: null,
      title: `number_sync_standbys is ${wanted}, and only ${registered} quorum standby${registered === 1 ? ' is' : 's are'} registered`,
      evidence: ['a failover needs one standby more than that'],
      remedy: advice`Lower it to fit the number of standbys: ${fixAction('set-sync-standbys', undefined, {value: Math.max(0, registered - 1)})}`,
    },
  ];
}

function leftAtZero({group}: GroupSituation): readonly RuleFinding[] {
  const sound = quorumStandbys(group.nodes.filter(node => node !== group.primary && isReadyStandby(node)));
  if (group.numberSyncStandbys > 0 || sound.length < 2) return [];
  return [
    {
      code: 'R49',
      severity: 'info',
      node: null,
      title: `number_sync_standbys is 0, although ${sound.length} standbys are healthy`,
      evidence: [
        'without a connected standby, commits are acknowledged by the primary alone and can be lost in a failover',
      ],
      remedy: advice`Let one standby acknowledge each commit: ${fixAction('set-sync-standbys', undefined, {value: 1})}`,
    },
  ];
}

/** R49: the primary does not have the synchronous_standby_names that the monitor computed. */
function notApplied(evidence: Evidence, {group}: GroupSituation): readonly RuleFinding[] {
  const own = group.primary?.postgres?.synchronousStandbyNames;
  const computed = evidence.monitor?.reading.synchronousStandbyNames;
  // pgaf reads the monitor's synchronous_standby_names only for group 0.
  if (group.number !== 0 || own === undefined || computed === undefined) return [];
  if (areSameStandbys(own, computed) || (group.primary?.stateAge ?? 0) <= 10) return [];
  return [
    {
      code: 'R49',
      severity: 'warning',
      node: group.primary?.name ?? null,
      title: `${group.primary?.name ?? 'the primary'} has not applied synchronous_standby_names`,
      evidence: [`${group.primary?.name ?? 'primary'} itself: '${own}'`, `monitor: '${computed}'`],
      remedy: group.primary === undefined ? 'Its log says why' : advice`Its log says why: ${readLogFix(group.primary)}`,
    },
  ];
}

/** Reports the candidate priorities that an interrupted switchover has left behind (R50). */
function stalePriorities({group}: GroupSituation): readonly RuleFinding[] {
  return group.nodes
    .filter(node => isElectionPriority(node.row?.candidatePriority) && (group.primary?.stateAge ?? 0) > 10)
    .map(node => ({
      code: 'R50',
      severity: 'warning',
      node: node.name,
      title: `${node.name} has candidate priority ${node.row?.candidatePriority ?? '?'}, left over from a switchover`,
      evidence: ['values outside 0 to 100 are set during a switchover only'],
      remedy: advice`Set it to what it was before: ${fixAction('set-priority', node.name, {value: ownPriority(node.row?.candidatePriority ?? 0)})}`,
    }));
}

function noCandidate({group, silence}: GroupSituation): readonly RuleFinding[] {
  // If the primary is already silent, the finding R27 reports the priorities as the reason why there is no failover.
  if (silence !== undefined) return [];
  const standbys = group.nodes.filter(node => node !== group.primary && node.row?.assignedState !== 'dropped');
  if (standbys.length === 0 || standbys.some(node => (node.row?.candidatePriority ?? 0) > 0)) return [];
  return [
    {
      code: 'no-candidate',
      severity: 'warning',
      node: null,
      title: 'every standby has candidate priority 0: there will be no failover',
      evidence: standbys.map(node => `${node.name}: candidate priority ${node.row?.candidatePriority ?? '?'}`),
      remedy: advice`Allow one to be promoted: ${fixAction('set-priority', standbys[0]?.name ?? 'NODE', {value: 50})}`,
    },
  ];
}

function quorumStandbys<N extends {row: {replicationQuorum: boolean; assignedState: string} | undefined}>(
  nodes: readonly N[],
): readonly N[] {
  return nodes.filter(node => node.row?.replicationQuorum === true && node.row.assignedState !== 'dropped');
}
