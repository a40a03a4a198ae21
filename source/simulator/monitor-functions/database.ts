import type {ReplicationState} from '../../cluster/replication-state.ts';
import type {Engine} from '../engine/engine.ts';
import type {EventRow, FormationRow, MonitorRow} from './tables.ts';

/** The defaults of the `pgautofailover.*` settings, by name without the prefix, in milliseconds or bytes (pg_auto_failover.c). */
const defaultSettings: Readonly<Record<string, number>> = {
  health_check_period: 5000,
  health_check_timeout: 5000,
  health_check_max_retries: 2,
  health_check_retry_delay: 2000,
  node_considered_unhealthy_timeout: 20_000,
  primary_demote_timeout: 30_000,
  startup_grace_period: 10_000,
  enable_sync_wal_log_threshold: 16_777_216,
  promote_wal_log_threshold: 16_777_216,
};

/** The number of events that the simulated monitor keeps. The real monitor keeps all. */
const keptEvents = 20_000;

/** The monitor's tables and notifications. Everything between two commits is one transaction. */
export type MonitorDatabase = {
  settings: Record<string, number>;
  formations: FormationRow[];
  nodes: MonitorRow[];
  events: EventRow[];
  lastEventId: number;
  lastNodeId: number;
  /** The start time of the monitor's PostgreSQL. */
  startedAt: number;
  now(): number;
  setting(name: string): number;
  /** Whether the lease of a primary proves that it has stopped. */
  hasEndedLease(row: MonitorRow): boolean;
  formation(id: string): FormationRow | undefined;
  node(id: number): MonitorRow | undefined;
  /** The nodes of a group that are not being dropped, by id (AutoFailoverNodeGroup). */
  group(formation: string, group: number): readonly MonitorRow[];
  /** Adds a node's row. The rows stay sorted by id, because the first of equal candidates wins an election. */
  add(row: MonitorRow): void;
  remove(row: MonitorRow): void;
  /** Sends a notification on the channel `log`. */
  say(message: string): void;
  /** Inserts an event row, and sends a notification on the channel `state` (NotifyStateChange). */
  record(row: MonitorRow, description: string): void;
  /** Inserts an event row with a past time, without a notification. */
  recall(row: MonitorRow, at: number, description: string): void;
  /** Deletes the monitor's data, as when a new monitor replaces it. */
  clear(): void;
  /** Assigns a goal state to a node, and records the event (SetNodeGoalState). */
  assign(row: MonitorRow, state: ReplicationState, description: string): void;
  commit(): void;
  /** Returns a function that undoes all changes from now on. Event ids stay used up. */
  savepoint(): () => void;
};

export function createDatabase(
  engine: Engine,
  settings: Readonly<Record<string, number>>,
  changed: (row: MonitorRow) => void,
  hasEndedLease: (row: MonitorRow) => boolean,
): MonitorDatabase {
  const groups = new Map<string, MonitorRow[]>();
  const byId = new Map<number, MonitorRow>();
  let pending: {channel: 'state' | 'log'; payload: string}[] = [];
  let touched = new Set<MonitorRow>();
  const database: MonitorDatabase = {
    settings: {...defaultSettings, ...settings},
    formations: [],
    nodes: [],
    events: [],
    lastEventId: 0,
    lastNodeId: 0,
    startedAt: engine.now(),
    now: engine.now,
    hasEndedLease,
    setting: name => database.settings[name] ?? 0,
    formation: id => database.formations.find(row => row.formationid === id),
    node: id => byId.get(id),
    group(formation, group) {
      const key = `${formation} ${group}`;
      const known = groups.get(key);
      if (known !== undefined) return known;
      const rows = database.nodes.filter(
        row => row.formationid === formation && row.groupid === group && row.goalstate !== 'dropped',
      );
      groups.set(key, rows);
      return rows;
    },
    add(row) {
      database.nodes = [...database.nodes, row].sort((a, b) => a.nodeid - b.nodeid);
      byId.set(row.nodeid, row);
      groups.clear();
    },
    remove(row) {
      database.nodes = database.nodes.filter(other => other !== row);
      byId.delete(row.nodeid);
      groups.clear();
    },
    say(message) {
      pending.push({channel: 'log', payload: message});
    },
    record(row, description) {
      database.lastEventId += 1;
      database.events.push(eventOf(row, database.lastEventId, engine.now(), description));
      if (database.events.length > keptEvents * 1.25) database.events.splice(0, database.events.length - keptEvents);
      pending.push({channel: 'state', payload: statePayload(row)});
      touched.add(row);
    },
    recall(row, at, description) {
      database.lastEventId += 1;
      database.events.push(eventOf(row, database.lastEventId, at, description));
    },
    clear() {
      database.nodes = [];
      database.events = [];
      database.lastNodeId = 0;
      database.formations = [];
      byId.clear();
      groups.clear();
    },
    assign(row, state, description) {
      // A drop changes the group's members. So does a maintenance that overrides a pending drop, which returns the node to its group.
      if (state === 'dropped' || row.goalstate === 'dropped') groups.clear();
      row.goalstate = state;
      row.statechangetime = engine.now();
      database.record(row, description);
    },
    commit() {
      const [notifications, rows] = [pending, touched];
      pending = [];
      touched = new Set();
      const seen = new Set<string>();
      for (const {channel, payload} of notifications) {
        // PostgreSQL delivers identical notifications of one transaction only once.
        if (seen.has(channel + payload)) continue;
        seen.add(channel + payload);
        engine.emit({kind: 'notification', at: engine.now(), channel, payload});
      }
      for (const row of rows) changed(row);
    },
    savepoint() {
      const rows = database.nodes.map(row => [row, {...row}] as const);
      const formations = database.formations.map(row => [row, {...row}] as const);
      const newest = database.events.at(-1);
      const pendingCount = pending.length;
      return () => {
        database.nodes = rows.map(([row, before]) => Object.assign(row, before));
        byId.clear();
        for (const row of database.nodes) byId.set(row.nodeid, row);
        database.formations = formations.map(([row, before]) => Object.assign(row, before));
        while (database.events.length > 0 && database.events.at(-1) !== newest) database.events.pop();
        pending.length = pendingCount;
        touched = new Set();
        groups.clear();
      };
    },
  };
  return database;
}

function eventOf(row: MonitorRow, eventid: number, eventtime: number, description: string): EventRow {
  return {
    eventid,
    eventtime,
    formationid: row.formationid,
    nodeid: row.nodeid,
    groupid: row.groupid,
    nodename: row.nodename,
    nodehost: row.nodehost,
    nodeport: row.nodeport,
    reportedstate: row.reportedstate,
    goalstate: row.goalstate,
    reportedrepstate: row.reportedrepstate,
    reportedtli: row.reportedtli,
    reportedlsn: row.reportedlsn,
    candidatepriority: row.candidatepriority,
    replicationquorum: row.replicationquorum,
    description,
  };
}

/** The payload of a `state` notification. The real monitor also omits the space after "health": (notifications.c). */
function statePayload(row: MonitorRow): string {
  const health = row.health === 1 ? 'good' : row.health === 0 ? 'bad' : 'unknown';
  return (
    `{"type": "state", "formation": ${JSON.stringify(row.formationid)}, "groupId": ${row.groupid}, "nodeId": ${row.nodeid}, ` +
    `"name": ${JSON.stringify(row.nodename)}, "host": ${JSON.stringify(row.nodehost)}, "port": ${row.nodeport}, ` +
    `"reportedState": "${row.reportedstate}", "goalState": "${row.goalstate}", "health":"${health}"}`
  );
}
