import {
  type MonitorAnswer,
  type MonitorCall,
  type MonitorFunctionOutcome,
  type NoticeSender,
  refusal,
  type ServerNotice,
  sqlState,
} from './answer.ts';
import type {MonitorDatabase} from './database.ts';
import {logged} from './election.ts';
import {failOver, promoteNode} from './failover-functions.ts';
import {othersOf, primaryOf} from './find-nodes.ts';
import {startMaintenance, stopMaintenance} from './maintenance-functions.ts';
import {isCurrent} from './node-predicates.ts';
import {proceedGroup, removeRow} from './rules.ts';
import {setNumberSyncStandbys, setPriority, setQuorum} from './settings-functions.ts';
import {nodeText} from './tables.ts';

/** Calls one of the functions that the monitor offers (node_active_protocol.c), in a transaction of its own. */
export function callFunction(database: MonitorDatabase, call: MonitorCall): MonitorAnswer {
  const notices: ServerNotice[] = [];
  const undo = database.savepoint();
  const result = dispatch(database, call, notice => notices.push(notice));
  if ('error' in result) undo();
  database.commit();
  return 'error' in result ? {ok: false, error: result.error, notices} : {ok: true, value: result.value, notices};
}

function dispatch(database: MonitorDatabase, call: MonitorCall, notify: NoticeSender): MonitorFunctionOutcome {
  switch (call.call) {
    case 'create_formation':
      return createFormation(database, call.formation);
    case 'perform_failover':
      return failOver(database, call.formation, call.group);
    case 'perform_promotion':
      return promoteNode(database, call.formation, call.node, notify);
    case 'start_maintenance':
      return startMaintenance(database, call.nodeId, notify);
    case 'stop_maintenance':
      return stopMaintenance(database, call.nodeId);
    case 'set_node_candidate_priority':
      return setPriority(database, call.formation, call.node, call.priority, notify);
    case 'set_node_replication_quorum':
      return setQuorum(database, call.formation, call.node, call.quorum);
    case 'set_formation_number_sync_standbys':
      return setNumberSyncStandbys(database, call.formation, call.standbys);
    case 'zero_sync_standbys':
      Object.assign(database.formation(call.formation) ?? {}, {number_sync_standbys: 0});
      return {value: null};
    case 'remove_node':
      return removeNode(database, call.nodeId, call.force);
  }
}

function createFormation(database: MonitorDatabase, formationid: string): MonitorFunctionOutcome {
  if (database.formation(formationid) !== undefined)
    return refusal('duplicate key value violates unique constraint "formation_pkey"', {code: '23505'});
  database.formations.push({
    formationid,
    kind: 'pgsql',
    dbname: 'postgres',
    opt_secondary: true,
    number_sync_standbys: 0,
  });
  return {value: null};
}

function removeNode(database: MonitorDatabase, nodeId: number, force: boolean): MonitorFunctionOutcome {
  const row = database.node(nodeId);
  if (row === undefined) {
    return refusal(`couldn't find node with nodeid ${nodeId}`, {code: sqlState.undefinedObject});
  }
  const group = database.group(row.formationid, row.groupid);
  const wasPrimary = primaryOf([row]) !== undefined;
  const others = othersOf(group, row);
  if (isCurrent(row, 'dropped') || force) {
    removeRow(database, row);
    return {value: true};
  }
  if (row.goalstate === 'dropped') return {value: true};
  if (wasPrimary) {
    for (const other of others) {
      if (['prepare_maintenance', 'wait_maintenance', 'maintenance'].includes(other.goalstate)) continue;
      const message = `Setting goal state of ${nodeText(other)} to report_lsn after primary node removal.`;
      database.assign(other, 'report_lsn', logged(database, message));
    }
  }
  const from = `from formation "${row.formationid}" and group ${row.groupid}`;
  const message = `Setting goal state of ${nodeText(row)} ${from} to "dropped" to implement node removal.`;
  database.assign(row, 'dropped', logged(database, message));
  lowerSyncStandbys(database, row.formationid, others.filter(other => other.replicationquorum).length - 1);
  if (wasPrimary) {
    const [first] = others;
    const error = first === undefined ? undefined : proceedGroup(database, first);
    return error === undefined ? {value: true} : {error};
  }
  const primary = primaryOf(others);
  if (primary === undefined) return {value: true};
  const goal = primary.goalstate;
  const error = proceedGroup(database, primary);
  if (error !== undefined) return {error};
  if (primary.goalstate === goal && goal !== 'apply_settings') {
    const why = `after removing standby ${nodeText(row)} from formation ${row.formationid}.`;
    database.assign(
      primary,
      'apply_settings',
      logged(database, `Setting goal state of ${nodeText(primary)} to apply_settings ${why}`),
    );
  }
  return {value: true};
}

function lowerSyncStandbys(database: MonitorDatabase, formation: string, quorum: number): void {
  const row = database.formation(formation);
  if (row === undefined || quorum >= row.number_sync_standbys + 1) return;
  row.number_sync_standbys = Math.max(0, quorum - 1);
  database.say(
    `Setting number_sync_standbys to ${row.number_sync_standbys} for formation "${formation}" ` +
      `now that we have ${quorum} standby nodes set with replication-quorum.`,
  );
}
