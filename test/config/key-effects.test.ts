import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {parseDocument} from 'yaml';
import {desiredArchive} from '../../source/bootstrap/files/archive-files.ts';
import {noChoices} from '../../source/bootstrap/files/choices.ts';
import {desiredCluster} from '../../source/bootstrap/files/desired-cluster.ts';
import {makeSecrets} from '../../source/bootstrap/files/secrets.ts';
import {checksAndPlan} from '../../source/bootstrap/plan/checks-and-plan.ts';
import {withArchive} from '../../source/bootstrap/plan/steps/archive-steps.ts';
import {watcherConfiguration} from '../../source/bootstrap/watchers/watcher-files.ts';
import {type ClusterConfiguration, dockerByHost} from '../../source/config/configuration.ts';
import {loadConfiguration, locationsOfProcess} from '../../source/config/load-configuration.ts';
import {configurationJsonSchema} from '../../source/config/schema/configuration-schema.ts';
import {services} from '../../source/config/services.ts';
import {record, records} from '../../source/text/json.ts';
import {bareHost} from '../bootstrap/fixtures.ts';

const folder = mkdtempSync(join(tmpdir(), 'pgaf-keys-'));
afterAll(() => rmSync(folder, {recursive: true}));

const usual = `
clusters:
  - name: orders
    bootstrap:
      ssl: verify-ca
      certificates: {authority: /tls/ca, certificate: /tls/crt, key: /tls/key}
      database: {name: shop, user: web, from: [10.0.5.0/24]}
      databases: [{name: bills, user: clerk, from: [10.0.6.0/24]}]
      extensions: [{name: pg_trgm}]
      router: {pool: {}}
      failover: {preset: standard}
    backup:
      archive:
        s3: {endpoint: 'https://s3.test', region: r, bucket: b, key: {environment: A}, secret: {environment: A}}
    hosts:
      - {name: vm1, address: 10.0.0.11, node: {container: pg_node1}}
      - {name: vm2, address: 10.0.0.12, node: {container: pg_node2}}
      - {name: vm3, address: 10.0.0.13, node: {container: pg_node3}, monitor: {container: pg_monitor, port: 6000}}
    actions: [{name: analyze, argv: [vacuumdb]}]
`;

/** A key below `clusters.0`, or at the top after a slash; a value for it; and words that only this value causes. */
type KeyEffect = readonly [key: string, value: unknown, words: string];

const timeout = (name: string, seconds: number, words = `${name} = ${seconds * 1000}`): KeyEffect => [
  `bootstrap.failover.${name}`,
  seconds,
  words,
];

/** What a bootstrap writes and runs on bare VMs, and what it gives the watchers. */
const onVms: readonly KeyEffect[] = [
  ['name', 'sales', 'name: sales_pg_node1'],
  ['formation', 'second', 'PGAF_FORMATION: second'],
  ['image', 'own/postgres:1', 'image: own/postgres:1'],
  ['environment', 'staging', 'environment: staging'],
  ['urgentAfterSeconds', 45, 'urgentAfterSeconds: 45\n'],
  ['bootstrap.folder', '/srv/files', '/srv/files/docker-compose.yml'],
  ['bootstrap.numberSyncStandbys', 0, "number_sync_standbys('default', 0)"],
  ['bootstrap.failover.preset', 'quick', 'silent for 7 s'],
  timeout('node_considered_unhealthy_timeout', 41),
  timeout('primary_demote_timeout', 42),
  timeout('health_check_period', 7),
  timeout('health_check_timeout', 6),
  timeout('health_check_retry_delay', 3),
  timeout('health_check_max_retries', 4, 'health_check_max_retries = 4'),
  timeout('startup_grace_period', 43),
  timeout('wal_sender_timeout', 25, ' 5432 20 25000'),
  timeout('network_partition_timeout', 19, ' 5432 19 30000'),
  ['bootstrap.authentication', 'md5', '--auth md5'],
  ['bootstrap.ssl', 'none', '--no-ssl'],
  ['bootstrap.certificates.authority', '/other/ca', '/other/ca:/pgaf/certificates/authority.crt'],
  ['bootstrap.certificates.certificate', '/other/crt', '/other/crt:/pgaf/certificates/server.crt'],
  ['bootstrap.certificates.key', '/other/key', '/other/key:/pgaf/certificates/server.key'],
  ['bootstrap.network', 'bridge', '5432:5432'],
  ['bootstrap.parameters', {work_mem: '9MB'}, "alter system set work_mem = '9MB'"],
  ['bootstrap.hba', ['hostssl shop audit 10.0.9.1/32 md5'], '\nhostssl shop audit 10.0.9.1/32 md5'],
  ['bootstrap.database.name', 'store', 'PGAF_DATABASE: store'],
  ['bootstrap.database.user', 'api', 'PGDATABASE=shop\nPGUSER=api'],
  ['bootstrap.database.logins', ['jobs'], 'PGDATABASE=shop\nPGUSER=jobs'],
  ['bootstrap.database.reader', 'dash', 'PGDATABASE=shop\nPGUSER=dash'],
  ['bootstrap.database.from', ['10.0.7.0/24'], '"shop" "web" 10.0.7.0/24'],
  ['bootstrap.databases.0.name', 'books', 'application-books.env'],
  ['bootstrap.databases.0.user', 'api', 'PGDATABASE=bills\nPGUSER=api'],
  ['bootstrap.databases.0.logins', ['jobs'], 'PGDATABASE=bills\nPGUSER=jobs'],
  ['bootstrap.databases.0.reader', 'dash', 'PGDATABASE=bills\nPGUSER=dash'],
  ['bootstrap.databases.0.from', ['10.0.7.0/24'], '"bills" "clerk" 10.0.7.0/24'],
  ['bootstrap.extensions.0.name', 'hstore', 'create the extension hstore in shop'],
  ['bootstrap.extensions.0.package', 'partman', 'package: partman'],
  ['bootstrap.extensions.0.preload', 'own_library', "'own_library'"],
  ['bootstrap.extensions.0.databases', ['postgres'], 'create the extension pg_trgm in postgres'],
  ['bootstrap.router.port', 5100, 'host=127.0.0.3 port=5100'],
  ['bootstrap.router.readPort', 5101, ':5101'],
  ['bootstrap.router.pool.port', 5102, 'listen_port = 5102'],
  ['bootstrap.router.pool.size', 7, 'default_pool_size = 7\n'],
  ['bootstrap.router.image', 'own/router:1', 'image: own/router:1'],
  ['bootstrap.router.from', ['10.0.8.0/24'], 'hostssl all all 10.0.8.0/24'],
  ['bootstrap.locale', 'de_DE.UTF-8', 'LC_COLLATE: de_DE.UTF-8'],
  ['bootstrap.mounts', ['/mnt/data'], '/mnt/data:/mnt/data'],
  ['bootstrap.memory', '4G', 'mem_limit: 4g'],
  ['bootstrap.shmSize', '3GB', 'shm_size: 3g'],
  ['bootstrap.patienceSeconds', 77, 'PGAF_PATIENCE: "77"'],
  ['bootstrap.automaticRepairs', false, 'PGAF_REPAIRS: '],
  ['backup.archive.s3.endpoint', 'https://s3.other:9000', 'endpoint=s3.other\nrepo1-storage-port=9000'],
  ['backup.archive.s3.region', 'north', 'repo1-s3-region=north'],
  ['backup.archive.s3.bucket', 'wal', 'repo1-s3-bucket=wal'],
  ['backup.archive.s3.key', {environment: 'B'}, 'repo1-s3-key=second'],
  ['backup.archive.s3.secret', {environment: 'B'}, 'repo1-s3-key-secret=second'],
  ['backup.archive.s3.passphrase', {environment: 'B'}, 'repo1-cipher-pass=second'],
  ['backup.archive.s3.uriStyle', 'host', 'repo1-s3-uri-style=host'],
  ['backup.archive.s3.authority', '/tls/s3', 'repo1-storage-ca-file=/tls/s3'],
  ['backup.archive', {folder: '/mnt/wal'}, 'repo1-path=/mnt/wal'],
  ['backup.keep', 3, 'repo1-retention-full=3'],
  ['backup.schedule', '5 1 * * *', 'schedule: 5 1 * * *'],
  ['backup.try', '5 4 * * sun', 'try: 5 4 * * sun'],
  ['backup.timeZone', 'Asia/Tokyo', 'timeZone: Asia/Tokyo'],
  ['backup.rate', '20M', 'rate: 20M'],
  ['hosts.0.name', 'first', '# first of the cluster orders'],
  ['hosts.0.address', '10.0.0.21', 'PGAF_HOSTNAME: 10.0.0.21'],
  ['hosts.0.clusterAddress', '10.0.0.31', 'PGAF_HOSTNAME: 10.0.0.31'],
  ['hosts.0.docker', ['sudo', '-n', 'docker'], 'sudo -n docker exec -i pg_node1'],
  ['hosts.0.node.container', 'db_one', 'container_name: db_one'],
  ['hosts.0.node.port', 5440, 'PGAF_PORT: "5440"'],
  ['hosts.0.node.candidatePriority', 33, 'PGAF_PRIORITY: "33"'],
  ['hosts.0.node.replicationQuorum', false, 'PGAF_QUORUM: "false"'],
  ['hosts.0.node.volume', 'own_data', 'name: own_data'],
  ['hosts.0.node.path', '/srv/pg', '/srv/pg:/var/lib/postgres'],
  ['hosts.0.certificates.authority', '/own/ca', '/own/ca:/pgaf/certificates/authority.crt'],
  ['hosts.0.certificates.certificate', '/own/crt', '/own/crt:/pgaf/certificates/server.crt'],
  ['hosts.0.certificates.key', '/own/key', '/own/key:/pgaf/certificates/server.key'],
  ['hosts.2.monitor.container', 'judge', 'container_name: judge'],
  ['hosts.2.monitor.port', 6100, 'PGAF_MONITOR: 10.0.0.13:6100'],
  ['hosts.2.monitor.volume', 'own_data', 'name: own_data'],
  ['hosts.2.monitor.path', '/srv/pg', '/srv/pg:/var/lib/postgres'],
];

/** The settings with which pgaf runs on this machine. The tests of SSH, the monitor, the alerts and the console begin with these. */
const onThisMachine: readonly KeyEffect[] = [
  ['/listen', 9187, '"listen":"9187"'],
  ['/theme', 'mono', '"theme":"mono"'],
  ['/mouse', false, '"mouse":false'],
  ['/keys', {logs: 'o'}, '"keys":{"logs":["o"]}'],
  ['/heartbeat', {file: 'beat'}, `"heartbeat":{"file":"${folder}/beat"}`],
  ['/notify', [{slack: {environment: 'A'}}], '"notify":[{"kind":"slack"'],
  ...services.map(
    (kind): KeyEffect => ['notify', [{[kind]: {file: 'url'}}], `"kind":"${kind}","address":{"file":"${folder}/url"}`],
  ),
  ['notify', [{ntfy: {environment: 'A'}, token: {environment: 'B'}}], '"token":{"environment":"B"}'],
  ['notify', [{pagerduty: {environment: 'A'}, url: 'https://pager.test/'}], '"address":"https://pager.test/"'],
  ['notify', [{command: ['page', 'me']}], '"argv":["page","me"]'],
  ['readOnly', true, '"readOnly":true'],
  ['onChange', ['./hook'], `"onChange":["${folder}/hook"]`],
  ['application.url', {environment: 'URL'}, '"application":{"url":{"environment":"URL"}}'],
  ['bell', false, '"bell":false'],
  ['windowTitle', false, '"windowTitle":false'],
  ['bootstrap.watch', true, '"watcher":"orders_watcher"'],
  ['backup.folder', '/mnt/backups', '"folder":"/mnt/backups"'],
  ['hosts.0.port', 2222, '"port":2222'],
  ['hosts.0.user', 'oncall', '"user":"oncall"'],
  ['hosts.0.identityFile', 'own-key', `"identityFiles":["${folder}/own-key"]`],
  ['hosts.0.identitiesOnly', true, '"identitiesOnly":true'],
  ['hosts.0.knownHostsFile', 'known', `"knownHostsFiles":["${folder}/known"]`],
  ['hosts.0.jump', 'vm2', '"jump":[{"name":"vm2","address":"10.0.0.12"'],
  ['hosts.0.node.pgdata', '/data/pg', '"pgdata":"/data/pg"'],
  ['hosts.0', {name: 'vm1', address: '10.0.0.11', nodes: [{container: 'a'}, {container: 'b'}]}, '"name":"vm1-b"'],
  ['hosts.2.monitor.pgdata', '/data/pg', '"pgdata":"/data/pg"'],
  ['hosts.2.monitor.user', 'viewer', '"user":"viewer"'],
  ['hosts.2.monitor.database', 'states', '"database":"states"'],
  ['hosts.2.monitor.sslMode', 'verify-full', '"sslMode":"verify-full"'],
  ['hosts.2.monitor.password', {command: ['pass']}, '"command":["pass"]'],
  ['actions.0.name', 'tidy', '"name":"tidy"'],
  ['actions.0.key', 'Z', '"key":"Z"'],
  ['actions.0.help', 'Tidy up', '"help":"Tidy up"'],
  ['actions.0.tier', 'destructive', '"tier":"destructive"'],
  ['actions.0.argv', ['reindexdb'], '"argv":["reindexdb"]'],
];

function pathOf(key: string): readonly (string | number)[] {
  const words = (key.startsWith('/') ? key.slice(1) : `clusters.0.${key}`).split('.');
  return words.map(word => (/^\d+$/.test(word) ? Number(word) : word));
}

async function loaded(change?: KeyEffect) {
  const [document, file] = [parseDocument(usual), join(folder, 'pgaf.yaml')];
  if (change !== undefined) document.setIn(pathOf(change[0]), change[1]);
  writeFileSync(file, String(document));
  // Without an ssh client, pgaf reads ssh_config itself, which is quicker.
  const ssh = {sshConfigFile: '/dev/null', sshCommand: join(folder, 'no-ssh')};
  const outcome = await loadConfiguration({...locationsOfProcess(file), ...ssh});
  if (!outcome.ok) throw new Error(outcome.problem.message);
  return outcome.value;
}

async function writtenOnVms([configuration]: readonly ClusterConfiguration[]): Promise<string> {
  const desired = configuration && desiredCluster(configuration);
  if (configuration === undefined || !desired?.ok) throw new Error(JSON.stringify(desired));
  const surveys = configuration.hosts.map(({name}) => bareHost(name));
  const archive = await desiredArchive(configuration, {A: 'first', B: 'second'});
  const cluster = withArchive(desired.value, archive, {surveys, rolling: false, now: 0});
  const facts = {surveys, monitor: undefined, hosts: []};
  const {plan} = checksAndPlan(cluster, facts, noChoices, dockerByHost(configuration), makeSecrets(Buffer.alloc));
  return `${wordsIn(plan.steps)}\n${watcherConfiguration(configuration, cluster, [], 'UTC')}`;
}

function wordsIn(value: unknown): string {
  return typeof value === 'object' && value !== null ? Object.values(value).map(wordsIn).join(' ') : String(value);
}

const before = await loaded();
const usuallyWritten = await writtenOnVms(before.clusters);

test.each(onVms)('%s: %j reaches the VMs', async (...change) => {
  const written = await writtenOnVms((await loaded(change)).clusters);
  expect(
    [usuallyWritten, written].map(text => text.includes(change[2])),
    change[2],
  ).toEqual([false, true]);
});

test.each(onThisMachine)('%s: %j reaches the settings of this machine', async (...change) => {
  const settings = [before, await loaded(change)].map(each =>
    // The source of a cluster is the file itself.
    JSON.stringify(each, (key, value: unknown) => (key === 'source' ? undefined : value)),
  );
  expect(
    settings.map(text => text.includes(change[2])),
    change[2],
  ).toEqual([false, true]);
});

function keysOfSchema(schema: unknown, path: string): readonly string[] {
  const {anyOf, items, properties} = record(schema);
  return [
    ...[...records(anyOf), ...(items === undefined ? [] : [items])].flatMap(each => keysOfSchema(each, path)),
    ...Object.entries(record(properties)).flatMap(([key, each]) => [
      `${path}.${key}`,
      ...keysOfSchema(each, `${path}.${key}`),
    ]),
  ];
}

function keysOfValue(value: unknown, path: string): readonly string[] {
  if (Array.isArray(value)) return value.flatMap(each => keysOfValue(each, path));
  return [path, ...Object.entries(record(value)).flatMap(([key, each]) => keysOfValue(each, `${path}.${key}`))];
}

test('every key of the configuration has a row here', () => {
  const tried = [...onVms, ...onThisMachine].flatMap(([key, value]) =>
    keysOfValue(value, ['', ...pathOf(key).filter(word => typeof word === 'string')].join('.')),
  );
  // These share their schema and their reader with a key that has a row. stale-file.test.ts has `serial`.
  const shared = /^\.notify\.|\.nodes\.|\.(?:file|serial)$|(?<!clusters)\.environment$/;
  const untried = keysOfSchema(configurationJsonSchema(), '').filter(
    key => !shared.test(key) && !tried.some(each => `${each}.`.startsWith(`${key}.`)),
  );
  expect(untried).toEqual([]);
});
