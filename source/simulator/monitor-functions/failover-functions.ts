import {type MonitorFunctionOutcome, type NoticeSender, refusal, sqlState} from './answer.ts';
import type {MonitorDatabase} from './database.ts';
import {logged, priorityIncrement} from './election.ts';
import {othersOf} from './find-nodes.ts';
import {canInitiateFailover, isCurrent} from './node-predicates.ts';
import {proceedGroup} from './rules.ts';
import {unknownNode} from './settings-functions.ts';
import {lsnText, type MonitorRow, nodeText} from './tables.ts';

/** Simulates the monitor's `perform_failover`. With three or more nodes, it only checks that there is a primary. */
export function failOver(database: MonitorDatabase, formation: string, group: number): MonitorFunctionOutcome {
  const rows = database.group(formation, group);
  if (rows.length < 2) {
    return refusal(
      `cannot fail over: group ${group} in formation ${formation} currently has ${rows.length} node registered`,
      {detail: 'At least 2 nodes are required to implement a failover'},
    );
  }
  const primary = rows.find(row => canInitiateFailover(row.goalstate) && row.reportedstate === row.goalstate);
  if (primary === undefined) {
    return refusal(`couldn't find the primary node in formation "${formation}", group ${group}`);
  }
  const [standby] = othersOf(rows, primary);
  if (standby === undefined) {
    const where = `in formation "${formation}", group ${group} with primary node ${nodeText(primary)}`;
    return refusal(`couldn't find the standby node ${where}`);
  }
  if (rows.length === 2) return failOverTo(database, primary, standby);
  const where = `${nodeText(primary)}at LSN ${lsnText(primary.reportedlsn)}`;
  const message = `Setting goal state of ${where} to draining after a user-initiated failover.`;
  database.assign(primary, 'draining', logged(database, message));
  changePriority(database, primary, -priorityIncrement);
  const error = proceedGroup(database, standby);
  return error === undefined ? {value: null} : {error};
}

/** Simulates the monitor's `perform_promotion`, which returns false when the node is the primary already. */
export function promoteNode(
  database: MonitorDatabase,
  formation: string,
  node: string,
  notify: NoticeSender,
): MonitorFunctionOutcome {
  const row = database.nodes.find(each => each.formationid === formation && each.nodename === node);
  if (row === undefined) return unknownNode(formation, node);
  if (isCurrent(row, 'single', 'primary')) {
    const message = `cannot perform promotion: node ${node} in formation ${formation} is already a primary.`;
    notify({severity: 'NOTICE', message});
    return {value: false};
  }
  if (!isCurrent(row, 'secondary', 'report_lsn')) {
    const states = `has reported state "${row.reportedstate}" and is assigned state "${row.goalstate}"`;
    const only = 'promotion can only be performed when in state "secondary".';
    const message = `cannot perform promotion: node ${node} in formation ${formation} ${states}, ${only}`;
    return refusal(message, {code: sqlState.objectNotInPrerequisiteState});
  }
  if (database.group(formation, row.groupid).length > 2) changePriority(database, row, priorityIncrement);
  const result = failOver(database, formation, row.groupid);
  return 'error' in result ? result : {value: true};
}

function failOverTo(database: MonitorDatabase, primary: MonitorRow, standby: MonitorRow): MonitorFunctionOutcome {
  if (standby.goalstate !== 'secondary') {
    const why = 'which prevents the node for being a failover candidate';
    return refusal(`standby ${nodeText(standby)} is in state "${standby.goalstate}", ${why}`);
  }
  if (!isCurrent(primary, 'primary') || !isCurrent(standby, 'secondary')) {
    const states = (row: MonitorRow) =>
      `${nodeText(row)} has reported state "${row.reportedstate}" and is assigned state "${row.goalstate}"`;
    return refusal('cannot fail over: primary node is not in a stable state', {
      detail: `${states(primary)}, and ${states(standby)}`,
      hint: 'a stable state must be observed to perform a manual failover',
    });
  }
  const both = `${nodeText(primary)} to draining and ${nodeText(standby)} to prepare_promotion`;
  const message = logged(database, `Setting goal state of ${both} after a user-initiated failover.`);
  database.assign(primary, 'draining', message);
  database.assign(standby, 'prepare_promotion', message);
  return {value: null};
}

function changePriority(database: MonitorDatabase, row: MonitorRow, by: number): void {
  row.candidatepriority += by;
  database.record(
    row,
    logged(database, `Updating candidate priority to ${row.candidatepriority} for ${nodeText(row)}`),
  );
}
