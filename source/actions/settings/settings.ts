import {areSameStandbys} from '../../cluster/analysis/replication/standby-names.ts';
import type {MonitorNode} from '../../cluster/servers/monitor-reading.ts';
import {typedWord} from '../../text/quoting.ts';
import type {Check, Progress, Request, Situation, Step} from '../action.ts';
import {check} from '../checks/check.ts';
import {
  isHealthyStandby,
  isSecondary,
  monitorAge,
  monitorOf,
  postgresOf,
  primaryOf,
  reportsNow,
  streams,
} from '../checks/cluster-facts.ts';
import {describeNode} from '../checks/guards.ts';
import {nodeFault} from '../checks/node-fault.ts';
import {movingNodes} from '../primary/new-primary.ts';

/** The step that changes a setting with the monitor's function. pg_autoctl 2.0 to 2.2 may reject a valid value (cli_get_set_properties.c). */
export function byFunction(step: Step | undefined): readonly Step[] {
  return step === undefined ? [] : [step];
}

/** A primary normally passes through apply_settings in a moment. If it stays this long, no standby acknowledges its commits (R04). */
const stuckSeconds = 10;

/** R04: whether the primary is stuck on its way back to the state `primary`, after a new setting or after a standby has joined. */
export function isStuckApplying(primary: MonitorNode | undefined): boolean {
  if (primary === undefined || primary.stateAgeSeconds < stuckSeconds) return false;
  const {reportedState, assignedState} = primary;
  return reportedState === 'wait_primary'
    ? assignedState === 'primary'
    : reportedState === 'apply_settings' && assignedState !== 'apply_settings';
}

/** R13, R04: the monitor accepts a setting only while the primary is in its assigned state, and its keeper has to apply it. */
export function primaryTakesSettings(situation: Situation, primary: MonitorNode | undefined): Check {
  const title = 'the primary can apply a setting';
  if (primary === undefined) {
    const fault = 'no node is the primary: a failover is under way, or the cluster is down';
    return check('primary', false, title, fault, {fault});
  }
  const stable = primary.reportedState === primary.assignedState;
  // An isolated primary has closed its port, and a setting is the way to open it.
  const isClosed = postgresOf(situation, primary.name)?.readOnly === true;
  const sound =
    stable && (primary.health === 'good' || isClosed) && primary.postgresRunning && reportsNow(situation, primary);
  const age = monitorAge(situation);
  return check(
    'primary',
    sound,
    title,
    `${primary.name}: ${describeNode(primary, age)}`,
    isStuckApplying(primary)
      ? {
          fault: `${primary.name} is stuck in ${primary.reportedState} (R04)`,
          remedy:
            monitorOf(situation)?.formation.numberSyncStandbys === 0
              ? `start a quorum standby, or set the same priority again: :set ${typedWord(primary.name)} priority ${primary.candidatePriority}`
              : 'start a quorum standby, or accept commits without one: :set sync-standbys 0',
        }
      : {fault: nodeFault(primary, age, 'primary')},
  );
}

/**
 * R04: while the primary applies a setting, it waits for a synchronous standby. It waits forever if no standby that the monitor counts is streaming.
 * `standbys` and `numberSyncStandbys` are the values after the change.
 */
export function appliesWithoutWaiting(
  situation: Situation,
  primary: MonitorNode | undefined,
  standbys: readonly MonitorNode[],
  numberSyncStandbys: number,
): Check {
  const quorum = standbys.filter(node => node.replicationQuorum);
  const streaming = quorum.filter(node => isHealthyStandby(situation, primary, node));
  const counted = quorum.filter(isSecondary);
  const waits = quorum.length > 0 && streaming.length === 0 && (numberSyncStandbys > 0 || counted.length > 0);
  const name = primary?.name ?? 'the primary';
  const states = quorum.map(node => `${node.name} ${whereItIs(situation, primary, node)}`).join(', ');
  return check(
    'acknowledged',
    !waits,
    `${name} will finish applying it`,
    waits
      ? `no quorum standby streams: ${states}`
      : streaming.length > 0
        ? `${streaming.map(node => node.name).join(', ')} in the quorum and streaming`
        : 'no standby has to acknowledge',
    {
      fault: `no standby of the quorum streams: ${name} would stay in apply_settings (R04)`,
      remedy: `start ${quorum.map(node => node.name).join(' or ')} first`,
    },
  );
}

/** R03, R04: the standbys that are dead or isolated, and that the monitor still counts. */
export function countedButAway(
  situation: Situation,
  primary: MonitorNode | undefined,
  standbys: readonly MonitorNode[],
): readonly MonitorNode[] {
  return standbys.filter(
    node => node.replicationQuorum && isSecondary(node) && !isHealthyStandby(situation, primary, node),
  );
}

function whereItIs(situation: Situation, primary: MonitorNode | undefined, node: MonitorNode): string {
  return streams(situation, primary, node) === false
    ? 'does not stream'
    : `is ${describeNode(node, monitorAge(situation))}`;
}

/** Done when the value is on the monitor and the primary has applied it; both change in one transaction. */
export function settingApplied(
  now: Situation,
  group: number | undefined,
  {holds, message, otherwise}: {holds: boolean; message: string; otherwise: string},
): Progress {
  const reading = monitorOf(now);
  if (reading === undefined) return {state: 'pending', waitingFor: 'the monitor to answer'};
  if (!holds) return {state: 'unchanged', message: otherwise};
  const primary = primaryOf(reading, group);
  if (primary === undefined || primary.reportedState !== primary.assignedState)
    return {state: 'pending', waitingFor: movingNodes(reading)};
  const names = postgresOf(now, primary.name)?.synchronousStandbyNames;
  // The monitor's synchronous_standby_names covers only group 0.
  if (primary.group === 0 && names !== undefined && !areSameStandbys(names, reading.synchronousStandbyNames))
    return {state: 'pending', waitingFor: `${primary.name} to set synchronous_standby_names`};
  return {state: 'done', message: `${message}, and ${primary.name} is ${primary.reportedState} with it`};
}

export function wantedOf({value}: Request): number {
  return value === undefined || value === '' ? Number.NaN : Number(value);
}
