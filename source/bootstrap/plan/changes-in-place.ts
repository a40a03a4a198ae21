import type {MonitorNode, MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import {dockerExec} from '../../docker/container-command.ts';
import {isCreatedByBootstrap} from '../files/compose-project.ts';
import type {DesiredCluster, DesiredNode} from '../files/desired-cluster.ts';
import {monitorAddress, withBinding, withReach} from '../files/monitor-address.ts';
import {withMask} from '../files/pg-hba.ts';
import {wantsShortTimeouts} from '../survey/current-timeouts.ts';
import type {HostSurvey, MonitorRegistration} from '../survey/host/facts.ts';
import {nodeOf} from '../survey/membership.ts';
import type {BootstrapStep} from './step.ts';
import {standbyGuard} from './step-guards.ts';

/** The inputs for planning changes that need no new container. */
type InPlace = {
  cluster: DesiredCluster;
  surveys: readonly HostSurvey[];
  monitor: MonitorReading | undefined;
  docker: (host: string) => readonly string[];
};

/** The steps for a node that should reach its monitor in another way: at a new address (R46), without DNS, with other TCP timeouts, or with channel binding. */
export function reachMonitorSteps({cluster, surveys, monitor, docker}: InPlace, node: DesiredNode): BootstrapStep[] {
  const place = registrationOf(cluster, surveys, node)?.place;
  if (place === undefined || place === 'disabled' || nodeOf(monitor, node.container) === undefined) return [];
  const hasMoved = addressPart(place) !== addressPart(monitorAddress(cluster));
  const matters = place.includes('hostaddr=') || wantsShortTimeouts(cluster, surveys, monitor);
  const reached = matters ? withReach(place, cluster) : place;
  const wanted = hasMoved ? monitorAddress(cluster) : withBinding(reached, cluster);
  if (wanted === place) return [];
  const number = cluster.monitorNumber === undefined ? '' : `, at ${cluster.monitorNumber} without DNS`;
  const binds = !hasMoved && wanted !== reached;
  const ways = [...(binds ? ['channel binding'] : []), ...(reached === place ? [] : [`TCP timeouts of 2 s${number}`])];
  return [
    {
      kind: 'command',
      host: node.host,
      title: hasMoved
        ? `${node.container} connects to the monitor at ${addressPart(wanted)}, no longer at ${addressPart(place)}`
        : `${node.container} connects to the monitor with ${ways.join(' and ')}`,
      argv: dockerExec(docker(node.host), node.container, [
        'sh',
        '-c',
        binds ? `${bindingWorks}\n${reachMonitorScript}` : reachMonitorScript,
        'follow',
        wanted,
        withMask(cluster.monitor.address),
      ]),
      // Do not wait for the node here: it can be healthy only once its own address is right too.
    },
  ];
}

/** Registers a node's new address with the monitor. The other nodes then update their pg_hba.conf automatically (R46). */
export function moveNodeSteps(
  {cluster, surveys, monitor, docker}: InPlace,
  node: DesiredNode,
  primary: DesiredNode | undefined,
): BootstrapStep[] {
  const row = nodeOf(monitor, node.container);
  const registration = registrationOf(cluster, surveys, node);
  if (row === undefined || row.host === node.address || row.port !== node.port || registration === undefined) return [];
  const isPrimary = node === primary;
  return [
    {
      kind: 'command',
      host: node.host,
      title: `${node.container} is at ${node.address}, no longer at ${row.host}`,
      argv: dockerExec(docker(node.host), node.container, [
        'pg_autoctl',
        'set',
        'node',
        'metadata',
        '--hostname',
        node.address,
      ]),
      ...(isPrimary ? {serves: node.container} : {}),
    },
    // Restart a standby, because it hangs in connections from its old address. Restarting the primary could start an election.
    ...(isPrimary ? [] : restartSteps(docker(node.host), node, row, primary, 'so that it reconnects')),
  ];
}

/**
 * The steps for standbys whose primary has a new address. A standby keeps connecting to the old address, because pg_autoctl stores the new one only when
 * it starts. Commits wait until the first standby has the new address.
 */
export function followPrimarySteps(
  {cluster, surveys, monitor, docker}: InPlace,
  node: DesiredNode,
  primary: DesiredNode | undefined,
): BootstrapStep[] {
  const follows = surveys.find(({host}) => host === node.host)?.servers.get(node.container)?.follows;
  if (follows === undefined || primary === undefined || primary === node) return [];
  // If the standby follows another configured node, only the primary's role has changed, and the monitor handles that.
  if (cluster.nodes.some(({address}) => address === follows)) return [];
  if (registrationOf(cluster, surveys, node) === undefined) return [];
  const row = nodeOf(monitor, node.container);
  // A node whose own address has changed is already restarted by `moveNodeSteps`.
  if (row?.host !== node.address) return [];
  const why = `so that it follows ${primary.container} at ${primary.address}, no longer at ${follows}`;
  return restartSteps(docker(node.host), node, row, primary, why);
}

/** The node that a standby should stream from. Undefined during maintenance, when pg_autoctl does not make it stream. */
function streamedFrom({assignedState}: MonitorNode, primary: DesiredNode | undefined): DesiredNode | undefined {
  return assignedState === 'maintenance' ? undefined : primary;
}

/** Restarts a standby's whole container. In 2.0, a single service cannot restart under the pg_autoctl that created the node, which then exits. */
function restartSteps(
  docker: readonly string[],
  {host, container, port}: DesiredNode,
  row: MonitorNode,
  primary: DesiredNode | undefined,
  why: string,
): BootstrapStep[] {
  const source = streamedFrom(row, primary);
  return [
    {
      kind: 'command',
      host,
      title: `restart ${container}, ${why}`,
      argv: [...docker, 'restart', '-t', '60', container],
      proof: standbyGuard(docker, container, row),
    },
    ...(source === undefined
      ? []
      : [
          {
            kind: 'command' as const,
            host,
            serves: container,
            title: `${container} streams from ${source.container}`,
            argv: dockerExec(docker, container, ['sh', '-c', untilItStreams, 'stream', String(port), source.address]),
          },
        ]),
  ];
}

/** Waits in a container until its PostgreSQL streams. $1 is its port, $2 the host that it should stream from. */
const untilItStreams = [
  "streams=\"select 1 from pg_stat_wal_receiver where status = 'streaming' and sender_host = '$2'\"",
  'left=120',
  'until [ "$(psql -X -A -t -q -p "$1" -d postgres -c "$streams" 2>/dev/null)" = 1 ]; do',
  '  if [ "$left" = 0 ]; then echo "it does not stream from $2" >&2; exit 1; fi',
  '  left=$((left - 1)); sleep 1',
  'done',
].join('\n');

/** Adds a line to pg_hba.conf that admits the monitor's health checks. $2 is the monitor's address, with a mask. */
export const letMonitorIn = [
  'rules="$PGDATA/pg_hba.conf"',
  'if ! grep -F pgautofailover_monitor "$rules" | grep -qF " $2 "; then',
  // The last line of the file may lack its line break.
  '  cp -p "$rules" "$rules.new"; [ -z "$(tail -c 1 "$rules")" ] || echo >>"$rules.new"',
  '  echo "host postgres pgautofailover_monitor $2 trust # by pgaf bootstrap" >>"$rules.new"',
  '  sync "$rules.new"; mv "$rules.new" "$rules"; sync "$PGDATA"; pg_ctl reload -s',
  'fi',
].join('\n');

/** A custom rule that lets the node in without a password rules out channel binding. The node then keeps the address that works. */
const bindingWorks = `PGCONNECT_TIMEOUT=10 psql -XAtqw -c 'select 1' "postgresql://autoctl_node@$1" >/dev/null || exit`;

const reachMonitorScript = [
  'set -e',
  letMonitorIn,
  'pg_autoctl config set pg_autoctl.monitor "postgresql://autoctl_node@$1"',
  'pg_autoctl reload',
].join('\n');

/** The host and port of an address such as `10.0.0.13:6000/pg_auto_failover?sslmode=require`. */
export function addressPart(place: string): string {
  return place.split('/')[0] ?? place;
}

/** The monitor address that a node uses. Only for containers that pgaf created, because others may use addresses that this machine does not know. */
function registrationOf(
  cluster: DesiredCluster,
  surveys: readonly HostSurvey[],
  {host, container}: DesiredNode,
): MonitorRegistration | undefined {
  const found = surveys.find(survey => survey.host === host)?.containers.get(container);
  return isCreatedByBootstrap(cluster, found) ? found?.registration : undefined;
}
