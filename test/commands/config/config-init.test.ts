import {existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync} from 'node:fs';
import path from 'node:path';
import {describe, expect, test} from 'vitest';
import {configInit} from '../../../source/commands/config/config-init.ts';
import {bad, good} from '../../../source/outcome/outcome.ts';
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
    expect(cluster?.backup).toEqual({schedule: '30 2 * * *', keep: 7, try: '0 4 * * sun'});
    expect(questions).toHaveLength(9);
    const shown = said.slice(said.indexOf('The new cluster:'), said.indexOf('\nwritten to')).split('\n');
    expect(shown).toEqual([
      'The new cluster:',
      '  1  Name         orders',
      '  2  Environment  production',
      '  3  Hosts        vm1, vm2, vm3',
      '  4  Monitor      on vm3, beside a node: no failover without that VM',
      '  5  Commits      no acknowledged write is lost with one VM',
      '  6  Failover     quick: 10 s without writes; not for VMs that pause for 7 s',
      '  7  Database     orders, with the user orders',
      '  8  Application  connects from the network of the VMs',
      '  9  Routers      on each VM: port 5000 for writes, 5001 for reads',
      ' 10  PostgreSQL   15, with fixes until November 2027; pgaf builds the image',
      ' 11  Passwords    scram-sha-256',
      ' 12  TLS          self-signed',
      ' 13  Backups      nightly on the VMs: up to 7 stay, as far as they fit',
      ' 14  Alerts       to nobody',
      ' 15  Monitoring   on the VMs, with an SSH key of their own',
      ' 16  Outside copy on this machine, renewed daily',
      ' 17  File         ./pgaf.yaml',
      'Enter writes the file. Or type a number to change, or n for no new cluster: ',
    ]);
    expect(said).toContain(`fetches orders of ${path.join(directory(), 'pgaf.yaml')}`);
    expect(said).toContain('`pgaf bootstrap --plan` shows what it would create');
    expect(status).toBe(0);
  });

  test('on a machine without a scheduler, Enter does not choose that no copy is outside the VMs', async () => {
    const {said} = await init(bare, {'Copy outside': ['', 'here', 'none']}, {fetching: {installFetch: undefined}});
    expect(said.match(/type one of bucket, none/g)).toHaveLength(2);
    expect(said).toContain('Outside copy none: the loss of all VMs loses the data');
  });

  test('a timer that cannot be installed is tried again until the person types none', async () => {
    const installFetch = async () => bad('command-failed', 'vm1 refused the key');
    const {said} = await init(bare, {'Enter tries again': ['', 'none']}, {fetching: {installFetch}});
    expect(said.match(/cannot fetch the backups: vm1 refused the key/g)).toHaveLength(2);
    expect(said).toContain('No copy is outside the VMs');
  });

  test('the review says for how much data the backups fit on the smallest disk', async () => {
    const withDisk = (gigabytes: number): FakeHost => ({
      containers: [],
      run: () => `free ${gigabytes * 1024 ** 2}\nused 0\n`,
    });
    const {said} = await init({vm1: withDisk(80), vm2: withDisk(20), vm3: withDisk(80)});
    expect(said).toContain('nightly on the VMs: 7 fit for 2.8 GB of data, 2 for 4.1 GB');
  });

  test('a person can choose certificates, the database and where the application runs', async () => {
    const {said} = await init(bare, {
      'Enter writes': ['18', '5', '6', '7', '8', '9', '10', '11', '12', '13'],
      'Version of': ['16', 'registry.example.com/pgaf:2'],
      Authentication: ['plain', 'md5'],
      'Backups every': 'n',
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
    expect(written().cluster).not.toHaveProperty('backup');
    expect(said).toContain('expected a number from 1 to 17');
    expect(said).toContain('expected one of these versions');
    expect(said).toContain('expected one of scram-sha-256, md5, trust');
    expect(said).toContain('expected a number from 0 to 1');
    expect(said).toContain('expected a plain name in lower case');
    expect(said).toContain('expected an address or a network');
    expect(said).toMatch(/depends on no single VM:\n`pgaf connect --router`.*\n.*gone while that VM is down/);
  });

  test('with two data nodes the monitor is alone on its VM, and nobody is asked for synchronous standbys', async () => {
    const {said} = await init(bare, {'Enter writes': ['4'], 'A data node on': 'n'});
    expect(written().cluster?.hosts[2]).toMatchObject({name: 'vm3', monitor: {port: 5432}});
    expect(written().cluster?.hosts[2]).not.toHaveProperty('node');
    expect(written().cluster?.bootstrap?.numberSyncStandbys).toBe(0);
    expect(said.slice(said.lastIndexOf('The new cluster:'))).not.toContain('Commits');
  });

  test('the routers get free ports, and the dialog says who has the usual ones', async () => {
    const run = (argv: readonly string[]) => {
      if (argv.includes('survey')) return 'port 1388\nport 1538\n';
      return argv.includes('ps') ? 'abc|registry|0.0.0.0:5000->5000/tcp\n' : '';
    };
    const answers = {'Enter writes': ['9']};
    const {said} = await init({...bare, vm2: {containers: [], run}}, answers);
    expect(said).toContain('  port 5000 on vm2 is in use by the container registry\n');
    expect(said).not.toContain('Port for');
    expect(said).toContain('  !  port 5432 on vm2 is in use\n');
    expect(written().cluster?.bootstrap?.router).toEqual({port: 5100, readPort: 5101});
  });

  test.each([
    ['https://ntfy.sh/q7Hx2LmP9vRt4secret', 'ntfy'],
    ['https://ntfy.example.com/secret', 'ntfy'],
    ['https://hooks.slack.com/services/secret', 'slack'],
    ['https://alerts.example.com/secret', 'webhook'],
    ['pagerduty:0123456789abcdef0123456789secret', 'pagerduty'],
    ['https://discord.com/api/webhooks/1/secret', 'discord'],
    ['https://one.environment.api.powerplatform.com:443/powerautomate/workflows/1?sig=secret', 'teams'],
    ['https://chat.googleapis.com/v1/spaces/A/messages?token=secret', 'googleChat'],
    ['https://chat.example.com/hooks/0123456789abcdefghijsecret', 'mattermost'],
    ['https://api.telegram.org/bot1:secret/sendMessage?chat_id=-7', 'telegram'],
    ['smtp://me@example.com:secret@mail.example.com?to=team@example.com', 'email'],
  ])('the receiver %s gets a file of its own, and is never shown again', async (address, kind) => {
    const {said} = await init(bare, {
      'Send alerts': ['example.com', 'https://ntfy.sh/TOPIC', 'a1'.repeat(16), address],
    });
    const file = path.join(directory(), 'pgaf.yaml.receiver');
    expect(written().text).toContain(`notify: [{${kind}: {file: ./pgaf.yaml.receiver}}]`);
    expect([readFileSync(file, 'utf8'), statSync(file).mode & 0o777]).toEqual([
      `${address.replace('pagerduty:', '')}\n`,
      0o600,
    ]);
    expect(said + written().text).not.toContain(address);
    expect(written().cluster?.bootstrap).toMatchObject({watch: true, failover: 'quick', router: {port: 5000}});
  });

  test('an e-mail address leads to questions for the server and a password with any characters', async () => {
    const password = ' Sale50%af /#?@x';
    const {said} = await init(bare, {'Send alerts': 'on+call@example.com', 'Its password (not': password});
    const url = new URL(readFileSync(path.join(directory(), 'pgaf.yaml.receiver'), 'utf8').trim());
    expect([url.host, url.searchParams.get('to'), ...[url.username, url.password].map(decodeURIComponent)]).toEqual([
      'smtp.example.com:587',
      'on+call@example.com',
      'on+call@example.com',
      password,
    ]);
    expect(said).not.toContain('Sale50');
  });

  test('the sender is asked for if the login of the server is no address', async () => {
    await init(bare, {
      'Send alerts': 'team@example.com',
      'Its user': 'apikey',
      'Its password (not': 'secret',
      'Address of the sender': ['pgaf', 'db+alerts@example.com'],
    });
    const url = new URL(readFileSync(path.join(directory(), 'pgaf.yaml.receiver'), 'utf8').trim());
    expect([url.username, url.searchParams.get('from')]).toEqual(['apikey', 'db+alerts@example.com']);
  });

  test.each([
    ['ntfy', 'pgaf'],
    ['ntfy.sh/orders', 'orders'],
    ['https://ntfy.sh/productiondatabase2027/', 'productiondatabase2027'],
  ])('%s gets a topic that nobody can guess, which is shown for the app', async (typed, name) => {
    const {said} = await init(bare, {'Send alerts': typed});
    const address = readFileSync(path.join(directory(), 'pgaf.yaml.receiver'), 'utf8');
    expect(written().text).toContain('notify: [{ntfy: {file: ./pgaf.yaml.receiver}}]');
    expect(address).toMatch(new RegExp(`^https://ntfy\\.sh/${name}-[0-9a-f]{20}\n$`));
    expect(said).toContain(`subscribe to:\n  ${address.replace('https://ntfy.sh/', '')}`);
  });

  test('an address is kept only when its test alert has arrived, and the heartbeat is a secret too', async () => {
    const {said} = await init(bare, {
      'Send alerts': ['revoked', 'silent', 'good'].map(topic => `ntfy.example/${topic}`),
      'Has it arrived': ['n', 'y'],
      'of the heartbeat': 'https://beat.example/secret',
    });
    const secret = (ending: string) => readFileSync(path.join(directory(), `pgaf.yaml.${ending}`), 'utf8').trim();
    expect(said).toContain('it answered with status 404');
    expect([secret('receiver'), secret('heartbeat')]).toEqual([
      'https://ntfy.example/good',
      'https://beat.example/secret',
    ]);
    expect(written().text).toContain('heartbeat: {file: ./pgaf.yaml.heartbeat}');
  });

  test('a person can decline the watchers, and can have an archive', async () => {
    const answers = {
      'Enter writes': ['15'],
      'Let the VMs': 'n',
      'Copy outside': 'bucket',
      'Name of a bucket': 'old-wal',
    };
    const {said} = await init(bare, {...answers, 'Encrypt it': 'y'});
    expect(written().cluster?.bootstrap).not.toHaveProperty('watch');
    expect(written().cluster?.backup?.archive?.s3).toMatchObject({
      bucket: 'old-wal',
      key: {environment: 'PGAF_S3_KEY'},
      passphrase: {environment: 'PGAF_S3_PASSPHRASE'},
    });
    expect(said).toContain('the passphrase and this file in a password manager');
    expect(said).toContain('`pgaf serve --install` starts the backups');
  });

  test('edits survive a change of hosts and ctrl-C, but the address of a receiver is not saved', async () => {
    const changes = {'Enter writes': ['6', '3'], 'Quick failover': 'n', 'Send alerts': 'https://ntfy.sh/secret'};
    const {said} = await init(bare, {...changes, 'Host 3': ['', '-']}, {leavesAt: 16});
    expect(said.slice(said.lastIndexOf('The new cluster:'))).toMatch(
      /vm1, vm2\n[\s\S]*standard: about[\s\S]*ntfy at ntfy\.sh/,
    );
    expect(readFileSync(path.join(directory(), 'state/pgaf/config-init.json'), 'utf8')).not.toContain('secret');
    await init(bare);
    expect(written().cluster).toMatchObject({hosts: [{name: 'vm1'}, {name: 'vm2'}]});
    expect(written().cluster?.bootstrap).not.toHaveProperty('failover');
  });

  test('a new cluster is not the default while a host could not be looked at', async () => {
    const {said, questions} = await init({...bare, vm2: off});
    expect(said).toContain('pgaf could not look at vm2. The other hosts have no containers of pg_auto_failover.');
    expect(questions).toContain('Create a new cluster here? [y/N]:');
    expect(written().text).not.toContain('bootstrap:');
  });

  test('a person who wants no new cluster gets hosts without containers, and the check', async () => {
    const {said} = await init(bare, {'Enter writes': 'n'});
    expect(written().text).not.toContain('bootstrap:');
    expect(written().text).not.toContain('container:');
    expect(said).toContain('now every connection is tried');
  });
});

describe('the answers to `config init`', () => {
  test('answers that cannot be used are asked for again, with what was expected', async () => {
    const {said} = await init(
      vms,
      {'Host 1': ['-x', 'vm1'], 'Data node': 'maybe', 'Host 2': ['vm1', '-']},
      {leavesAt: 5},
    );
    expect(said).toContain('expected a host as you give it to ssh');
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

describe('the file that `config init` writes', () => {
  test('the file can go to the place that works from every directory, which is created when it is missing', async () => {
    const {said} = await init(vms, {'Write this to': '~/.config/pgaf/config.yaml'});
    const file = path.join(directory(), '.config/pgaf/config.yaml');
    expect(said).toContain(`(${file} works from every directory)`);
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
      sendTest: () => Promise.resolve(undefined),
      installFetch: undefined,
      dialog: undefined,
    },
  );
  expect(status).toBe(64);
  expect(stderr).toContain('standard input is not a terminal');
});
