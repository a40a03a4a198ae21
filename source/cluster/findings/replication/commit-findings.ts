import {duration} from '../../../text/duration.ts';
import {fewNames} from '../../../text/words.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import {formatFailover} from '../../analysis/failover/countdown.ts';
import {inMaintenance} from '../../analysis/failover/election.ts';
import {isReadyStandby} from '../../analysis/failover/fault-tolerance.ts';
import type {GroupNode} from '../../analysis/group.ts';
import {monitorReachability} from '../../analysis/monitor/reachability.ts';
import {type BlockedCommits, formatWaiting, type GroupSituation} from '../../analysis/situation.ts';
import type {RuleFinding} from '../../assessment.ts';
import {whyNoStream} from '../../causes/no-stream.ts';
import {advice, asConditional, type Fix, fixAction, formatFix, joinFixes} from '../../fixes/fix.ts';
import {fixToRestoreNode, fixToRestoreOne} from '../../fixes/restore-node.ts';
import {startMonitor} from '../../fixes/start-fix.ts';
import {current} from '../../sample.ts';
import {nodeFacts} from '../../verdict/node-facts.ts';
import {hasLostItsWal} from './slot-findings.ts';

/** Seconds before pgaf advises commits without a standby. A cut link often recovers, and a keeper that has just died still looks alive. */
const lastingSeconds = 10;

/** Reports commits that wait for an acknowledgement in vain. Either the standbys are lost (R03), or they report but do not stream (R30). */
export function commitFindings(evidence: Evidence, situation: GroupSituation): readonly RuleFinding[] {
  const {blocked, group} = situation;
  const {primary} = group;
  if (blocked === undefined || primary === undefined) return [];
  const standbys = group.nodes.filter(node => node !== primary && node.row?.replicationQuorum === true);
  if (standbys.length > 0 && standbys.every(node => hasLostItsWal({nodes: [primary]}, node)))
    return [allLostTheirWal(situation, formatWaiting(blocked, primary.name), primary, standbys)];
  const green = standbys.filter(node => isReadyStandby(node) && isResponding(node));
  const cut = group.monitorCurrent && green.length > 0 && green.length >= standbys.length - blocked.live;
  // pg_autoctl also reports no connected standby when its PostgreSQL hangs. That report then proves nothing.
  const hangs = primary.problem?.kind === 'timeout' && current(primary.host?.link) !== undefined;
  if (cut && blocked.source === 'monitor' && hangs) return [];
  const waits = formatWaiting(blocked, primary.name);
  const unless = blocked.waiting > 0 ? '' : blocked.unless.map(node => node.name).join(' or ');
  const why = cut ? whyNoStream(evidence, primary.name, green) : undefined;
  return [
    {
      code: why?.cause?.code ?? (cut ? 'R30' : 'R03'),
      kind: 'commits-wait',
      severity: 'critical',
      node: primary.name,
      title: cut
        ? `${waits}: ${why?.cause?.title ?? 'the standbys run, but receive nothing from it'}`
        : unless === ''
          ? `${waits}: no synchronous standby is left`
          : `${waits} unless ${unless} acknowledges it: no other synchronous standby is left`,
      evidence: [
        ...(why?.evidence ?? []),
        ...(blocked.stalledSeconds > 0
          ? [`${primary.name} itself: no commit was acknowledged for ${duration(blocked.stalledSeconds)}`]
          : []),
        blocked.source === 'node'
          ? `${primary.name} itself: ${blocked.live} of ${blocked.required} synchronous standbys stream, synchronous_standby_names '${primary.postgres?.synchronousStandbyNames ?? ''}'`
          : primary.row?.replicationState === 'unknown'
            ? `monitor: ${primary.name} reports that no standby is connected`
            : 'every standby that could acknowledge a commit is away',
        ...standbys.flatMap(node => nodeFacts(evidence, node)),
      ],
      remedy:
        waitFix(situation) ??
        (why === undefined ? lostFix(evidence, situation, standbys) : cutFix(situation, blocked, green, why.remedy)),
    },
  ];
}

/** No standby can come back without a new copy, which takes as long as the database is large. */
function allLostTheirWal(
  situation: GroupSituation,
  waits: string,
  primary: GroupNode,
  standbys: readonly GroupNode[],
): RuleFinding {
  const names = standbys.map(({name}) => name);
  return {
    code: 'R25',
    kind: 'commits-wait',
    severity: 'critical',
    node: primary.name,
    title: `${waits}: it no longer has the WAL for ${fewNames(names)}`,
    evidence: [
      `${primary.name} itself: the replication slots of all standbys have lost their WAL (max_slot_wal_keep_size)`,
    ],
    remedy:
      waitFix(situation) ??
      advice`Accept commits without a standby: ${commitAlone(situation, standbys)}. Then reclone ${fewNames(names)}`,
  };
}

/** With number_sync_standbys 0, the primary stops waiting as soon as the monitor counts no standby. */
function commitAlone({group}: GroupSituation, standbys: readonly GroupNode[]): Fix {
  return group.numberSyncStandbys > 0
    ? [fixAction('set-sync-standbys', undefined, {value: 0})]
    : joinFixes(
        standbys.filter(node => !inMaintenance(node)).map(node => [fixAction('maintenance-on', node.name)]),
        ', ',
      );
}

/** Whether a standby answers or reports right now. A standby that has just fallen silent still looks healthy on the monitor for a while. */
function isResponding({answersNow, reportAge}: GroupNode): boolean {
  return answersNow || (reportAge !== null && reportAge < 2);
}

/** Advises waiting if the monitor is about to replace the primary. That failover needs standbys that are not in maintenance. */
function waitFix({silence}: GroupSituation): Fix | undefined {
  if (silence?.countdown === undefined) return undefined;
  return `Do nothing: ${formatFailover(silence.countdown.secondsLeft)}. Maintenance of a standby would prevent that`;
}

function cutFix(
  situation: GroupSituation,
  {stalledSeconds}: BlockedCommits,
  cut: readonly GroupNode[],
  repair: Fix,
): Fix {
  const {primary} = situation.group;
  // If the primary's keeper is silent, the monitor may fail over soon and needs the standbys for that.
  if (stalledSeconds < lastingSeconds || (primary?.reportAge ?? Number.POSITIVE_INFINITY) > 3) return repair;
  return advice`${repair}. Or accept commits without a standby: ${asConditional(commitAlone(situation, cut))}`;
}

/** The fix that starts the monitor, if it is down. This comes first, because a standby cannot start without the monitor (R59). */
function monitorFirst({monitor, snapshot, nodeOn}: Evidence): Fix | undefined {
  if (monitor?.current === true) return undefined;
  const reachability = monitorReachability(snapshot, nodeOn);
  return reachability.state === 'down' ? startMonitor(reachability) : undefined;
}

function lostFix(evidence: Evidence, {group, silence}: GroupSituation, standbys: readonly GroupNode[]): Fix {
  const monitor = monitorFirst(evidence);
  const resting = standbys.filter(inMaintenance);
  const gone = standbys.filter(
    node =>
      !inMaintenance(node) &&
      !isReadyStandby(node) &&
      // Skip a standby on the monitor's machine: bringing that machine back also brings the standby back.
      (monitor === undefined || formatFix(fixToRestoreNode(node)) !== formatFix(monitor)),
  );
  const ways = [
    ...(gone.length > 0 ? [fixToRestoreOne(evidence, gone)] : []),
    ...resting.map((node): Fix => [fixAction('maintenance-off', node.name)]),
  ];
  const back = ways.length === 0 ? 'start a standby' : joinFixes(ways, '; or ');
  if (monitor !== undefined) {
    const then = ways.length === 0 ? '' : advice`. Then bring one standby back: ${asConditional(back)}`;
    return advice`First bring the monitor back, because no standby starts without it: ${monitor}${then}. Do not cancel the waiting commits`;
  }
  const first = advice`Bring one standby back: ${back}. Do not cancel the waiting commits`;
  const counted = standbys.some(node => node.row?.assignedState === 'secondary');
  const settled = group.monitorCurrent && silence === undefined && !counted && group.numberSyncStandbys > 0;
  const alone = asConditional(fixAction('set-sync-standbys', undefined, {value: 0}));
  return settled ? advice`${first}. Or accept commits without a standby: ${alone}` : first;
}
