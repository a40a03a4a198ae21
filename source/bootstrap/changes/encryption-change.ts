import type {Action, Check, CommandStep, Plan, Progress, Situation, Step} from '../../actions/action.ts';
import {isHealthyStandby, monitorOf, nodeNamed, primaryOf, standbysOf} from '../../actions/checks/cluster-facts.ts';
import {primaryIsStable, quorumReports, withMonitor} from '../../actions/checks/guards.ts';
import {allInAssignedState, bothDone} from '../../actions/procedures/procedure.ts';
import {dockerExec, dockerOn} from '../../docker/container-command.ts';
import {certificateInside, sslMode, sslOptions, sslParameters} from '../files/certificates.ts';
import type {DesiredCluster, DesiredContainer, DesiredNode} from '../files/desired-cluster.ts';
import {monitorAddress} from '../files/monitor-address.ts';
import {onlyEncrypted, writeHba} from '../files/pg-hba.ts';
import {writeCommand} from '../files/write-file.ts';
import {applicationFileSteps} from '../plan/steps/application-steps.ts';
import {asEncryptedNow, encryptingLess, encryptionNow, serverHas, sslOf} from '../survey/encryption.ts';
import type {HostSurvey} from '../survey/host/facts.ts';
import {primaryIn} from './application-password.ts';
import {allReported, keeperChange} from './reconfigure-keepers.ts';

/** The containers whose TLS setting is weaker than the configured one, or that accept connections without encryption. */
export function leftToEncrypt(cluster: DesiredCluster, surveys: readonly HostSurvey[]): readonly DesiredContainer[] {
  if (cluster.settings.ssl === 'none') return [];
  const less = encryptingLess(cluster, surveys);
  return [cluster.monitor, ...cluster.nodes].filter(
    each => less.includes(each) || encryptionNow(surveys, each)?.letsPlainIn === true,
  );
}

/**
 * Turns TLS on, or makes it stricter, without downtime. First every server offers TLS, which takes a reload; clients connect as before, even after a
 * failover. Then every node connects only with TLS, for which pg_auto_failover restarts PostgreSQL on each standby in turn, but not on the primary.
 * Last, every server refuses connections without TLS.
 */
export function encryptionChange(cluster: DesiredCluster, surveys: readonly HostSurvey[]): Action {
  return keeperChange(
    {
      id: 'bootstrap-ssl',
      usage: 'enable-tls',
      title: 'Encryption',
      help: 'encrypt the connections of a running cluster without downtime',
      tier: 'service',
    },
    cluster,
    situation => plan(situation, cluster, surveys),
    primary => `${primary}, its standbys and the monitor now use ssl: ${cluster.settings.ssl}`,
  );
}

function plan(situation: Situation, cluster: DesiredCluster, surveys: readonly HostSurvey[]): Plan {
  const reading = monitorOf(situation);
  const steps = stepsOf(situation, cluster, surveys);
  const alone = reading !== undefined && standbysOf(reading, primaryOf(reading)).length < 2;
  const {ssl} = cluster.settings;
  const was = asEncryptedNow(cluster, surveys).settings.ssl;
  return {
    meaning: [
      was === ssl
        ? `${cluster.formation} no longer accepts unencrypted connections (ssl: ${ssl})`
        : `connections of ${cluster.formation} change from ssl: ${was} to ssl: ${ssl}`,
      'PostgreSQL restarts on each standby, one after the other, but not on the primary or the monitor',
      alone ? 'commits wait for some seconds while the only standby restarts' : 'writes continue',
      'open connections stay as they are; new ones have to be encrypted (not sslmode=disable)',
      'to resume after an interruption: the same command',
    ],
    steps,
    confirmation: cluster.name,
    usualSeconds: 30,
    budgetSeconds: 600,
  };
}

function stepsOf(situation: Situation, cluster: DesiredCluster, surveys: readonly HostSurvey[]): readonly Step[] {
  const {monitor, settings} = cluster;
  const {ssl} = settings;
  const primary = primaryIn(situation, cluster);
  if (primary === undefined) return [];
  const registered = cluster.nodes.filter(node => nodeNamed(situation, node.container) !== undefined);
  const standbysFirst = [...registered.filter(node => node !== primary), primary];
  const less = encryptingLess(cluster, surveys);
  const isLess = (each: DesiredContainer) => less.includes(each);
  const running = (
    {host, container}: DesiredContainer,
    title: string,
    script: string,
    ...words: readonly string[]
  ): CommandStep => ({
    kind: 'command',
    host,
    argv: dockerExec(dockerOn(situation.docker, host), container, ['sh', '-c', script, 'ssl', ...words], {
      interactive: true,
    }),
    title,
  });
  const enabling = (each: DesiredContainer, title: string, options: string): CommandStep =>
    running(each, title, enableScript, String(each.port), certificateInside(ssl) ?? '', ...options.split(' '));
  return [
    ...[monitor].filter(isLess).map(each => enabling(each, `${each.container} offers TLS`, sslOptions({ssl}))),
    ...registered.flatMap(node => {
      const now = encryptionNow(surveys, node);
      if (now === undefined || !isLess(node) || serverHas(now, ssl)) return [];
      return [enabling(node, `${node.container} offers TLS`, sslOptions({ssl}, sslMode(sslOf(now))))];
    }),
    ...registered.filter(isLess).map(node => {
      const servers = registered.filter(other => other !== node).map(other => replicationTo(cluster, other));
      const title = `${node.container} can connect to the others with sslmode=${sslMode(ssl)}`;
      return running(node, title, reachScript, `postgresql://autoctl_node@${monitorAddress(cluster)}`, ...servers);
    }),
    ...standbysFirst.filter(isLess).map(node => ({
      ...running(
        node,
        `${node.container} connects only with sslmode=${sslMode(ssl)}`,
        demandScript,
        ...[String(node.port), sslMode(ssl), ...sslOptions({ssl}).split(' ')],
      ),
      // Check right before each step, because the previous step may have just restarted another standby.
      preflight: (now: Situation) => quorumOf(now),
      until: (before: Situation, now: Situation) =>
        bothDone(allReported(before, now), () => bothDone(serves(now, node), () => allInAssignedState(now))),
    })),
    ...[monitor, ...registered].map((each): CommandStep => {
      const {argv, input} = writeHba(cluster, each, onlyEncrypted);
      const title = `pg_hba.conf of ${each.container} accepts only TLS connections`;
      return {
        kind: 'command',
        host: each.host,
        argv: dockerExec(dockerOn(situation.docker, each.host), each.container, argv, {interactive: true}),
        input,
        title,
      };
    }),
    ...applicationFileSteps(cluster, surveys).map(
      ({host, path, content}): CommandStep => ({
        kind: 'command',
        host,
        argv: writeCommand(path, content, '077'),
        input: content,
        title: `${path} tells the application to use TLS`,
      }),
    ),
  ];
}

function quorumOf(now: Situation): readonly Check[] {
  return withMonitor(now, reading => {
    const primary = primaryOf(reading);
    return [primaryIsStable(now, primary), ...quorumReports(now, reading, primary)];
  });
}

function serves(now: Situation, {container}: DesiredNode): Progress {
  const reading = monitorOf(now);
  const node = nodeNamed(now, container);
  if (reading === undefined || node === undefined) return {state: 'pending', waitingFor: 'the monitor to answer'};
  const primary = primaryOf(reading);
  return node === primary || isHealthyStandby(now, primary, node)
    ? {state: 'done', message: `${container} is up`}
    : {state: 'pending', waitingFor: `${container} to stream`};
}

/** The connection string with which a standby reaches another node. The password comes from ~/.pgpass. */
function replicationTo({settings}: DesiredCluster, {address, port}: DesiredContainer): string {
  const ssl = sslParameters(settings).replaceAll('&', ' ');
  return `host=${address} port=${port} user=pgautofailover_replicator replication=true ${ssl}`;
}

// Each script below is one line, so that the user can paste it as shown.
const ask = 'ask() { psql -XAtq -p "$port" -d template1 -c "$1" 2>/dev/null; };';
const waiting = (query: string, problem: string) => [
  `left=60; until [ "$(ask "${query}")" = t ]; do`,
  `[ "$left" -gt 0 ] || { echo "${problem}" >&2; exit 1; }; left=$((left - 1)); sleep 1; done`,
];

/** A script that turns TLS on. Arguments: the port, the certificate that the server should have (empty: any), and the options of pg_autoctl. */
export const enableScript = [
  'set -e; port=$1; certificate=$2; shift 2;',
  ask,
  'pg_autoctl enable ssl "$@";',
  ...waiting(
    "select current_setting('ssl')::bool and '$certificate' in ('', current_setting('ssl_cert_file'))",
    'PostgreSQL does not offer TLS: its log says why',
  ),
].join(' ');

/** A script that tries connections. Arguments: the connection strings of the monitor and of the nodes that a standby may replicate from. */
const reachScript = [
  'set -e; psql -XAtq -c "select 1" "$1" >/dev/null; shift;',
  'for place do psql -XAtq -c IDENTIFY_SYSTEM "$place" >/dev/null; done',
].join(' ');

/**
 * A script that makes a node require TLS. Arguments: the port, the sslmode, and the options of pg_autoctl. If pg_autoctl cannot reach the
 * monitor with the new URI, it keeps the old one and says so only in its log. Its configuration cannot be read while the keeper rewrites it.
 */
export const demandScript = [
  'set -e; port=$1; mode=$2; shift 2;',
  ask,
  'pg_autoctl enable ssl "$@";',
  'left=5; until pg_autoctl config get pg_autoctl.monitor | grep -qF "sslmode=$mode"; do',
  '[ "$left" -gt 0 ] || { echo "the monitor could not be reached with sslmode=$mode" >&2; exit 1; }; left=$((left - 1)); sleep 1; done;',
  ...waiting(
    "select not pg_is_in_recovery() or exists (select from pg_stat_wal_receiver where status = 'streaming' and conninfo like '%sslmode=$mode%')",
    'it does not stream with this sslmode: the log of its PostgreSQL says why',
  ),
].join(' ');
