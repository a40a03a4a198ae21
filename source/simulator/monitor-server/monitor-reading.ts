import {guardRevision} from '../../monitor/election-guard.ts';
import {eventPage} from '../../monitor/reading-query.ts';
import type {World} from '../model/world.ts';
import {type EventRow, lsnText, type MonitorRow} from '../monitor-functions/tables.ts';

/** The number of events that the first reading of the monitor returns. */
const firstEvents = 200;

/** The JSON result of `readingQuery` on the simulated monitor. The query's parameters are the formation and the last known event id. */
export function monitorReading(world: World, formation: string, afterEvent: number): unknown {
  const {monitor} = world;
  const now = world.now();
  const nodes = monitor.nodes(formation);
  const lastEvent = monitor.lastEventId();
  const elsewhere = monitor
    .nodes()
    .filter(row => row.formationid !== formation)
    .map(row => ({id: row.nodeid, formation: row.formationid}));
  return {
    version: monitor.version,
    server_time: now,
    uptime: (now - monitor.startedAt()) / 1000,
    formation: monitor.formations().find(row => row.formationid === formation) ?? null,
    formations: monitor
      .formations()
      .map(row => row.formationid)
      .sort(),
    settings: Object.fromEntries(shownSettings.map(name => [name, settingText(name, monitor.settings()[name])])),
    nodes: nodes.toSorted((a, b) => a.nodeid - b.nodeid).map(row => nodeJson(row, now)),
    elsewhere: elsewhere.length === 0 ? null : elsewhere,
    event_table: {rows: lastEvent, bytes: Math.ceil(lastEvent / 30) * 8192},
    guard_revision: guardRevision,
    guard_enabled: true,
    lease: true,
    connections: 1,
    most_connections: 97,
    last_event: lastEvent === 0 ? null : lastEvent,
    events: pageOf(world, formation, afterEvent).map(eventJson),
  };
}

/** The settings `pgautofailover.*` that pg_settings lists. */
export const shownSettings = [
  'health_check_period',
  'health_check_timeout',
  'health_check_max_retries',
  'health_check_retry_delay',
  'node_considered_unhealthy_timeout',
  'primary_demote_timeout',
  'startup_grace_period',
  'enable_sync_wal_log_threshold',
  'promote_wal_log_threshold',
];

/** A setting as SHOW prints it: times with the largest unit that fits, counts and bytes bare. Null when it is not known. */
export function settingText(name: string, value: number | undefined): string | null {
  if (value === undefined) return null;
  if (!/(_period|_timeout|_delay)$/.test(name)) return String(value);
  for (const [unit, length] of [
    ['d', 86_400_000],
    ['h', 3_600_000],
    ['min', 60_000],
    ['s', 1000],
  ] as const) {
    if (value !== 0 && value % length === 0) return `${value / length}${unit}`;
  }
  return value === 0 ? '0' : `${value}ms`;
}

/** Formats an event row as to_jsonb does. */
function eventJson(row: EventRow): Record<string, unknown> {
  return {...row, eventtime: isoText(row.eventtime), reportedlsn: lsnText(row.reportedlsn), at: row.eventtime};
}

/** Formats a time as PostgreSQL's JSON does: `2026-11-24T14:39:43.279+00:00`. */
function isoText(at: number): string {
  return `${new Date(at).toISOString().slice(0, -1)}+00:00`;
}

function nodeJson(row: MonitorRow, now: number): Record<string, unknown> {
  return {
    ...row,
    reportedlsn: lsnText(row.reportedlsn),
    reporttime: isoText(row.reporttime),
    walreporttime: isoText(row.walreporttime),
    healthchecktime: isoText(row.healthchecktime),
    statechangetime: isoText(row.statechangetime),
    report_age: (now - row.reporttime) / 1000,
    health_age: (now - row.healthchecktime) / 1000,
    state_age: (now - row.statechangetime) / 1000,
  };
}

function pageOf(world: World, formation: string, afterEvent: number): readonly EventRow[] {
  const events = world.monitor.events(Math.max(0, afterEvent)).filter(row => row.formationid === formation);
  return afterEvent < 0 ? events.slice(-firstEvents) : events.slice(0, eventPage);
}
