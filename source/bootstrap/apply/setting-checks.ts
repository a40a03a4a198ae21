import type {Action, Check, Situation, Step} from '../../actions/action.ts';
import {checkSentence} from '../../actions/checks/check.ts';
import {monitorOf, primaryOf} from '../../actions/checks/cluster-facts.ts';
import {withMonitor} from '../../actions/checks/guards.ts';
import {setPriority} from '../../actions/settings/set-priority.ts';
import {setQuorum} from '../../actions/settings/set-quorum.ts';
import {setSyncStandbys, syncStandbysGuards} from '../../actions/settings/set-sync-standbys.ts';
import type {MonitorNode, MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import type {HostCheck} from '../checks/host-check.ts';
import type {DesiredCluster, DesiredNode} from '../files/desired-cluster.ts';
import type {BootstrapPlan} from '../plan/plan.ts';
import {type MonitorSettingChange, titleOf} from '../plan/step.ts';
import {nodeOf, notServing} from '../survey/membership.ts';

function actionFor(change: MonitorSettingChange): Action {
  switch (change.of) {
    case 'priority':
      return setPriority.of({node: change.node, value: String(change.value)});
    case 'quorum':
      return setQuorum.of({node: change.node, value: change.value ? 'on' : 'off'});
    case 'sync-standbys':
      return setSyncStandbys.of({value: String(change.value)});
  }
}

/** A step only calls the monitor's function. Unlike `set sync-standbys 0`, it puts no standby into maintenance, and frees no stuck primary. */
function checksOf(change: MonitorSettingChange, situation: Situation): readonly Check[] {
  const checks =
    change.of === 'sync-standbys'
      ? withMonitor(situation, reading => syncStandbysGuards(situation, reading, change.value))
      : actionFor(change).preflight(situation);
  return checks.map(each => ({...each, absolute: true}));
}

/** The checks right before the step of a setting, and the wait until the primary has applied it. The checks of the next setting need that. */
export function settingConditions(change: MonitorSettingChange): Pick<Step, 'preflight' | 'until'> {
  return {
    preflight: now => checksOf(change, now),
    until: (before, now) => actionFor(change).verify(before, now, []),
  };
}

/**
 * The faults and warnings of a plan's settings before its confirmation. Each setting is judged on the cluster as the steps before it leave it. Without a
 * primary, only the checks right before the steps decide.
 */
export function plannedSettingChecks(
  {cluster, plan}: {cluster: DesiredCluster; plan: Pick<BootstrapPlan, 'steps'>},
  situation: Situation,
): readonly HostCheck[] {
  const reading = monitorOf(situation);
  const primary = reading && primaryOf(reading);
  if (reading === undefined || primary === undefined) return [];
  const started = plan.steps.flatMap(step => (step.kind === 'container' ? [step.container] : []));
  const awaited = notServing(cluster, reading);
  // The settings come after a wait for these nodes. A node in maintenance stays there, even if its container starts.
  const coming = cluster.nodes.filter(
    node =>
      awaited.includes(node) ||
      (started.includes(node.container) && nodeOf(reading, node.container)?.assignedState !== 'maintenance'),
  );
  // What the primary says about its standbys now is outdated by then.
  const hosts = situation.snapshot.hosts.map(host => (coming.length > 0 ? {...host, postgres: undefined} : host));
  let expected = coming.reduce((before, node) => withServing(before, node, primary), reading);
  return plan.steps.flatMap(step => {
    if (step.kind !== 'setting' || step.change === undefined) return [];
    const {monitor} = situation.snapshot;
    const snapshot = {...situation.snapshot, hosts, monitor: monitor && {...monitor, value: expected}};
    expected = withChange(expected, step.change);
    const prefix = `cannot set ${step.what} to ${step.to}`;
    return checksOf(step.change, {...situation, snapshot})
      .filter(({result}) => result !== 'pass')
      .map(each => ({
        ...each,
        host: step.host,
        fault: `${each.result === 'fail' ? prefix : titleOf(step)}: ${checkSentence(each)}`,
      }));
  });
}

function withServing(reading: MonitorReading, desired: DesiredNode, primary: MonitorNode): MonitorReading {
  const {container: name, candidatePriority, replicationQuorum} = desired;
  const found = nodeOf(reading, name);
  const id = Math.max(...reading.nodes.map(node => node.id)) + 1;
  const state = name === primary.name ? 'primary' : 'secondary';
  const serving: MonitorNode = {
    ...(found ?? {...primary, id, name, candidatePriority, replicationQuorum}),
    reportedState: state,
    assignedState: state,
    health: 'good',
    postgresRunning: true,
    reportAgeSeconds: 0,
  };
  return {...reading, nodes: [...reading.nodes.filter(node => node !== found), serving]};
}

function withChange(reading: MonitorReading, change: MonitorSettingChange): MonitorReading {
  if (change.of === 'sync-standbys')
    return {...reading, formation: {...reading.formation, numberSyncStandbys: change.value}};
  const changed = change.of === 'priority' ? {candidatePriority: change.value} : {replicationQuorum: change.value};
  return {...reading, nodes: reading.nodes.map(node => (node.name === change.node ? {...node, ...changed} : node))};
}
