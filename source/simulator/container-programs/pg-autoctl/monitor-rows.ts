import {canTakeWrites} from '../../../cluster/replication-state.ts';
import type {World} from '../../model/world.ts';
import {lsnText, type MonitorRow} from '../../monitor-functions/tables.ts';

type Values = Record<string, string | number | boolean | null>;

/** Rows of `current_state()`, which `pg_autoctl show state --json` prints as they are. */
export function currentStateValues(row: MonitorRow, kind: string): Values {
  return {
    formation_kind: kind,
    nodename: row.nodename,
    nodehost: row.nodehost,
    nodeport: row.nodeport,
    group_id: row.groupid,
    node_id: row.nodeid,
    current_group_state: row.reportedstate,
    assigned_group_state: row.goalstate,
    candidate_priority: row.candidatepriority,
    replication_quorum: row.replicationquorum,
    reported_tli: row.reportedtli,
    reported_lsn: lsnText(row.reportedlsn),
    health: row.health,
    nodecluster: row.nodecluster,
  };
}

/** Rows of `formation_settings()`. */
export function formationSettingsValues(world: World, formation: string): Values[] {
  const {monitor} = world;
  const nodes = monitor.nodes(formation);
  const number = monitor.formations().find(row => row.formationid === formation)?.number_sync_standbys ?? 0;
  const none = {group_id: null, node_id: null, nodename: formation};
  return [
    {context: 'formation', ...none, setting: 'number_sync_standbys', value: String(number)},
    ...nodes
      .filter(row => canTakeWrites(row.goalstate))
      .map(row => ({
        context: 'primary',
        group_id: row.groupid,
        node_id: row.nodeid,
        nodename: row.nodename,
        setting: 'synchronous_standby_names',
        value: `'${monitor.synchronousStandbyNames(formation, row.groupid)}'`,
      })),
    ...nodes.map(row => nodeSetting(row, 'replication quorum', row.replicationquorum ? 'true' : 'false')),
    ...nodes.map(row => nodeSetting(row, 'candidate priority', String(row.candidatepriority))),
  ];
}

function nodeSetting(row: MonitorRow, setting: string, value: string): Values {
  return {
    context: 'node',
    group_id: row.groupid,
    node_id: row.nodeid,
    nodename: row.nodename,
    setting,
    value,
  };
}

/** Simulates the monitor's `formation_uri()`, which returns the connection string for applications. */
export function formationUri(world: World, formation: string): string {
  const hosts = world.monitor
    .nodes(formation)
    .filter(row => row.goalstate !== 'dropped')
    .map(row => `${row.nodehost}:${row.nodeport}`);
  const database = world.monitor.formations().find(row => row.formationid === formation)?.dbname ?? 'postgres';
  return `postgres://${hosts.join(',')}/${database}?target_session_attrs=read-write&sslmode=prefer`;
}
