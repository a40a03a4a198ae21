import {duration} from '../../../text/duration.ts';
import {literal} from '../../../text/quoting.ts';
import {fewNames} from '../../../text/words.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import {inMaintenance} from '../../analysis/failover/election.ts';
import {canBePromoted, isReadyStandby} from '../../analysis/failover/fault-tolerance.ts';
import {type GroupNode, isReporting} from '../../analysis/group.ts';
import {registeredElsewhere, timelineOf} from '../../analysis/replication/lag.ts';
import {synchronousStandbyNames} from '../../analysis/replication/standby-names.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import type {ClientsReading} from '../../application/clients-reading.ts';
import {nodeClientsOf, sqlOn} from '../../application/node-clients.ts';
import type {RuleFinding} from '../../assessment.ts';
import {divergedFix} from '../../fixes/diverged-fix.ts';
import {readLogFix} from '../../fixes/exec-command.ts';
import {advice, asConditional, type Fix, fixAction, fixCommand, pgafCommand} from '../../fixes/fix.ts';
import {psqlCommand} from '../../fixes/psql-command.ts';
import {fixToRestoreOne} from '../../fixes/restore-node.ts';
import {promoteServer} from '../../fixes/sql-fixes.ts';
import {nodeFacts} from '../../verdict/node-facts.ts';
import {commitFindings} from './commit-findings.ts';
import {lagFindings} from './lag-findings.ts';
import {splitFindings} from './split-findings.ts';

/** Reports faults of replication: two primaries, commits that wait, asynchronous commits, different timelines, and lag. */
export function replicationFindings(evidence: Evidence, situation: GroupSituation): readonly RuleFinding[] {
  return [
    ...splitFindings(evidence, situation),
    ...commitFindings(evidence, situation),
    ...stuckSettings(evidence, situation),
    ...asynchronous(evidence, situation),
    ...timelines(evidence, situation),
    ...missedFork(situation),
    ...lagFindings(evidence, situation),
    ...pausedReplay(evidence, situation),
    ...primaryInRecovery(evidence, situation),
  ];
}

/** R04: the primary waits for a standby before it changes its state, and that standby is gone. */
function stuckSettings(evidence: Evidence, {group}: GroupSituation): readonly RuleFinding[] {
  const {primary} = group;
  const row = primary?.row;
  if (primary === undefined || (primary.stateAge ?? 0) <= 10) return [];
  const away = group.nodes.filter(
    node => node !== primary && node.row?.replicationQuorum === true && !isReporting(node),
  );
  const isJoining = row?.reportedState === 'wait_primary' && row.assignedState === 'primary';
  if (row?.reportedState !== 'apply_settings' && !(isJoining && isReporting(primary) && away.length > 0)) return [];
  return [
    {
      code: 'R04',
      severity: 'critical',
      node: primary.name,
      title: isJoining
        ? `${primary.name} waits for ${fewNames(away.map(({name}) => name))}, which was lost while it joined`
        : `${primary.name} has been applying a setting for ${duration(primary.stateAge ?? 0)}: it waits for a standby`,
      evidence: nodeFacts(evidence, primary),
      remedy: stuckFix(evidence, group, primary, away),
    },
  ];
}

function stuckFix(
  evidence: Evidence,
  {nodes, numberSyncStandbys}: GroupSituation['group'],
  primary: GroupNode,
  away: readonly GroupNode[],
): Fix {
  const quorum = nodes.filter(node => node !== primary && node.row?.replicationQuorum === true);
  const [purpose, free] =
    numberSyncStandbys === 0
      ? [
          'let the monitor decide again',
          fixAction('set-priority', primary.name, {value: primary.row?.candidatePriority ?? 50}),
        ]
      : ['accept commits without a standby', fixAction('set-sync-standbys', undefined, {value: 0})];
  if (quorum.length > 0 && quorum.every(inMaintenance))
    return advice`Every synchronous standby is in maintenance, so ${purpose}: ${free}`;
  const back = advice`Bring a standby back: ${away.length === 0 ? advice`see which one does not stream: ${pgafCommand('status')}` : fixToRestoreOne(evidence, away)}`;
  const isCounted = numberSyncStandbys > 0 && quorum.some(({row}) => row?.assignedState === 'secondary');
  return isCounted ? back : advice`${back}. Or ${purpose}: ${asConditional(free)}`;
}

/** Reports a primary whose commits no standby acknowledges, although writes continue (R21). This includes a single node. */
function asynchronous(evidence: Evidence, situation: GroupSituation): readonly RuleFinding[] {
  const {group, change} = situation;
  const {primary} = group;
  if (primary === undefined || primary.proof.writable !== true) return [];
  if (change !== undefined && !change.overdue && change.kind !== 'join') return [];
  const names = primary.postgres?.synchronousStandbyNames;
  // Without the monitor, pgaf knows only the nodes of its configuration. The primary itself shows whether others follow it.
  const alone = group.nodes.length === 1 && (primary.row !== undefined || primary.postgres?.replication.length === 0);
  const waiting = primary.row?.assignedState === 'wait_primary' && (primary.stateAge ?? 0) > 60;
  if (alone) {
    return [
      {
        code: 'single',
        severity: 'warning',
        node: primary.name,
        title: `${primary.name} has no standby`,
        evidence: nodeFacts(evidence, primary),
        remedy: 'Add a standby: without one, a broken disk means that the data is lost',
      },
    ];
  }
  if (!waiting && (names !== '' || (primary.stateAge ?? 0) < 10)) return [];
  const lost = group.nodes.filter(node => node !== primary && !isReadyStandby(node));
  return [
    {
      code: waiting ? 'R21' : 'asynchronous',
      severity: 'warning',
      node: primary.name,
      title: waiting
        ? `${primary.name} has had no standby for ${duration(primary.stateAge ?? 0)}`
        : `no standby acknowledges commits on ${primary.name}`,
      evidence: [
        `if ${primary.name} is lost now, the newest commits are lost (synchronous_standby_names is empty)`,
        ...nodeFacts(evidence, primary),
      ],
      remedy: lost.length > 0 ? standbyFix(evidence, lost) : namesFix(primary, group),
    },
  ];
}

/** The fix for a missing standby. Ending a maintenance is not urgent: somebody may be working on the node, and writes continue. */
function standbyFix(evidence: Evidence, lost: readonly GroupNode[]): Fix {
  const gone = lost.filter(node => !inMaintenance(node));
  if (gone.length > 0) return advice`Bring a standby back: ${fixToRestoreOne(evidence, gone)}`;
  return advice`When the work is done: ${asConditional(fixAction('maintenance-off', lost[0]?.name))}`;
}

/** The fix while every standby is sound. pg_autoctl does not notice that somebody has emptied the parameter. */
function namesFix(primary: GroupNode, {nodes, numberSyncStandbys}: GroupSituation['group']): Fix {
  const wanted = synchronousStandbyNames(
    nodes.flatMap(({row}) => row ?? []),
    numberSyncStandbys,
  );
  const streaming = (primary.postgres?.replication ?? []).filter(
    ({state, nodeId}) => state === 'streaming' && nodeId !== undefined,
  );
  if (nodes.every(({row, name}) => name === primary.name || row?.replicationQuorum === false))
    return 'No standby is in the replication quorum. If that is not intended: :set NODE quorum on';
  if (wanted === '' || primary.row?.assignedState !== 'primary' || streaming.length !== nodes.length - 1)
    return advice`The cause is not known. Read its log: ${readLogFix(primary)}`;
  const statements = [`alter system set synchronous_standby_names = ${literal(wanted)}`, 'select pg_reload_conf()'];
  return advice`Every standby streams, and the monitor wants them to acknowledge commits. Set its value again, ${sqlOn(primary, statements)}`;
}

/** R28: a standby on another timeline cannot follow. */
function timelines(evidence: Evidence, {group, change}: GroupSituation): readonly RuleFinding[] {
  const {primary} = group;
  if (primary === undefined || (change !== undefined && !change.overdue && change.kind !== 'join')) return [];
  // While PostgreSQL hangs, pg_autoctl reports the timeline of the last checkpoint, which may be an old one.
  const isKnown = primary.postgres !== undefined || primary.problem === undefined;
  return group.nodes.flatMap(node => {
    if (node === primary || (node.stateAge ?? 0) < 15 || (primary.stateAge ?? 0) < 15) return [];
    const forked =
      isKnown && registeredElsewhere(node, primary) && node.row?.assignedState !== 'maintenance' && isReporting(node);
    const unable =
      ['join_secondary', 'report_lsn'].includes(node.row?.reportedState ?? '') &&
      node.row?.assignedState === 'secondary' &&
      node.row.postgresRunning === false;
    if (node.progress !== undefined || node.fork !== undefined || (!forked && !unable)) return [];
    const title = forked
      ? `${node.name} is on timeline ${timelineOf(node) ?? '?'}, ${primary.name} on ${timelineOf(primary) ?? '?'}`
      : `${node.name} cannot follow ${primary.name}: its PostgreSQL does not start`;
    return [
      {
        code: 'R28',
        severity: 'warning',
        node: node.name,
        title,
        evidence: nodeFacts(evidence, node),
        remedy: divergedFix(evidence, node, primary.name),
      } satisfies RuleFinding,
    ];
  });
}

/** R28: after two nodes have written one timeline, the loser streams as if it were healthy, with other rows than the primary. */
function missedFork({group: {primary, nodes}}: GroupSituation): readonly RuleFinding[] {
  if (primary === undefined) return [];
  return nodes.flatMap(({name, fork}) =>
    fork === undefined
      ? []
      : {
          code: 'R28',
          severity: 'warning',
          node: name,
          title: `${name} has other data than the primary: it and ${fork.rival} have both written timeline ${fork.timeline}`,
          evidence: [`pg_rewind cannot see that. ${name} may lack commits, and may have the only copy of others`],
          remedy: advice`Do not promote it. Copy the data of ${primary.name} again, which keeps the commits that only ${name} has: ${fixAction('reclone', name)}`,
        },
  );
}

/** Reports a paused replay. fast_forward leaves recovery_target_lsn set, and resuming at a target promotes the node (recovery_target_action). */
function pausedReplay(evidence: Evidence, {group}: GroupSituation): readonly RuleFinding[] {
  return group.nodes
    .filter(({postgres}) => postgres?.inRecovery === true && postgres.replayPaused)
    .map(node => ({
      code: 'replay-paused',
      severity: 'warning',
      node: node.name,
      title: `replay is paused on ${node.name}`,
      evidence: [`${node.name} itself: it receives WAL and does not replay it`, ...nodeFacts(evidence, node)],
      remedy: pausedFix(node, nodeClientsOf(evidence, node).clients.recoveryTarget),
    }));
}

function pausedFix(node: GroupNode, target: ClientsReading['recoveryTarget']): Fix {
  const reclone = fixAction('reclone', node.name);
  const resume = asConditional(fixCommand(node.host?.name, psqlCommand(node, 'select pg_wal_replay_resume()')));
  const danger = 'Resuming it would promote it, and cause a split-brain';
  if (target === 'reached')
    return advice`It has stopped at a recovery target. ${danger}. Copy its data again: ${reclone}`;
  if (target === 'none')
    return advice`Somebody has paused it manually. When that is no longer needed, resume it, ${resume}`;
  return advice`If its log says "pausing at the end of recovery": ${asConditional(reclone)}. ${danger}. If somebody paused it manually, ${resume}`;
}

/** The longest time that a normal promotion takes. */
const promotionSeconds = 5;

/** Reports a primary whose PostgreSQL is in recovery. Its keeper reports a running PostgreSQL, so the monitor finds nothing wrong. */
function primaryInRecovery(evidence: Evidence, {group, change}: GroupSituation): readonly RuleFinding[] {
  const {primary} = group;
  const {row, postgres} = primary ?? {};
  if (primary === undefined || postgres?.inRecovery !== true || change !== undefined || !group.monitorCurrent)
    return [];
  if (row?.reportedState !== row?.assignedState || (primary.stateAge ?? 0) < promotionSeconds) return [];
  const canSwitch = group.nodes.some(node => node !== primary && isReadyStandby(node) && canBePromoted(node));
  const promote = promoteServer(primary);
  return [
    {
      code: 'primary-in-recovery',
      severity: 'critical',
      node: primary.name,
      title: `${primary.name} is the primary, but its PostgreSQL runs as a standby and accepts no writes`,
      evidence: nodeFacts(evidence, primary),
      remedy: canSwitch
        ? advice`Let the monitor promote the node with the newest data: ${fixAction('switchover')}`
        : advice`Promote it, ${promote}`,
    },
  ];
}
