import {
  type FailoverTimeouts,
  type MonitorTimeouts,
  monitorTimeouts,
  type NodeTimeouts,
  outageSeconds,
  timeoutsProblem,
} from '../../../cluster/analysis/failover/timeouts.ts';
import {guardDefect, isGuarded} from '../../../cluster/analysis/monitor/guard-state.ts';
import {defaultMonitorSettings} from '../../../cluster/servers/monitor-reading.ts';
import {choiceOf} from '../../../config/schema/failover-schema.ts';
import {dockerExec, dockerOn} from '../../../docker/container-command.ts';
import {installGuardArgv} from '../../../monitor/install-guard.ts';
import {psqlArgv} from '../../../postgres/psql-command.ts';
import type {DesiredCluster, DesiredContainer} from '../../files/desired-cluster.ts';
import {hasDefaultOfNewNode, nodeTimeoutsOf, wantedTimeouts} from '../../survey/current-timeouts.ts';
import type {BootstrapStep} from '../step.ts';
import {unknownValue} from '../step-text.ts';
import type {PlanPart, SurveyedServers} from './server-steps.ts';

/**
 * Sets the failover timeouts on the nodes and on the monitor. All timeouts take effect with a reload. Without `failover` in the configuration, only a
 * new node or a rebuilt monitor changes: it gets the timeouts of the other containers.
 */
export function failoverSteps(cluster: DesiredCluster, found: SurveyedServers): PlanPart {
  const {failover} = cluster.settings;
  const wanted = wantedTimeouts(cluster, found.surveys, found.monitor);
  if (wanted === undefined) return {exists: [], steps: []};
  const {wal_sender_timeout, network_partition_timeout, ...ofMonitor} = wanted;
  const ofNode = {wal_sender_timeout, network_partition_timeout};
  const monitorHas = found.monitor && monitorTimeouts(found.monitor.settings);
  const step = (place: DesiredContainer, has: Timeouts | undefined, to: Timeouts, argv: readonly string[]) => ({
    kind: 'setting' as const,
    host: place.host,
    what: `failover timeouts of ${place.container}`,
    from: has === undefined ? unknownValue : timeoutsText(has),
    to: timeoutsText(to),
    timeouts: {container: place.container, effect: effectOf(wanted)},
    argv: dockerExec(dockerOn(found.docker, place.host), place.container, argv),
  });
  const nodes = cluster.nodes.flatMap(node => {
    const has = nodeTimeoutsOf(found.surveys, node);
    const isNew = has !== undefined && hasDefaultOfNewNode(has) && timeoutsProblem({...wanted, ...has}) !== undefined;
    const words = [String(node.port), String(network_partition_timeout), milliseconds(wal_sender_timeout)];
    return failover !== undefined || isNew
      ? [step(node, has, ofNode, ['sh', '-c', nodeScript, 'timeouts', ...words])]
      : [];
  });
  const monitor = step(cluster.monitor, monitorHas, ofMonitor, monitorCommand(cluster.monitor.port, ofMonitor));
  // An interrupted change must leave timeouts that fit each other. So the nodes change first, unless their new values need the monitor's new values.
  const nodesFirst =
    timeoutsProblem({...(monitorHas ?? monitorTimeouts(defaultMonitorSettings)), ...ofNode}) === undefined;
  const all: readonly (BootstrapStep & {kind: 'setting'})[] = nodesFirst ? [...nodes, monitor] : [monitor, ...nodes];
  const steps = all.filter(({from, to}) => from !== to);
  const isSet = failover !== undefined && steps.length === 0;
  return {exists: isSet ? [`the failover timeouts are ${timeoutsText(wanted)}`] : [], steps};
}

type Timeouts = NodeTimeouts | MonitorTimeouts;

/** Describes failover timeouts by their preset, such as `quick` or `quick with primary_demote_timeout 12`. */
function timeoutsText(timeouts: Timeouts): string {
  const choice = choiceOf(timeouts);
  if (typeof choice === 'string') return choice;
  const {preset, ...values} = choice;
  return `${preset} with ${Object.entries(values)
    .map(entry => entry.join(' '))
    .join(' and ')}`;
}

function effectOf(timeouts: FailoverTimeouts): string {
  return `Nothing restarts. A primary that is silent for ${timeouts.node_considered_unhealthy_timeout} s is then replaced, and writes are back about ${outageSeconds(timeouts)} s after it was lost.`;
}

function milliseconds(seconds: number): string {
  return String(Math.round(seconds * 1000));
}

/** A script that sets a node's timeouts. Arguments: the port, network_partition_timeout in seconds, and wal_sender_timeout in milliseconds. */
const nodeScript = [
  'set -e',
  'pg_autoctl config set timeout.network_partition_timeout "$2"',
  'pg_autoctl reload',
  'psql -X -q -v ON_ERROR_STOP=1 -p "$1" -d postgres -c "alter system set wal_sender_timeout = $3" -c "select pg_reload_conf()"',
].join('\n');

function monitorCommand(port: number, timeouts: MonitorTimeouts): readonly string[] {
  const statements = Object.entries(timeouts).map(
    ([name, value]) =>
      `alter system set pgautofailover.${name} = ${name === 'health_check_max_retries' ? value : milliseconds(value)}`,
  );
  return psqlArgv({database: 'pg_auto_failover', port, statements: [...statements, 'select pg_reload_conf()']});
}

/** Installs or updates the election guard. A monitor that does not answer yet gets the step too, which then decides on the monitor. */
export function guardSteps({monitor: {host, container, port}}: DesiredCluster, found: SurveyedServers): PlanPart {
  if (found.monitor !== undefined && guardDefect(found.monitor) === undefined)
    return {exists: isGuarded(found.monitor) ? [`${host}: ${container} has the election guard`] : [], steps: []};
  const argv = dockerExec(dockerOn(found.docker, host), container, installGuardArgv(port), {interactive: true});
  return {exists: [], steps: [{kind: 'guard', host, container, argv}]};
}
