import {readdirSync, readFileSync} from 'node:fs';
import {fileURLToPath} from 'node:url';
import {describe, expect, test} from 'vitest';
import {killsLine} from '../../source/docker/containers/checks.ts';
import {ownerScript} from '../../source/docker/containers/owner.ts';
import {diskScript} from '../../source/docker/data/container-disk.ts';
import {spaceLine} from '../../source/docker/data/free-space.ts';
import {identityScript} from '../../source/docker/pg-autoctl/node-identity.ts';
import {monitorStatements} from '../../source/monitor/statements.ts';
import {clientsQueries} from '../../source/postgres/clients/clients-queries.ts';
import {sequencesStatement} from '../../source/postgres/clients/sequences.ts';
import {prepareStatement, readOnlyOfServer} from '../../source/postgres/reading-query.ts';
import {serverErrorsScript} from '../../source/postgres/server-errors.ts';

/** The functions of the extension pgautofailover 2.0 to 2.2 (pgautofailover.sql). */
const functions = [
  ...['create_formation', 'current_state', 'disable_secondary', 'drop_formation', 'enable_secondary'],
  ...['formation_settings', 'formation_uri', 'get_coordinator', 'get_most_advanced_standby', 'get_nodes'],
  ...['get_other_nodes', 'get_primary', 'last_events', 'node_active', 'perform_failover', 'perform_promotion'],
  ...['register_node', 'remove_node', 'set_formation_number_sync_standbys', 'set_group_system_identifier'],
  ...['set_node_candidate_priority', 'set_node_replication_quorum', 'set_node_system_identifier'],
  ...['start_maintenance', 'stop_maintenance', 'synchronous_standby_names', 'update_node_metadata'],
];
/** Matches any function with the extension's schema, or a known function without it. */
const extensionCall = new RegExp(
  `pgautofailover\\.(\\w+|\\$\\{[^}]*\\})\\s*\\(|\\b(${functions.join('|')})\\s*\\(`,
  'i',
);
const schemaWithValue = /pgautofailover\.\$\{/;

/** Files that may call such a function: each call is a step of a plan that a person has confirmed. */
const confirmed: Readonly<Record<string, RegExp>> = {
  'actions/commands.ts': /^$/,
  'actions/primary/failover.ts': /^perform_failover$/,
  'actions/members/leaving.ts': /^remove_node$/,
  'actions/maintenance/maintenance.ts': /^(start|stop)_maintenance$/,
  'actions/primary/successor.ts': /^perform_promotion$/,
  'actions/members/former-settings.ts': /^set_(node_|formation_number_sync_standbys)/,
  'actions/settings/set-priority.ts': /^set_node_/,
  'actions/settings/set-quorum.ts': /^set_node_/,
  'actions/settings/set-sync-standbys.ts': /^(set_formation_|start_maintenance$)/,
  'actions/primary/switchover.ts': /^perform_failover$/,
  'bootstrap/files/start-script.ts': /^update_node_metadata$/,
  'bootstrap/plan/steps/failover-steps.ts': /^$/,
  'bootstrap/plan/monitor-rebuild.ts': /^remove_node$/,
  'bootstrap/plan/steps/setting-steps.ts': /^$|^set_/,
  'monitor/free-primary.ts': /^(set_node_candidate_priority)?$/,
  'upgrade/continue-upgrade.ts': /^remove_node$/,
  'upgrade/scripts/new-monitor.ts': /^create_formation$/,
  'bootstrap/plan/steps/server-steps.ts': /^create_formation$/,
};

/** Views of PostgreSQL that cost nothing to read: they show what the server has in memory. pg_stat_activity reads pg_database too. */
const cheapViews = [
  ...['pg_stat_activity', 'pg_stat_replication', 'pg_stat_wal_receiver', 'pg_stat_archiver'],
  ...['pg_stat_progress_basebackup', 'pg_replication_slots', 'pg_database'],
];

/** Functions that take no lock, wait for nothing and take the same time on every database. */
const cheapFunctions = [
  ...['json_build_object', 'json_agg', 'coalesce', 'greatest', 'count', 'sum', 'min', 'extract', 'substr', 'host'],
  ...['current_setting', 'clock_timestamp', 'pg_backend_pid', 'pg_postmaster_start_time', 'pg_wal_lsn_diff'],
  ...['pg_is_in_recovery', 'pg_is_wal_replay_paused', 'pg_last_xact_replay_timestamp', 'pg_last_wal_receive_lsn'],
  ...['pg_last_wal_replay_lsn', 'pg_current_wal_lsn', 'pg_current_wal_flush_lsn', 'pg_current_wal_insert_lsn'],
  ...['pg_current_snapshot', 'pg_snapshot_xmax', 'pg_stat_get_db_xact_commit', 'pg_stat_get_db_xact_rollback'],
  ...['pg_walfile_name', 'pg_control_checkpoint', 'pg_control_system'],
  ...[
    'json_build_array',
    'array_agg',
    'avg',
    'row_number',
    'date_part',
    'encode',
    'substring',
    'replace',
    'repeat',
    'chr',
    'translate',
  ],
];

/** SQL keywords that precede a parenthesis but are not functions. */
const notFunctions = [
  'select',
  'then',
  'from',
  'filter',
  'bit',
  'where',
  'bigint',
  'pgaf_reading',
  'and',
  'as',
  'in',
  'else',
  ...['materialized', 'lateral', 'over', 'using'],
];

/** Matches shell commands that change something, at the start of a command. */
const changingProgram =
  /(?:^|[;|&(`]|\b(?:do|then|else)\b)\s*(?:rm|mv|cp|ln|tee|touch|mkdir|rmdir|chmod|chown|kill|dd|truncate|install|psql|pg_ctl|pg_autoctl|postgres|docker|sed -i\S*)\s/m;

const root = fileURLToPath(new URL('../../source/', import.meta.url));
const sources = readdirSync(root, {recursive: true, encoding: 'utf8'})
  .filter(file => /\.tsx?$/.test(file) && !file.startsWith('simulator/'))
  .map(file => ({file, text: withoutComments(readFileSync(`${root}${file}`, 'utf8'))}));

function withoutComments(text: string): string {
  return text.replaceAll(/\/\*\*?[\s\S]*?\*\/|^\s*\/\/.*$/gm, '');
}

describe('a statement that pgaf sends without confirmation', () => {
  test.each(Object.entries(monitorStatements))(
    'to the monitor (%s) reads, and calls no function of its extension',
    (_name, sql) => {
      expect(sql).not.toMatch(extensionCall);
      expect(sql).not.toMatch(
        /\b(insert|update|delete|truncate|alter|create|drop|call|do)\s|\bfor\s+(update|share|no key)|\block\s+table\b/i,
      );
    },
  );

  test("to a node's PostgreSQL reads only what is cheap, whatever is in the database", () => {
    // The settings are read only while the session is read-only. Patterns contain parentheses of their own.
    const sql = prepareStatement
      .replace(readOnlyOfServer.replaceAll(/\s+/g, ' '), '')
      .replaceAll(/~\* '[^']*'/g, '')
      // pg_blocking_pids() holds up the lock manager for a moment. It may follow only three queues, and only while sessions wait for a lock.
      .replace(
        /case when wait_event_type = 'Lock' and row_number\(\) over \([^)]*\) <= 3 then \( with recursive .*? depth < 4\)/,
        '',
      )
      .replaceAll(/(?:from|join) (?:every|queue)\b/g, '')
      .toLowerCase()
      .replaceAll('epoch from', 'epoch');
    const relations = [...sql.matchAll(/\b(?:from|join) ([a-z_.]+)/g)].map(([, name = '']) => name);
    const calls = [...sql.matchAll(/\b([a-z_]+)\s*\(/g)].map(([, name = '']) => name);
    expect(relations.length).toBeGreaterThan(5);
    // A name after `from` that has a parenthesis is a function.
    expect(relations.filter(name => !cheapViews.includes(name) && !cheapFunctions.includes(name))).toEqual([]);
    expect(calls.filter(name => !notFunctions.includes(name) && !cheapFunctions.includes(name))).toEqual([]);
  });

  test('about the clients reads only catalogs that all databases share, and locks sequences only on a standby', () => {
    // pg_locks holds up the lock manager for a moment. It is read only while the replay of a standby waits for a lock.
    const whileReplayWaits = /case when s\.wait_event_type = 'Lock' and [^(]* then a\.pid in \([^;]*?held\.granted\)/;
    const sql = Object.values(clientsQueries)
      .join(' ')
      .replace(whileReplayWaits, '')
      // The text of a statement may be compared with a pattern, but must not leave the server.
      .replaceAll("query ~* '", "'")
      .replaceAll(/'[^']*'/g, '');
    const catalogs = new Set([...sql.matchAll(/\b(?:from|join) (pg_\w+)\b(?!\()/g)].map(([, name]) => name));
    expect(catalogs).toEqual(
      new Set([
        ...['pg_authid', 'pg_database', 'pg_db_role_setting', 'pg_prepared_xacts', 'pg_replication_slots', 'pg_roles'],
        ...['pg_stat_activity', 'pg_stat_archiver'],
      ]),
    );
    expect(sql).not.toMatch(/\b(?:insert|update|delete|alter|create|drop|lock|nextval|txid_current|pg_locks|query)\b/);
    expect(sequencesStatement).toMatch(/case when pg_is_in_recovery\(\) then pg_sequence_last_value\(id\) else/);
  });

  test.each([
    ['disks, memory and certificate', diskScript],
    ['how much room there is', spaceLine],
    ['how many processes were killed', killsLine],
    ['which node it is', identityScript],
    ['who owns PGDATA', ownerScript],
    ['the errors of PostgreSQL', serverErrorsScript],
  ])('into a container (%s) starts no program that changes something, and writes no file', (_what, script) => {
    expect(script).not.toMatch(changingProgram);
    expect(script.replaceAll(/\d?>\s*(?:\/dev\/null|&\d)/g, '')).not.toMatch(/>/);
  });

  test('the search for changing programs finds them', () => {
    for (const script of ['rm x', 'cd a && mv b c', 'for x in *; do rm "$x"; done', 'echo $(pg_autoctl show state)'])
      expect(script).toMatch(changingProgram);
    expect('[ "$program" = pg_autoctl ] && find "$data/pg_autoctl" -name x').not.toMatch(changingProgram);
  });

  test('to the monitor is defined in one file', () => {
    const queries = sources
      .filter(({file}) => file.startsWith('monitor/'))
      .flatMap(({text}) =>
        [...text.matchAll(/\.query(?:<[^(]*>)?\(\s*(\{[^}]*\}|[^,)]*)/g)].map(([, given = '']) => given),
      );
    expect(queries.length).toBeGreaterThanOrEqual(4);
    for (const given of queries) expect(given).toContain('monitorStatements.');
  });

  test('calls no function of the extension in any other file: those calls are confirmed steps', () => {
    const calls = sources.flatMap(({file, text}) => [
      ...[...text.matchAll(new RegExp(extensionCall, 'gi'))].map(([, one, other]) => ({
        file,
        name: one ?? other ?? '',
      })),
      ...(schemaWithValue.test(text) ? [{file, name: ''}] : []),
    ]);
    expect(calls.length).toBeGreaterThan(5);
    expect(calls.filter(({file, name}) => confirmed[file]?.test(name) !== true)).toEqual([]);
  });

  test('as a command of pg_autoctl never calls such a function, or deletes a file of pg_autoctl', () => {
    const harmful =
      /'(show|get|formation)',\s*'(settings|standby-names)'|'--local'|pg_autoctl (show (settings|standby-names|state --local)|get formation settings)/;
    const named = ['exec/reads-only.ts', 'exec/autoctl-completion.ts'];
    expect(sources.filter(({file, text}) => !named.includes(file) && harmful.test(text)).map(({file}) => file)).toEqual(
      [],
    );
  });
});
