import {existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync} from 'node:fs';
import path from 'node:path';
import {describe, expect, test} from 'vitest';
import {good} from '../../../source/cluster/problem.ts';
import {configInit} from '../../../source/commands/config/config-init.ts';
import {placesIn} from './answer-init.ts';
import {container, type FakeHost, fakeAdapters, hostSettings} from './fake-adapters.ts';
import {addresses, initPlace, off, vms, vmsByAddress} from './init-place.ts';

const {directory, init, written} = initPlace();

const sorted = (names: readonly string[]) => names.toSorted((a, b) => a.localeCompare(b));

describe('with nothing but Enter', () => {
  test('config init finds three VMs with their containers and ports, and writes a file that only its owner can read', async () => {
    const {status, printed, questions} = await init(vmsByAddress, {}, {addresses});
    const {cluster, mode, text} = written();
    expect(cluster).toMatchObject({
      name: 'orders',
      environment: 'production',
      hosts: [
        {name: 'vm1', node: {container: 'pg_node1', port: 5433}},
        {name: 'vm2', node: {container: 'pg_node2', port: 5432}},
        {name: 'vm3', node: {container: 'pg_node3', port: 5432}, monitor: {container: 'watcher', port: 6001}},
      ],
    });
    expect(mode).toBe(0o600);
    expect(text).toContain('# ');
    expect(questions.slice(2)).toEqual([
      'Host 1 [vm1]:',
      'Data node pg_node1 on port 5433? [Y/n]:',
      'Host 2 (- to finish) [vm2]:',
      'Data node pg_node2 on port 5432? [Y/n]:',
      'Host 3 (- to finish) [vm3]:',
      'Data node pg_node3 on port 5432? [Y/n]:',
      'Monitor watcher on vm3, port 6001? [Y/n]:',
      expect.stringMatching(/^Write this to /),
    ]);
    expect(printed).toContain('all ');
    expect(status).toBe(0);
  });

  test('config init connects to each host once for the dialog and the check, and closes all connections', async () => {
    const {opened, closed} = await init(vmsByAddress, {}, {addresses});
    // The file's ssh_config has another user than the dialog, so each host gets two connections here.
    expect(opened.filter(address => address === '10.0.0.11').length).toBeLessThanOrEqual(2);
    expect(sorted(closed)).toEqual(sorted(opened));
  });

  test('config init continues with the names of ssh_config until it has found the monitor', async () => {
    const {questions} = await init(
      {...vms, vm3: {containers: [container('pg_node3')]}, vm4: {containers: [container('pg_monitor')]}},
      {},
      {aliases: ['vm1', 'vm2', 'vm3', 'vm4', 'vm5']},
    );
    expect(questions).toContain('Host 4 (- to finish) [vm4]:');
    expect(questions.some(question => question.includes('vm5'))).toBe(false);
    expect(written().cluster?.hosts[3]).toMatchObject({name: 'vm4', monitor: {container: 'pg_monitor'}});
    expect(written().cluster?.hosts[3]).not.toHaveProperty('node');
  });
});

describe('a cluster that does not exist yet', () => {
  const bare: Record<string, FakeHost> = {
    vm1: {containers: [container('nginx', {image: 'nginx'})]},
    vm2: {containers: []},
    vm3: {containers: []},
  };

  test('Enter alone gives a cluster that an application can use', async () => {
    const {status, said, questions} = await init(bare);
    const {cluster, text} = written();
    expect(cluster).toMatchObject({
      bootstrap: {
        ...{authentication: 'scram-sha-256', ssl: 'self-signed', numberSyncStandbys: 1},
        database: {name: 'orders', user: 'orders'},
      },
      hosts: [{node: {container: 'pg_node1'}}, {node: {container: 'pg_node2'}}, {monitor: {port: 6000}}],
    });
    expect(text).toContain('numberSyncStandbys: 1\n');
    expect(questions.slice(6, -1)).toEqual([
      'Create a new cluster here? [Y/n]:',
      'Host of the monitor [vm3]:',
      'A data node on vm3, too? [Y/n]:',
      'Synchronous standbys [1]:',
      'Quick failover? [y/N]:',
      'Database of the application (- for none) [orders]:',
      'Where the application runs [in the network of the VMs]:',
      'A router on each VM, too? [y/N]:',
      'Version of PostgreSQL (15, 17) [15]:',
      'Change the image, the authentication, TLS or the database user? [y/N]:',
    ]);
    expect(said).toContain('1: no acknowledged write is lost with one VM\n');
    expect(said).toContain('`pgaf bootstrap --plan` shows what it would create');
    expect(status).toBe(0);
  });

  test('a person can choose certificates, the database and where the application runs', async () => {
    const {said} = await init(bare, {
      ...{'Change the image': 'y', Image: 'registry.example.com/pgaf:2', Authentication: ['plain', 'md5']},
      ...{TLS: 'verify-full', authority: '/etc/ssl/ca.pem', Synchronous: ['2', '0']},
      ...{'Database of': ['Orders', 'shop'], 'Where the application': ['there', '10.0.5.7, 10.1.0.0/16']},
      'Database user': 'shopper',
      'Quick failover': 'y',
      'A router': 'y',
    });
    expect(written().cluster).toMatchObject({
      image: 'registry.example.com/pgaf:2',
      bootstrap: {
        ...{authentication: 'md5', ssl: 'verify-full', numberSyncStandbys: 0, failover: 'quick'},
        certificates: {authority: '/etc/ssl/ca.pem', certificate: '/etc/pgaf/server.crt', key: '/etc/pgaf/server.key'},
        database: {name: 'shop', user: 'shopper', from: ['10.0.5.7/32', '10.1.0.0/16']},
        router: {port: 5000, readPort: 5001},
      },
    });
    expect(said).toContain('expected one of scram-sha-256, md5, trust');
    expect(said).toContain('expected a number from 0 to 1');
    expect(said).toContain('expected a plain name in lower case');
    expect(said).toContain('expected an address or a network');
    expect(said).toMatch(/survives the loss of any VM:\n`pgaf connect --router`.*\n.*gone while that VM is down/);
  });

  test('with two data nodes the monitor is alone on its VM, and nobody is asked for synchronous standbys', async () => {
    const {questions} = await init(bare, {'A data node on': 'n'});
    expect(written().cluster?.hosts[2]).toMatchObject({name: 'vm3', monitor: {port: 5432}});
    expect(written().cluster?.hosts[2]).not.toHaveProperty('node');
    expect(written().cluster?.bootstrap?.numberSyncStandbys).toBe(0);
    expect(questions.some(question => question.startsWith('Synchronous'))).toBe(false);
  });

  test('a new cluster is not the default while a host could not be looked at', async () => {
    const {said, questions} = await init({...bare, vm2: off});
    expect(said).toContain('pgaf could not look at vm2. The other hosts have no containers of pg_auto_failover.');
    expect(questions).toContain('Create a new cluster here? [y/N]:');
    expect(written().text).not.toContain('bootstrap:');
  });

  test('a person who wants no new cluster gets hosts without containers, and the check', async () => {
    const {said} = await init(bare, {'Create a new cluster': 'n'});
    expect(written().text).not.toContain('bootstrap:');
    expect(written().text).not.toContain('container:');
    expect(said).toContain('now every connection is tried');
  });
});

describe('answers', () => {
  test('answers that cannot be used are asked for again, with what was expected', async () => {
    const {said} = await init(
      vms,
      {'Host 1': ['-x', 'vm1'], 'Data node': 'maybe', 'Host 2': ['vm1', '-']},
      {leavesAt: 5},
    );
    expect(said).toContain('expected a name of ~/.ssh/config, a DNS name or an address');
    expect(said).toContain('type y or n');
  });

  test('a name that YAML would read otherwise is quoted', async () => {
    await init(vms, {'Name of the cluster': 'on: [x, #1]', Environment: 'yes'});
    expect(written().cluster).toMatchObject({name: 'on: [x, #1]', environment: 'yes'});
  });

  test('leaving at any question writes no configuration and closes all connections', async () => {
    for (let leavesAt = 0; leavesAt < 10; leavesAt++) {
      const {status, opened, closed} = await init(vms, {}, {leavesAt});
      expect([leavesAt, status]).toEqual([leavesAt, 130]);
      expect(readdirSync(directory()).filter(name => name !== 'state')).toEqual(['ssh_config']);
      expect(sorted(closed)).toEqual(sorted(opened));
      rmSync(path.join(directory(), 'state'), {recursive: true, force: true});
    }
  });

  test('the next start proposes the answers of one that ctrl-C has ended, until a configuration is written', async () => {
    const kept = path.join(directory(), 'state/pgaf/config-init.json');
    const {printed} = await init(vms, {'Name of the cluster': 'billing', 'Host 1': 'vm2'}, {leavesAt: 5});
    expect(printed).toContain('The next `pgaf config init` proposes your answers again');
    expect(statSync(kept).mode & 0o777).toBe(0o600);
    const refused = await init(vms, {'Propose its answers': 'n'}, {leavesAt: 3});
    expect(refused.questions[1]).toBe('Name of the cluster [orders]:');
    await init(vms, {'Name of the cluster': 'billing', 'Host 1': 'vm2', 'Propose its answers': 'n'}, {leavesAt: 5});
    const {questions} = await init(vms);
    expect(questions[0]).toMatch(/Propose its answers again\? \[Y\/n\]:$/);
    expect(questions).toContain('Name of the cluster [billing]:');
    expect(questions).toContain('Host 1 [vm2]:');
    expect(written().cluster).toMatchObject({name: 'billing'});
    expect(existsSync(kept)).toBe(false);
  });
});

describe('the file', () => {
  test('the file can go to the place that works from every folder, which is created when it is missing', async () => {
    const {said} = await init(vms, {'Write this to': '~/.config/pgaf/config.yaml'});
    const file = path.join(directory(), '.config/pgaf/config.yaml');
    expect(said).toContain(`(${file} works from every folder)`);
    expect(written(file)).toMatchObject({mode: 0o600, cluster: {name: 'orders'}});
  });

  test('a file is overwritten only on a yes', async () => {
    const file = path.join(directory(), 'here.yaml');
    writeFileSync(file, 'mine');
    await init(vms, {'Write this to': ['here.yaml', 'there.yaml']});
    expect(readFileSync(file, 'utf8')).toBe('mine');
    expect(written(path.join(directory(), 'there.yaml')).cluster?.hosts).toHaveLength(3);
    await init(vms, {'Write this to': 'here.yaml', Overwrite: 'y'});
    expect(written(file)).toMatchObject({mode: 0o600, cluster: {name: 'orders'}});
  });

  test('another place is asked for when the file cannot be written', async () => {
    writeFileSync(path.join(directory(), 'file'), '');
    const {said} = await init(vms, {'Write this to': ['file/below.yaml', 'there.yaml']});
    expect(said).toContain('file/below.yaml cannot be written');
    expect(existsSync(path.join(directory(), 'there.yaml'))).toBe(true);
  });
});

test('without a terminal config init says so, and what to do instead', async () => {
  let stderr = '';
  const status = await configInit(
    {
      stdout: () => undefined,
      stderr: text => {
        stderr += text;
      },
    },
    {
      load: placesIn(directory()),
      aliases: [],
      resolve: name => Promise.resolve(good(hostSettings(name))),
      lookup: () => Promise.resolve(undefined),
      adapters: fakeAdapters({}).adapters,
      dialog: undefined,
    },
  );
  expect(status).toBe(64);
  expect(stderr).toContain('standard input is not a terminal');
});
