import {synchronousStandbyNames} from '../cluster/analysis/replication/standby-names.ts';
import {parseLsn} from '../cluster/lsn.ts';
import {parseReplicationState} from '../cluster/replication-state.ts';
import {
  type ClusterEvent,
  defaultMonitorSettings,
  type MonitorNode,
  type MonitorReading,
  type MonitorSettings,
} from '../cluster/servers/monitor-reading.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import {type JsonObject, number, record} from '../text/json.ts';
import {guardedVersions, guardRevision} from './election-guard.ts';
import {eventDescription} from './event-description.ts';

/** The parsed result of `readingQuery`: the cluster's state, and the next events, oldest first. */
export type ParsedReading = {
  reading: MonitorReading;
  events: readonly ClusterEvent[];
  /** The newest event id of any formation; 0 if there is none. An id that is smaller than before means that the monitor was replaced. */
  lastEventId: number;
};

/** Parses the JSON of `readingQuery`. If the formation does not exist, returns a problem that lists the existing formations. */
export function parseReading(json: unknown, formation: string): Outcome<ParsedReading> {
  const row = record(json);
  const version = text(row.version);
  if (version === undefined) {
    return bad('monitor-schema', 'the extension pgautofailover is not installed in this database', {
      remedy: 'check the port and the database of the monitor in the configuration',
    });
  }
  const known = record(row.formation);
  if (text(known.formationid) === undefined) {
    const names = list(row.formations).map(name => String(name));
    return bad('formation-unknown', `the monitor has no formation "${formation}"`, {
      remedy: names.length === 0 ? 'no formation exists yet' : `set formation to one of: ${names.join(', ')}`,
    });
  }
  const numberSyncStandbys = number(known.number_sync_standbys) ?? 0;
  const nodes = list(row.nodes).map(node => parseNode(record(node)));
  return good({
    reading: {
      version,
      serverTime: number(row.server_time) ?? Number.NaN,
      uptimeSeconds: number(row.uptime) ?? Number.NaN,
      formation: {
        name: formation,
        kind: text(known.kind) ?? 'pgsql',
        databaseName: text(known.dbname) ?? 'postgres',
        numberSyncStandbys,
      },
      synchronousStandbyNames: synchronousStandbyNames(
        nodes.filter(node => node.group === 0),
        numberSyncStandbys,
      ),
      settings: {...parseSettings(record(row.settings)), ...(row.lease === true ? {isAskedForLease: true} : {})},
      nodes,
      ...parseSurroundings(row),
      ...parseGuard(row, version),
    },
    events: list(row.events).map(event => parseEvent(record(event))),
    lastEventId: number(row.last_event) ?? 0,
  });
}

function parseSurroundings(row: JsonObject): Pick<MonitorReading, 'elsewhere' | 'eventTable' | 'connections'> {
  const [used, allowed] = [number(row.connections), number(row.most_connections)];
  const table = record(row.event_table);
  const [rows, bytes] = [number(table.rows), number(table.bytes)];
  const elsewhere = list(row.elsewhere)
    .map(record)
    .flatMap(node => {
      const [id, formation] = [number(node.id), text(node.formation)];
      return id === undefined || formation === undefined ? [] : [{id, formation}];
    });
  return {
    ...(used === undefined || allowed === undefined ? {} : {connections: {used, allowed}}),
    ...(elsewhere.length === 0 ? {} : {elsewhere}),
    ...(rows === undefined || bytes === undefined ? {} : {eventTable: {rows, bytes}}),
  };
}

function parseGuard(row: JsonObject, version: string): Pick<MonitorReading, 'electionGuard'> {
  const revision = number(row.guard_revision);
  if (revision === undefined) return {};
  const isEnabled = row.guard_enabled === true;
  if (!guardedVersions.includes(version)) return {electionGuard: isEnabled ? 'current' : 'unsupported'};
  if (!isEnabled) return {electionGuard: revision < 0 ? 'missing' : 'disabled'};
  return {electionGuard: revision < guardRevision ? 'outdated' : 'current'};
}

function parseNode(row: JsonObject): MonitorNode {
  return {
    id: number(row.nodeid) ?? 0,
    name: text(row.nodename) ?? '?',
    host: text(row.nodehost) ?? '?',
    port: number(row.nodeport) ?? 0,
    group: number(row.groupid) ?? 0,
    reportedState: parseReplicationState(text(row.reportedstate) ?? ''),
    assignedState: parseReplicationState(text(row.goalstate) ?? ''),
    postgresRunning: row.reportedpgisrunning === true,
    replicationState: text(row.reportedrepstate) ?? 'unknown',
    timeline: number(row.reportedtli) ?? 0,
    lsn: parseLsn(text(row.reportedlsn)),
    reportLacksLsn: Date.parse(text(row.walreporttime) ?? '') < Date.parse(text(row.reporttime) ?? ''),
    health: parseHealth(number(row.health)),
    candidatePriority: number(row.candidatepriority) ?? 0,
    replicationQuorum: row.replicationquorum === true,
    systemIdentifier: text(row.sysidentifier),
    nodeCluster: text(row.nodecluster) ?? 'default',
    reportAgeSeconds: age(row.report_age) ?? Number.POSITIVE_INFINITY,
    healthAgeSeconds: age(row.health_age),
    stateAgeSeconds: age(row.state_age) ?? 0,
  };
}

function parseEvent(row: JsonObject): ClusterEvent {
  const event = {
    id: number(row.eventid) ?? 0,
    at: Math.round(number(row.at) ?? Number.NaN),
    group: number(row.groupid) ?? 0,
    nodeId: number(row.nodeid) ?? 0,
    nodeName: text(row.nodename) ?? '?',
    reportedState: parseReplicationState(text(row.reportedstate) ?? ''),
    assignedState: parseReplicationState(text(row.goalstate) ?? ''),
    timeline: number(row.reportedtli) ?? 0,
    lsn: parseLsn(text(row.reportedlsn)),
    candidatePriority: number(row.candidatepriority) ?? 0,
    replicationQuorum: row.replicationquorum === true,
  };
  return {...event, description: eventDescription(event, text(row.description) ?? '', text(row.rule_section))};
}

function parseHealth(health: number | undefined): MonitorNode['health'] {
  if (health === 1) return 'good';
  return health === 0 ? 'bad' : 'unknown';
}

function parseSettings(row: JsonObject): MonitorSettings {
  const setting = (name: string, otherwise: number) => parseSetting(text(row[name])) ?? otherwise;
  const defaults = defaultMonitorSettings;
  return {
    healthCheckPeriod: setting('health_check_period', defaults.healthCheckPeriod),
    healthCheckTimeout: setting('health_check_timeout', defaults.healthCheckTimeout),
    healthCheckMaxRetries: setting('health_check_max_retries', defaults.healthCheckMaxRetries),
    healthCheckRetryDelay: setting('health_check_retry_delay', defaults.healthCheckRetryDelay),
    nodeConsideredUnhealthyTimeout: setting(
      'node_considered_unhealthy_timeout',
      defaults.nodeConsideredUnhealthyTimeout,
    ),
    primaryDemoteTimeout: setting('primary_demote_timeout', defaults.primaryDemoteTimeout),
    startupGracePeriod: setting('startup_grace_period', defaults.startupGracePeriod),
    enableSyncWalLogThreshold: setting('enable_sync_wal_log_threshold', defaults.enableSyncWalLogThreshold),
    promoteWalLogThreshold: setting('promote_wal_log_threshold', defaults.promoteWalLogThreshold),
  };
}

const units: Record<string, number> = {
  '': 1,
  ms: 1,
  s: 1000,
  min: 60_000,
  h: 3_600_000,
  d: 86_400_000,
  B: 1,
  kB: 1024,
  MB: 1024 ** 2,
  GB: 1024 ** 3,
};

/** Parses a setting as SHOW prints it (`20s`, `1min`, `16MB`, `5000`) into milliseconds or bytes. */
export function parseSetting(value: string | undefined): number | undefined {
  const match = /^(-?\d+(?:\.\d+)?)\s*([a-zA-Z]*)$/.exec(value ?? '');
  const unit = units[match?.[2] ?? '?'];
  return match === null || unit === undefined ? undefined : Number(match[1]) * unit;
}

function list(value: unknown): unknown[] {
  return Array.isArray(value) ? value : [];
}

function text(value: unknown): string | undefined {
  return typeof value === 'string' ? value : undefined;
}

/** An age in seconds. A negative value, from a clock that was set back, becomes 0. Undefined for a node that has never reported. */
function age(value: unknown): number | undefined {
  const seconds = number(value);
  return seconds === undefined ? undefined : Math.max(0, seconds);
}
