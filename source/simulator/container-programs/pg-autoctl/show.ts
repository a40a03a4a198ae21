import type {ReplicationState} from '../../../cluster/replication-state.ts';
import {monitorUri} from '../../model/machines/paths.ts';
import {lsnText} from '../../monitor-functions/tables.ts';
import {type AutoctlCommand, exitCode} from './autoctl-command.ts';
import {monitorReached} from './monitor-link.ts';

/** `pg_autoctl show state`: prints the nodes as the monitor sees them. */
export async function showState(command: AutoctlCommand): Promise<number> {
  if (!(await monitorReached(command))) {
    await command.log('ERROR', 'Failed to retrieve current state from the monitor');
    return exitCode.monitor;
  }
  const nodes = command.place.world.monitor.nodes(command.formation);
  const hasGroups = nodes.some(row => row.groupid > 0);
  const rows = nodes.map(row => [
    row.nodename,
    hasGroups ? `${row.groupid}/${row.nodeid}` : String(row.nodeid),
    `${row.nodehost}:${row.nodeport}`,
    `${String(row.reportedtli).padStart(3)}: ${lsnText(row.reportedlsn)}`,
    `${connection(row.reportedstate)}${row.health === 1 ? '' : row.health === 0 ? ' !' : ' ?'}`,
    row.reportedstate,
    row.goalstate,
  ]);
  await command.print(formatColumns(stateColumns, rows));
  return exitCode.ok;
}

const stateColumns = {
  Name: 4,
  Node: 5,
  'Host:Port': 10,
  'TLI: LSN': 9,
  Connection: 12,
  'Reported State': 19,
  'Assigned State': 19,
};

/** The "Connection" column of `show state` for a node in this state (nodestate_utils.c). */
function connection(state: ReplicationState): string {
  if (['single', 'wait_primary', 'primary', 'apply_settings', 'prepare_maintenance'].includes(state)) {
    return 'read-write';
  }
  return readOnlyStates.includes(state) ? 'read-only' : 'none';
}

const readOnlyStates: readonly string[] = [
  'catchingup',
  'secondary',
  'prepare_promotion',
  'stop_replication',
  'wait_maintenance',
  'report_lsn',
  'fast_forward',
  'join_secondary',
];

/** `pg_autoctl show uri`. With `--formation monitor`, the URI comes from the files, so PostgreSQL need not be running. */
export async function showUri(command: AutoctlCommand): Promise<number> {
  const {world} = command.place;
  if (command.formation === 'monitor') {
    await command.print(`${monitorUri(world)}\n`);
    return exitCode.ok;
  }
  if (!(await monitorReached(command))) return exitCode.monitor;
  const formations = world.monitor.formations().map(({formationid, dbname}) => {
    const nodes = world.monitor.nodes(formationid).filter(row => row.goalstate !== 'dropped');
    const hosts = nodes.map(row => `${row.nodehost}:${row.nodeport}`).join(',');
    return ['formation', formationid, `postgres://${hosts}/${dbname}?target_session_attrs=read-write&sslmode=prefer`];
  });
  const rows = [['monitor', 'monitor', monitorUri(world)], ...formations];
  await command.print(formatColumns({Type: 12, Name: 7, 'Connection String': 0}, rows, 30));
  return exitCode.ok;
}

/** Formats a table as pg_autoctl does, from each column's title and minimum width. With `lastRule`, the last column is left-aligned below a rule of that length. */
function formatColumns(head: Readonly<Record<string, number>>, rows: readonly string[][], lastRule?: number): string {
  const widths = Object.entries(head).map(([title, least], index) =>
    Math.max(least, title.length, ...rows.map(row => (row[index] ?? '').length)),
  );
  const padded = lastRule === undefined ? widths : widths.with(-1, 0);
  const line = (cells: readonly string[]) =>
    `${cells.map((cell, index) => cell.padStart(padded[index] ?? 0)).join(' | ')}\n`;
  const rule = (lastRule === undefined ? widths : widths.with(-1, lastRule)).map(width => '-'.repeat(width));
  return [line(Object.keys(head)), `${rule.join('-+-')}\n`, ...rows.map(line), '\n'].join('');
}
