import {lostSeconds} from '../../cluster/findings/nodes/node-findings.ts';
import {current} from '../../cluster/sample.ts';
import type {MonitorNode, MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import {typedWord} from '../../text/quoting.ts';
import type {ActionKind, Check, Plan, Progress, Request, Situation} from '../action.ts';
import {allOf, mayChange, monitorAnswers, nodeIsKnown} from '../checks/availability.ts';
import {check, warning} from '../checks/check.ts';
import {
  isReachable,
  locateServer,
  monitorAge,
  monitorOf,
  nameWithoutRow,
  nodeNamed,
  type ServerLocation,
} from '../checks/cluster-facts.ts';
import {monitorIsFresh, nobodyInMaintenance, noTransitionInProgress, withNode} from '../checks/guards.ts';
import {nodeIdentity} from '../checks/identity.ts';
import {staysPrimaryAlone} from '../checks/missing-standby.ts';
import {withinGroupOfNode} from '../checks/one-group.ts';
import {noteDamageSteps} from '../note-damage.ts';
import {noteSettingsSteps} from './former-settings.ts';
import {
  canBeStopped,
  containerAtLocation,
  forgetSteps,
  groupHasPrimary,
  isSilent,
  isStopped,
  leavingGuards,
  leavingSteps,
  overrulesGuard,
  silence,
} from './leaving.ts';

/**
 * Removes a node from the cluster, as `pg_autoctl drop node` does, and keeps its container stopped (R15). The data is kept. While the node's keeper
 * is silent, the monitor keeps its row, marked as dropped. `--lost` deletes that row (R38).
 */
export const drop: ActionKind = {
  id: 'drop',
  key: 'D',
  usage: 'drop NODE [--lost]',
  title: 'Drop',
  help: 'remove a node from the cluster and keep its data. --lost: it will never come back',
  tier: 'destructive',
  of: request =>
    withinGroupOfNode({
      kind: drop,
      writesFiles: true,
      request,
      title: `Drop ${request.node ?? 'a node'}`,
      tier: 'destructive',
      available: situation =>
        allOf(mayChange(situation), monitorAnswers(situation), nodeIsKnown(situation, request.node)),
      preflight: situation =>
        withNode(situation, request.node, (reading, node) => guards(situation, reading, node, isLost(request))),
      plan: situation => plan(situation, request),
      verify: (before, now) => verify(before, now, request),
      identity: situation => nodeIdentity(situation, request.node),
      undo(situation) {
        const place = locateServer(situation, request.node);
        if (isLost(request) || place === undefined || !isReachable(place)) return undefined;
        return {kind: 'rejoin', request: {node: nameWithoutRow(situation, place)}};
      },
    }),
};

function isLost({options = []}: Request): boolean {
  return options.includes('lost');
}

function guards(situation: Situation, reading: MonitorReading, node: MonitorNode, lost: boolean): readonly Check[] {
  const place = locateServer(situation, node.name);
  // R20: the row of a dropped node may be deleted only when no election needs it.
  const leaves =
    node.assignedState === 'dropped'
      ? [{...groupHasPrimary(situation, node), absolute: true as const}]
      : leavingGuards(situation, reading, node);
  return [
    monitorIsFresh(situation),
    ...leaves,
    ...staysPrimaryAlone(reading, node),
    noTransitionInProgress(reading, node),
    nobodyElseInMaintenance(reading, node),
    ...(lost ? lostForGood(situation, node, place) : staysDown(situation, node, place)),
  ];
}

/** R06: warns about other nodes in maintenance, because an election runs short of nodes sooner after a drop. */
function nobodyElseInMaintenance(reading: MonitorReading, node: MonitorNode): Check {
  const passes = nobodyInMaintenance(reading, node);
  return passes.result === 'fail' ? {...passes, result: 'warn'} : passes;
}

/** R38: checks that the node is really lost. A node that is only away would come back and be unknown to the monitor. */
function lostForGood(situation: Situation, node: MonitorNode, place: ServerLocation | undefined): readonly Check[] {
  const away = place === undefined || !isReachable(place) || isStopped(situation, place) || hasNoContainer(place);
  const age = monitorAge(situation);
  return [
    check(
      'silent',
      node.reportAgeSeconds + age > lostSeconds,
      `${node.name} has not reported for ${lostSeconds} s`,
      silence(situation, node),
      {
        fault: `${silence(situation, node)}: it counts as lost after ${lostSeconds} s`,
        remedy: away ? 'wait until then' : `to remove it now: :drop ${typedWord(node.name)}`,
      },
    ),
    check(
      'lost',
      away || node.assignedState === 'dropped',
      `${node.name} was dropped before, or its machine or container is gone`,
      away
        ? (place?.host.name ?? 'no host of the configuration has it')
        : `${place.container} runs on ${place.host.name}`,
      {
        fault: `${place?.container} still runs on ${place?.host.name}, so it is not lost`,
        remedy: `drop it without --lost, so that its pg_autoctl learns of it: :drop ${typedWord(node.name)}`,
      },
    ),
  ];
}

/** Whether Docker answers but lacks the node's container, as after the disk was wiped or the machine was replaced. */
function hasNoContainer({host, inspected}: ServerLocation): boolean {
  return inspected === undefined && current(host.containers) !== undefined;
}

/** R15: docker must be reachable to keep the container from starting again. */
function staysDown(situation: Situation, node: MonitorNode, place: ServerLocation | undefined): readonly Check[] {
  const reachable = place !== undefined && canBeStopped(place);
  const where = place === undefined ? 'on its host' : `on ${place.host.name}`;
  const name = place?.container ?? 'its container';
  const why =
    place !== undefined && isReachable(place)
      ? `pgaf does not stop ${name}, because it cannot tell to which node it belongs`
      : `pgaf cannot stop ${name}: its host is not reachable`;
  return [
    warning('stays-down', reachable, `the container of ${node.name} can be kept down`, `${name} ${where}`, {
      fault: `${why}; if it starts again it registers again (R15)`,
      remedy: `run ${where}: docker update --restart=no ${name} && docker stop ${name}`,
    }),
    warning('takes-note', !isSilent(situation, node), `${node.name} takes note of it`, silence(situation, node), {
      fault: `${silence(situation, node)}: it stays in the table, as dropped, until it reports again (R38)`,
    }),
  ];
}

function plan(situation: Situation, request: Request): Plan {
  const node = nodeNamed(situation, request.node);
  const standbys = monitorOf(situation)?.formation.numberSyncStandbys ?? 0;
  const steps =
    node === undefined
      ? []
      : [
          ...noteDamageSteps(situation),
          ...(isLost(request) ? [] : noteSettingsSteps(situation, node.name)),
          ...leavingSteps(situation, node, locateServer(situation, node.name)),
          ...(isLost(request) ? forgetSteps(situation, node) : []),
        ];
  return {
    meaning: [
      `${request.node} leaves the cluster: its container stays stopped, and its data stays on its host`,
      standbys > 0
        ? `number-sync-standbys (now ${standbys}) is lowered if too few standbys are left (R49)`
        : 'the primary no longer keeps WAL for it',
      ...(node !== undefined && overrulesGuard(situation, node)
        ? [`this overrules the election guard: commits that only ${node.name} or the old primary has are lost`]
        : []),
    ],
    steps,
    confirmation: request.node ?? '',
    usualSeconds: 5,
    budgetSeconds: 120,
  };
}

function verify(before: Situation, now: Situation, request: Request): Progress {
  const name = request.node ?? '';
  const reading = monitorOf(now);
  if (reading === undefined) return {state: 'pending', waitingFor: 'the monitor to answer'};
  const row = nodeNamed(now, name);
  const lowered = loweredStandbys(before, now);
  if (row === undefined) {
    const left = unfinished(before, now, name);
    return left === undefined
      ? {state: 'done', message: `${name} is no longer registered${lowered}`}
      : {state: 'pending', waitingFor: left};
  }
  if (row.assignedState !== 'dropped') {
    return row.reportedState === 'init' || row.assignedState === 'wait_standby'
      ? {state: 'unchanged', message: `${name} has come back: its container registered it again (R15)`}
      : {state: 'unchanged', message: `${name} is still ${row.assignedState}`};
  }
  if (!isLost(request) && isSilent(now, row)) {
    const later = `it disappears from the table after its next report, or with :drop ${typedWord(name)} --lost (R38)`;
    return {state: 'done', message: `${name} is dropped${lowered}; ${later}`};
  }
  return {state: 'pending', waitingFor: `pg_autoctl of ${name} to see that the node was dropped`};
}

/** What is still pending after a dropped node's row is gone: the primary has to apply the change, and the container has to stop. */
function unfinished(before: Situation, now: Situation, name: string): string | undefined {
  const node = nodeNamed(before, name);
  const place = locateServer(before, name);
  const moving = monitorOf(now)?.nodes.find(
    each => each.group === node?.group && (each.reportedState !== each.assignedState || isApplying(each)),
  );
  if (moving !== undefined) return `${moving.name}: ${moving.reportedState} -> ${moving.assignedState}`;
  const reachable = place !== undefined && isReachable(place) && containerAtLocation(now, place) !== undefined;
  return reachable && !isStopped(now, place) ? `${place.container} to stop` : undefined;
}

function isApplying(node: MonitorNode): boolean {
  return node.assignedState === 'apply_settings';
}

/** R49: reports that the drop has lowered number-sync-standbys. pg_auto_failover raises it again only when there are two standbys. */
function loweredStandbys(before: Situation, now: Situation): string {
  const was = monitorOf(before)?.formation.numberSyncStandbys;
  const is = monitorOf(now)?.formation.numberSyncStandbys;
  if (was === undefined || is === undefined || is >= was) return '';
  return `; number-sync-standbys went from ${was} to ${is}${is === 0 ? ': a failover can now lose the newest commits' : ''}`;
}
