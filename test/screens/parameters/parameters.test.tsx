import {expect, test, vi} from 'vitest';
import {withCommands} from '../../console/menu/with-commands.ts';
import {showRunning} from '../fixtures/show.tsx';

const file = '/data/postgresql.auto.conf';
const description = 'Sets the maximum memory to be used for query workspaces.';

function answers(host: string): readonly string[] {
  const own = (value: string, usual: string) => (host === 'vm1' ? {value, written: value, file} : {value: usual});
  return [
    {name: 'autovacuum', type: 'bool', value: 'on'},
    {name: 'cluster_name', value: host, file: '/data/postgresql-auto-failover.conf'},
    {name: 'fsync', type: 'bool', ...own('off', 'on')},
    {name: 'max_connections', context: 'postmaster', value: '100', written: '150', file, pending: true},
    {name: 'primary_conninfo', value: 'host=vm1 password=secret'},
    {name: 'search_path', value: 'public'},
    {name: 'work_mem', ...own('1GB', '4MB'), description, min: '64', max: '2147483647', unit: 'kB'},
  ].map(row => JSON.stringify(row));
}

async function opened(size = {columns: 80, rows: 24}) {
  const cluster = withCommands({answers, bootstrap: {parameters: {max_connections: '150'}}});
  const window = showRunning(cluster.running, size);
  cluster.press('o');
  await window.shows('work_mem');
  const starts = (line: string) => vi.waitFor(() => expect(cluster.started).toEqual([line]));
  return {...cluster, window, starts};
}

test.each([
  {columns: 80, rows: 24},
  {columns: 120, rows: 35},
])('Parameters lists unsafe, differing and pending values first, at $columns columns', async size => {
  const {window} = await opened(size);
  await window.shows(
    /▶fsync +✖ off +on +on +ALTER SYSTEM.*\n work_mem +! 1GB +4MB +4MB .*\n max_connections +(100 → 150 +){3}pending +pgaf.yaml/,
  );
  await window.shows(/differing: 2, waiting for a restart: 1[\s\S]*a power cut can destroy the data/);
  expect(window.text()).not.toContain('secret');
});

test('/ searches the descriptions, and enter asks only for the value', async () => {
  const {press, type, window, starts} = await opened();
  type('/memory');
  press('enter', 'enter');
  await window.shows('Which value? 64 to 2147483647 (kB)');
  type('64MB');
  press('enter');
  await starts('parameters set work_mem 64MB later');
});

test('a value keeps its blanks and quotes', async () => {
  const {press, type, starts} = await opened();
  press('G', 'enter');
  type('"$user", public');
  press('enter');
  await starts('parameters set search_path "$user", public later');
});

test('a parameter that needs a restart asks when', async () => {
  const {press, window, starts} = await opened();
  press('j', 'j', 'X');
  await window.shows(/It needs a restart. When\?.*\n▶ +later/);
  press('down', 'enter');
  await starts('parameters reset max_connections now');
});

test('R restarts for the pending value, and so does its row of Safety', async () => {
  const {press, starts} = await opened();
  press('R');
  await starts('apply --rolling');
  const other = await opened();
  other.press('q', 'b', 'G');
  await other.window.shows('a restart is pending for max_connections');
  other.press('enter');
  await other.starts('apply --rolling');
});
