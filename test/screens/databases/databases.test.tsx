import {expect, test, vi} from 'vitest';
import {withCommands} from '../../console/menu/with-commands.ts';
import {setupReading} from '../../snapshots/setup.ts';
import {at, snapshot} from '../../snapshots/snapshot.ts';
import {showRunning} from '../fixtures/show.tsx';

const databases = [
  {name: 'shop', bytes: 23e9, owner: 'shop', extensions: ['pg_trgm', 'postgis']},
  {name: 'Old Wiki', bytes: 3e8, owner: 'ann', extensions: []},
  {name: 'postgres', bytes: 7e6, owner: 'docker', extensions: []},
];
const rule = {file: 'pg_hba.conf', line: 1, type: 'hostssl', method: 'scram-sha-256', options: []};
const server = {
  access: [{...rule, databases: ['shop'], users: ['shop'], address: '10.0.5.0/24'}],
  databases: [],
};
const bootstrap = {
  database: {name: 'shop', user: 'shop', logins: ['job'], reader: 'bi', from: ['10.0.5.0/24']},
  databases: [{name: 'blog', user: 'blog', from: ['samenet']}],
};

async function opened(size = {columns: 80, rows: 24}) {
  const seen = snapshot();
  const tableSizes = {value: {databases, tables: [{name: 'shop.orders', bytes: 9e9}]}, at: at + 1000, source: 'vm1'};
  const nodeSetup = {value: setupReading(0, {server}), at, source: 'vm1'};
  const sessions = [{role: 'shop', database: 'shop', address: '10.0.5.17', count: 26, newestSeconds: 1}];
  const seldom = {value: {setupStamp: '', clients: {only: {}, sessions}}, at, source: 'vm1'};
  const hosts = seen.hosts.map(host => ({...host, tableSizes, nodeSetup, seldom}));
  const cluster = withCommands({bootstrap, snapshot: {...seen, hosts}});
  const window = showRunning(cluster.running, size);
  cluster.press('u');
  await window.shows('postgis');
  return {...cluster, window};
}

test.each([
  {columns: 80, rows: 24},
  {columns: 120, rows: 35},
])('Databases marks what the file or the cluster lacks, at $columns columns', async size => {
  const {window, wanted} = await opened(size);
  await window.shows(
    /▶shop +2\d.* GB +shop, job, bi \(reads\) +10.0.5.0\/24 +pg_trgm, postgis *\n blog +missing .*\n Old Wiki \* .* ann +– +–\n\n/,
  );
  await window.shows(/26 of shop from 10.0.5.17[\s\S]*scram-sha-256, with TLS[\s\S]*shop.orders/);
  expect(wanted).toContain('sizes on vm1');
});

test.each([
  ['A enter w i k i enter enter', 'databases add wiki 10.0.5.0/24'],
  ['G A down enter w enter down enter', 'databases login Old Wiki w samenet'],
  ['A down enter enter enter', 'databases login shop shop_worker 10.0.5.0/24'],
  ['c down down enter p s q l enter down enter', 'connect --database shop psql --login job'],
  ['P enter down down enter', 'change-application-password --database shop new --login bi'],
  ['j A down down enter enter', 'databases reader blog blog_reader'],
  ['A down down down enter : : 1 enter', 'databases address shop ::1'],
  ['A down down down down enter enter', 'databases extension shop pg_trgm'],
  ['c down enter p s q l enter', 'connect --database shop psql --reader'],
  ['j P enter', 'change-application-password --database blog new'],
  ['j I a enter', 'import --database blog a'],
  ['E a enter', 'databases export shop a'],
  ['C enter', 'databases copy shop shop_staging'],
])('the keys %s start :%s', async (keys, line) => {
  const {press, started} = await opened();
  press(...keys.split(' '));
  await vi.waitFor(() => expect(started).toEqual([line]));
});
