import {describe, expect, test} from 'vitest';
import {applicationFile} from '../../source/bootstrap/files/application.ts';
import type {DesiredCluster} from '../../source/bootstrap/files/desired-cluster.ts';
import {shownLines} from '../../source/commands/connect.ts';
import type {ClusterConfiguration} from '../../source/config/configuration.ts';
import {parseApplicationFile} from '../../source/connect/application-settings.ts';
import {connectionDetailsOf, urlsOf} from '../../source/connect/connection-details.ts';
import {connectionDocument} from '../../source/connect/connection-document.ts';
import {connectionLines} from '../../source/connect/connection-text.ts';
import type {ConnectionFacts, HostFacts} from '../../source/connect/find-connection.ts';
import {lastBackupText} from '../../source/connect/last-backup.ts';
import {parseStorage} from '../../source/connect/node-storage.ts';
import {clusterOf, orders} from '../bootstrap/fixtures.ts';
import {at, monitorNode, monitorReading} from '../snapshots/snapshot.ts';

const database = {name: 'shop', user: 'shopper', from: ['samenet']};
const password = 'secretSecretSecret';
const everyNode = '10.0.0.11:5432,10.0.0.12:5432,10.0.0.13:5432';

/** The file that a bootstrap writes on every host. */
function fileOf(more: Partial<DesiredCluster> = {}) {
  return parseApplicationFile(applicationFile({...orders, ...more}, database, password));
}

function factsOf(host: Partial<HostFacts>, more: Partial<ConnectionFacts> = {}): ConnectionFacts {
  const nothing = {unreachable: undefined, application: undefined, hidden: undefined};
  const hosts = [1, 2, 3].map(id => ({
    ...{host: `vm${id}`, ...nothing},
    storage: {pgdata: '/var/lib/postgres/pgaf', place: {volume: `orders_pg_node${id}`}, isOwn: true},
    ...host,
  }));
  return {hosts, monitor: monitorReading(), formationUri: undefined, ...more};
}

const textOf = (configuration: ClusterConfiguration, facts: ConnectionFacts) =>
  connectionLines(configuration, connectionDetailsOf(configuration, facts), at).join('\n');

describe('`pgaf connect` for a database that pgaf created', () => {
  const facts = factsOf({application: fileOf()});

  test('lists first the URLs that depend on no single VM, then a running router that is not beside the monitor', () => {
    const cluster = clusterOf({database});
    const router = {container: 'orders_router', port: 5000, readPort: 5001};
    const routed = {...cluster, hosts: cluster.hosts.toReversed().map(host => ({...host, router}))};
    const hosts = facts.hosts.map(each => ({...each, hasRouter: each.host !== 'vm2'}));
    expect(
      textOf(routed, {...facts, hosts})
        .split('\n')
        .slice(0, 7),
    ).toEqual([
      expect.stringContaining(`Writes       postgresql://shopper@${everyNode}/`),
      expect.stringContaining(`Reads        postgresql://shopper@${everyNode}/`),
      expect.stringContaining('this is the primary'),
      'One host     for a driver that takes no list of hosts: pgaf connect --router',
      'Router       postgresql://shopper@10.0.0.11:5000/shop?sslmode=require&channel_binding=require',
      '             this address is gone while its VM is down; the ways above find a primary on another VM',
      '             reads on port 5001; also on 10.0.0.13',
    ]);
  });

  test('shows URLs, a command to try, where the password is, the data and the last backup', () => {
    expect(textOf(clusterOf({database}), facts).split('\n')).toEqual([
      `Writes       postgresql://shopper@${everyNode}/shop?target_session_attrs=read-write&sslmode=require&channel_binding=require&connect_timeout=3`,
      `Reads        postgresql://shopper@${everyNode}/shop?target_session_attrs=primary&sslmode=require&channel_binding=require&connect_timeout=3`,
      '             this is the primary: only a router knows which standbys are up to date',
      'One host     for a driver that takes no list of hosts: pgaf connect --router',
      'Try it       ssh -t root@10.0.0.11 docker exec -it --env-file /opt/pgaf/application.env pg_node1 psql',
      'Password     pgaf connect --show-password',
      'Variables    DATABASE_URL, DATABASE_READ_URL and PG* in /opt/pgaf/application.env on vm1, vm2, vm3',
      'Data         pg_node1 on vm1: volume orders_pg_node1, PGDATA /var/lib/postgres/pgaf',
      '             pg_node2 on vm2: volume orders_pg_node2, PGDATA /var/lib/postgres/pgaf',
      '             pg_node3 on vm3: volume orders_pg_node3, PGDATA /var/lib/postgres/pgaf',
      'Last backup  none is known: pgaf backup',
      'Failover     connections break: the application reconnects and tries again (docs/application.md)',
      '             a dead VM blocks them for minutes, unless you follow `pgaf connect FRAMEWORK`',
    ]);
  });

  test('agrees with its file when the database is newer than the formation', () => {
    // The monitor keeps the name that the formation was created with.
    expect(facts.monitor?.formation.databaseName).toBe('postgres');
    expect(connectionDetailsOf(clusterOf({}), facts)).toMatchObject({database: 'shop', user: 'shopper', notes: []});
  });

  test('gives the password only when it is asked for', () => {
    const handover = connectionDetailsOf(clusterOf({database}), facts);
    expect(textOf(clusterOf({database}), facts)).not.toContain(password);
    expect(JSON.stringify(connectionDocument(clusterOf({database}), handover, false))).not.toContain(password);
    expect(connectionDocument(clusterOf({database}), handover, true)).toMatchObject({
      password,
      writes: expect.stringContaining(`//shopper:${password}@`),
    });
  });

  test('prints no control sequence that a host has in its file, with the password or without it', () => {
    const application = fileOf();
    if (application === undefined) throw new Error('a bootstrap writes one');
    const handover = connectionDetailsOf(
      clusterOf({database}),
      factsOf({application: {...application, sslMode: '\u001b[2Jrequire'}}),
    );
    const lines = shownLines(clusterOf({database}), handover, undefined, true);
    expect(lines.filter(line => line.startsWith('Password'))).toEqual([`Password     ${password}`]);
    expect(lines.join('\n')).not.toContain('\u001b');
  });

  test('does not offer a password that the file has in another form', () => {
    const changed = parseApplicationFile(applicationFile(orders, database, 'their own'));
    expect(textOf(clusterOf({database}), factsOf({application: changed}))).toContain('Password     not known here');
  });

  test("prints an ssh command with the options that the host's configuration needs", () => {
    const configuration = clusterOf({database});
    const sshWords = ['-l', 'ops', 'behind-a-proxy'];
    const hosts = configuration.hosts.map(host => ({...host, ssh: {...host.ssh, sshWords}}));
    expect(textOf({...configuration, hosts}, facts)).toContain('  ssh -t -l ops behind-a-proxy docker exec -it ');
  });

  test('says so when a node is missing in the file', () => {
    const [first, second] = orders.nodes;
    if (first === undefined || second === undefined) throw new Error('there are three');
    const older = factsOf({application: fileOf({nodes: [second, first]})});
    const handover = connectionDetailsOf(clusterOf({database}), older);
    expect(handover.nodes.map(({address}) => address)).toEqual(['10.0.0.12', '10.0.0.11', '10.0.0.13']);
    expect(handover.notes).toEqual([expect.stringContaining('`pgaf apply` updates it')]);
  });

  test('names the certificate that clients need to verify the servers', () => {
    const settings = {ssl: 'verify-full' as const, certificates: {authority: '/ca.crt', certificate: '/c', key: '/k'}};
    const verified = factsOf({application: fileOf({settings: {...orders.settings, ...settings}})});
    const {sslMode, notes} = connectionDetailsOf(clusterOf({database, ...settings}), verified);
    expect([sslMode, notes]).toEqual([
      'verify-full',
      [expect.stringMatching(/\/ca\.crt on the hosts.*sslrootcert=FILE/)],
    ]);
  });
});

describe('`pgaf connect` for a cluster without application.env', () => {
  const foreign = {pgdata: '/data/pg', place: undefined, isOwn: false};

  test('that somebody else created: the monitor gives nodes, database and TLS, and the user is not known', () => {
    const reading = monitorReading([monitorNode(1, {port: 5544}), monitorNode(2, {assignedState: 'dropped'})]);
    const monitor = {...reading, formation: {...reading.formation, databaseName: 'app'}};
    const formationUri = 'postgres://10.0.0.11:5544/app?target_session_attrs=read-write&sslmode=require';
    const facts = factsOf({storage: foreign}, {monitor, formationUri});
    const text = textOf(clusterOf({}), facts);
    expect(text).toContain(
      "psql 'postgresql://USER@10.0.0.11:5544/app?target_session_attrs=read-write&sslmode=require",
    );
    expect(text).toContain('pg_node1 on vm1: PGDATA /data/pg, in no volume: the data is deleted with the container');
    expect(text).toMatch(/USER stands for the user of your application: pgaf does not know it\.$/);
  });

  test('that pgaf created: it says how to get a user and a database', () => {
    expect(textOf(clusterOf({}), factsOf({}))).toMatch(/write `database: \{name: shop, user: shop\}`.*`pgaf apply`/);
  });

  test('whose file belongs to another user of the host: it says whom to connect as', () => {
    const hidden = {path: '/opt/pgaf/application.env', owner: 'root', user: 'ann'};
    const {notes, user} = connectionDetailsOf(clusterOf({database}), factsOf({hidden}));
    expect([user, notes[0]]).toEqual(['shopper', 'vm1: ann may not read /opt/pgaf/application.env: connect as root.']);
  });

  test('whose monitor is silent: the addresses are those of the configuration', () => {
    const handover = connectionDetailsOf(clusterOf({}), factsOf({}, {monitor: undefined}));
    expect(urlsOf(handover).writes).toContain(`@${everyNode}/postgres?`);
    expect(handover.notes[0]).toMatch(/^The monitor names no nodes/);
  });

  test('whose monitor answers only in its container: the connection string there names the nodes', () => {
    const formationUri =
      'postgres://10.0.0.11:5544,[fd00::12]:5544/app?target_session_attrs=read-write&sslmode=require';
    const handover = connectionDetailsOf(clusterOf({}), factsOf({}, {monitor: undefined, formationUri}));
    expect(urlsOf(handover).writes).toMatch(/@10\.0\.0\.11:5544,\[fd00::12\]:5544\/app\?.*sslmode=require/);
  });

  test('with a file of another formation on the same hosts: it is not taken for its own', () => {
    const other = monitorReading([1, 2, 3].map(id => monitorNode(id, {port: 5544})));
    expect(connectionDetailsOf(clusterOf({}), factsOf({application: fileOf()}, {monitor: other})).user).toBeUndefined();
  });
});

test('`pgaf connect` locates PGDATA in the deepest directory that is mounted from the host', () => {
  const output = [
    'PGDATA=/var/lib/postgres/pgaf',
    'bootstrap',
    'mount|/var/lib/postgres|volume|home',
    'mount|/var/lib/postgres/pgaf|folder|/srv/pg',
    'mount|/var/lib/post|volume|other',
    '',
  ].join('\n');
  expect(parseStorage(output)).toEqual({pgdata: '/var/lib/postgres/pgaf', place: {folder: '/srv/pg'}, isOwn: true});
});

test('`pgaf connect` prints the age and location of the newest backup', () => {
  const newest = {at: at - 3 * 3_600_000, place: '/srv/backups/orders'};
  expect(lastBackupText(at, newest)).toBe('3 h ago, 2026-01-15 00:12 UTC, in /srv/backups/orders');
});
