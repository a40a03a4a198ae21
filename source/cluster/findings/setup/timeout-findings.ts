import {duration} from '../../../text/duration.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import {
  type FailoverTimeouts,
  failoverPresets,
  fencingSeconds,
  monitorTimeouts,
  roundSeconds,
  takeoverSeconds,
  timeoutsProblem,
  timeoutsRepair,
} from '../../analysis/failover/timeouts.ts';
import type {RuleFinding} from '../../assessment.ts';
import {advice, asConditional, type Fix, fixAction} from '../../fixes/fix.ts';
import {monitorPsqlCommand} from '../../fixes/psql-command.ts';
import type {MonitorConnectivity} from '../../readings/containers/keeper-process.ts';
import {type ServerWithSetup, setParameters} from '../../setup/flaw.ts';

/**
 * Reports timeouts with which a cut-off primary outlives the promotion of a standby. Any node can become the primary, so the slowest one counts.
 * Synchronous commits are safe with any timeouts, so this is a warning only where commits do not wait for a standby.
 */
export function timeoutFindings(
  evidence: Evidence,
  nodes: readonly ServerWithSetup[],
  isCreatedByPgaf: boolean,
): readonly RuleFinding[] {
  const reading = evidence.monitor?.reading;
  if (reading === undefined || reading.nodes.length < 2) return [];
  const [worst] = nodes
    .flatMap(node => {
      const {server, partitionSeconds = failoverPresets.standard.network_partition_timeout} = node.setup;
      if (server?.walSenderSeconds === undefined) return [];
      const ofNode = {wal_sender_timeout: server.walSenderSeconds, network_partition_timeout: partitionSeconds};
      const timeouts = {...monitorTimeouts(reading.settings), ...ofNode};
      const flaw = timeoutsProblem(timeouts, node.setup.monitorReach);
      return flaw === undefined ? [] : [{node, timeouts, flaw}];
    })
    .toSorted((one, other) => fencingSeconds(other.timeouts) - fencingSeconds(one.timeouts) || 0);
  if (worst === undefined) return [];
  const {node, timeouts, flaw} = worst;
  // If the timeouts alone fit each other, the cause is the way in which the node reaches the monitor.
  const reach = timeoutsProblem(timeouts) === undefined ? node.setup.monitorReach : undefined;
  const waitsForNobody =
    reading.nodes.filter(({replicationQuorum}) => replicationQuorum).length < 2 ||
    nodes.some(({setup}) => ['off', 'local'].includes(setup.server?.parameters.synchronous_commit?.now ?? ''));
  return [
    {
      code: 'unsafe-timeouts',
      severity: waitsForNobody ? 'warning' : 'info',
      node: null,
      title: 'the timeouts do not fit each other: at a failover, two nodes could acknowledge commits',
      evidence: [
        flaw,
        ...(reach === undefined ? [] : [formatMonitorConnection(node, reach)]),
        `the monitor: node_considered_unhealthy_timeout ${timeouts.node_considered_unhealthy_timeout} s, primary_demote_timeout ${timeouts.primary_demote_timeout} s`,
        `${node.name}: wal_sender_timeout ${timeouts.wal_sender_timeout} s, network_partition_timeout ${timeouts.network_partition_timeout} s`,
        waitsForNobody
          ? 'replication is not synchronous here, so the commits of the old primary would be lost'
          : 'only commits with synchronous_commit off or local would be lost: the others wait for a standby',
      ],
      remedy:
        reach !== undefined
          ? repairOfReach(node, reach, isCreatedByPgaf)
          : isCreatedByPgaf
            ? 'Write `failover: quick` or `failover: standard` under `bootstrap` in the configuration, then: pgaf apply'
            : repairOf(evidence, node, timeouts),
    },
  ];
}

function formatMonitorConnection({name}: ServerWithSetup, reach: MonitorConnectivity): string {
  const cause = reach.usesDns ? 'asks DNS for the name of the monitor' : 'has long TCP timeouts';
  return `pg_autoctl of ${name} ${cause}, so it may need ${duration(roundSeconds(reach))} to notice that it is isolated`;
}

function repairOfReach({name}: ServerWithSetup, {usesDns}: MonitorConnectivity, isCreatedByPgaf: boolean): Fix {
  if (isCreatedByPgaf) return 'Change how the nodes reach the monitor; nothing restarts: pgaf apply';
  const parameters = `keepalives_idle=1&keepalives_interval=1&tcp_user_timeout=2000${usesDns ? '&hostaddr=IP' : ''}`;
  const where = `Add ${parameters} to \`monitor\` in pg_autoctl.cfg of each node${usesDns ? ', with the IP address of the monitor' : ''}`;
  return advice`${where}. Then: ${asConditional(fixAction('reload', name))}`;
}

function repairOf({snapshot}: Evidence, node: ServerWithSetup, timeouts: FailoverTimeouts): Fix {
  const {name, seconds} = timeoutsRepair(timeouts);
  if (name === 'wal_sender_timeout')
    return advice`Set it as pg_autoctl does, ${asConditional(setParameters(node, [[name, '30s']]))}. Then: ${asConditional(fixAction('reload', node.name))}`;
  const onMonitor = (statement: string) => asConditional(monitorPsqlCommand(snapshot, statement, 'case'));
  const longer = takeoverSeconds({...timeouts, [name]: seconds}) - takeoverSeconds(timeouts);
  return advice`Let a failover wait ${longer} s longer, ${onMonitor(`alter system set pgautofailover.primary_demote_timeout = '${seconds}s'`)}. Then, ${onMonitor('select pg_reload_conf()')}`;
}
