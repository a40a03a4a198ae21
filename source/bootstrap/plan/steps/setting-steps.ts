import {besideMonitorPriority, usualPriority} from '../../../cluster/analysis/failover/candidate-priority.ts';
import {isOutdatedStartScript} from '../../../cluster/readings/containers/start-script-revision.ts';
import type {MonitorReading} from '../../../cluster/servers/monitor-reading.ts';
import {psqlIn} from '../../../postgres/psql-command.ts';
import {literal} from '../../../text/quoting.ts';
import type {DesiredCluster, DesiredNode} from '../../files/desired-cluster.ts';
import type {HostSurvey} from '../../survey/host/facts.ts';
import {nodeOf} from '../../survey/membership.ts';
import type {BootstrapStep, MonitorSettingChange} from '../step.ts';
import {unknownValue} from '../step-text.ts';

type Setting = BootstrapStep & {kind: 'setting'};

/**
 * Sets the monitor's settings once every node has joined, because number_sync_standbys needs its standbys (R49). Uses psql, because pg_autoctl 2.0 to
 * 2.2 refuses every value in the monitor's own container (cli_get_set_properties.c, a stale errno).
 */
export function settingSteps(
  cluster: DesiredCluster,
  monitor: MonitorReading | undefined,
  docker: readonly string[],
): readonly Setting[] {
  const {host} = cluster.monitor;
  const formation = literal(cluster.formation);
  const set = (
    what: string,
    from: number | boolean | undefined,
    change: MonitorSettingChange,
    call: string,
  ): Setting => ({
    kind: 'setting',
    host,
    what,
    from: String(from ?? unknownValue),
    to: String(change.value),
    argv: psqlIn(docker, cluster.monitor, 'pg_auto_failover', [`SELECT pgautofailover.${call}`]),
    change,
  });
  const ofNodes = cluster.nodes.flatMap(({container: node, candidatePriority, replicationQuorum}) => {
    const found = nodeOf(monitor, node);
    // A node that does not exist yet needs no step, because it registers with the settings from the Compose file.
    if (found === undefined) return [];
    return [
      set(
        `candidate priority of ${node}`,
        found.candidatePriority,
        {of: 'priority', node, value: candidatePriority},
        `set_node_candidate_priority(${formation}, ${literal(node)}, ${candidatePriority})`,
      ),
      set(
        `replication quorum of ${node}`,
        found.replicationQuorum,
        {of: 'quorum', node, value: replicationQuorum},
        `set_node_replication_quorum(${formation}, ${literal(node)}, ${replicationQuorum})`,
      ),
    ];
  });
  const quorumStandbys = cluster.nodes.filter(node => node.replicationQuorum).length - 1;
  const wanted = Math.max(0, Math.min(cluster.settings.numberSyncStandbys, quorumStandbys - 1));
  const now = monitor?.formation.numberSyncStandbys;
  const ofFormation = set(
    'number-sync-standbys',
    now,
    {of: 'sync-standbys', value: wanted},
    `set_formation_number_sync_standbys(${formation}, ${wanted})`,
  );
  // After each step, the quorum has to be large enough for number_sync_standbys.
  const leaving = ofNodes.filter(({change, from, to}) => change?.value === false && from !== to);
  const staying = ofNodes.filter(step => !leaving.includes(step));
  return [...staying, ofFormation, ...leaving];
}

/**
 * With unequal priorities, pg_autoctl may promote on the old timeline, which only a recent start script prevents. So the node beside the monitor
 * keeps the usual priority until every node runs that script.
 */
export function safePriorities(
  {nodes}: DesiredCluster,
  surveys: readonly HostSurvey[],
  monitor: MonitorReading | undefined,
): {nodes: readonly DesiredNode[]; waitingSettings: readonly string[]} {
  const isOutdated = surveys.some(({containers}) =>
    nodes.some(({container}) => isOutdatedStartScript(containers.get(container)?.software?.gateRevision)),
  );
  const waiting = nodes.filter(
    ({container, candidatePriority}) =>
      isOutdated &&
      candidatePriority === besideMonitorPriority &&
      nodeOf(monitor, container)?.candidatePriority === usualPriority,
  );
  return {
    nodes: nodes.map(node => (waiting.includes(node) ? {...node, candidatePriority: usualPriority} : node)),
    waitingSettings: waiting.map(
      ({container}) =>
        `${container} gets the candidate priority ${besideMonitorPriority} after the nodes have the new start script`,
    ),
  };
}
