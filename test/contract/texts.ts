/** A command of pg_autoctl and the container that it runs in. */
export type Line = readonly [container: string, command: string];

const monitor = (...commands: string[]): Line[] => commands.map(command => ['pg_monitor', command]);
const node = (...commands: string[]): Line[] => commands.map(command => ['pg_node1', command]);

/** Read-only commands for a settled cluster. */
export const looks: readonly Line[] = [
  ...monitor('show state', 'show state --formation nothing', 'show uri', 'show uri --formation monitor'),
  ...node('show state', 'show uri'),
];

/** Commands that are refused in a settled cluster whose primary is pg_node1. */
export const refusals: readonly Line[] = [
  ...monitor(
    'perform promotion --name pg_node1',
    'perform promotion --name nothing',
    'perform promotion',
    'perform failover --formation nothing',
    'perform failover --group 7',
    'enable maintenance',
    'disable maintenance',
    'drop node --name nothing',
  ),
  ...node('enable maintenance', 'disable maintenance', 'perform promotion --name nothing'),
  ['pg_node2', 'disable maintenance'],
];

/** Calls of the monitor's functions that change nothing in a settled cluster whose primary is pg_node1. They show the monitor's own messages. */
export const calls: readonly string[] = [
  "set_formation_number_sync_standbys('default', 5)",
  "set_formation_number_sync_standbys('default', -1)",
  "set_formation_number_sync_standbys('nothing', 0)",
  "set_node_candidate_priority('default', 'pg_node2', 101)",
  "set_node_candidate_priority('default', 'nothing', 50)",
  "set_node_replication_quorum('default', 'pg_node2', false)",
  "set_node_replication_quorum('default', 'nothing', true)",
  "perform_failover('nothing', 0)",
  "perform_promotion('default', 'pg_node1')",
  "perform_promotion('default', 'nothing')",
  'start_maintenance(99)',
  'stop_maintenance(99)',
  'stop_maintenance(2)',
  'remove_node(99)',
  "synchronous_standby_names('default', 0)",
];

/** Commands that run while pg_node1, the former primary, is in maintenance and its PostgreSQL is down. */
export const duringMaintenance: readonly Line[] = [
  ...node('enable maintenance'),
  ...monitor('perform promotion --name pg_node1'),
];

/** Commands that are refused while no node is the primary. */
export const withoutPrimary: readonly Line[] = [
  ...monitor('perform failover', 'perform promotion --name pg_node2'),
  ...node('enable maintenance'),
];

/** Calls of the monitor's functions that change a setting and change it back. */
export const settings: readonly string[] = [
  "set_formation_number_sync_standbys('default', 0)",
  "set_node_replication_quorum('default', 'pg_node2', false)",
  "set_node_replication_quorum('default', 'pg_node2', true)",
  "set_formation_number_sync_standbys('default', 1)",
  "set_node_candidate_priority('default', 'pg_node2', 60)",
  "set_node_candidate_priority('default', 'pg_node2', 50)",
  "set_node_candidate_priority('default', 'pg_node1', 50)",
];
