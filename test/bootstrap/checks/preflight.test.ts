import {describe, expect, test} from 'vitest';
import {hostChecks} from '../../../source/bootstrap/checks/preflight.ts';
import {composeFile} from '../../../source/bootstrap/files/compose-file.ts';
import type {HostSurvey, VolumeSurvey} from '../../../source/bootstrap/survey/host/facts.ts';
import type {MonitorReading} from '../../../source/cluster/servers/monitor-reading.ts';
import type {BootstrapSettings} from '../../../source/config/configuration.ts';
import {bad} from '../../../source/outcome/outcome.ts';
import {monitorReading} from '../../snapshots/snapshot.ts';
import {bareHost, bareServer, hosts, madeHost, madeHostOf, orders, withData} from '../fixtures.ts';

function failures(changed: HostSurvey, monitor: MonitorReading | undefined = monitorReading()) {
  const surveys = hosts.map(host => (host === changed.host ? changed : bareHost(host)));
  return hostChecks(orders, surveys, monitor).filter(check => check.result === 'fail');
}

const asking = {...orders, settings: {...orders.settings, authentication: 'scram-sha-256' as const}};

describe('the preflight of a bootstrap', () => {
  test('lets three bare hosts pass, and the same hosts afterwards', () => {
    expect(
      hostChecks(
        orders,
        hosts.map(host => bareHost(host)),
        undefined,
      ).filter(each => each.result !== 'pass'),
    ).toEqual([]);
    expect(hostChecks(orders, hosts.map(madeHost), monitorReading()).filter(each => each.result !== 'pass')).toEqual(
      [],
    );
  });

  test.each<[string, Partial<HostSurvey>, string, RegExp]>([
    ['no SSH', {unreachable: bad('timeout', 'no answer within 3 s').problem}, 'ssh', /config check/],
    [
      'no permission for Docker',
      {
        docker: {
          problem: bad('docker-permission', 'no permission to use docker on vm1', {remedy: 'add it to the group'})
            .problem,
        },
      },
      'docker',
      /add it to the group/,
    ],
    ['no Compose', {compose: undefined}, 'compose', /docker-compose/],
    [
      'an image of another architecture',
      {image: {id: 'sha256:2', content: 'layers', architecture: 'arm64'}},
      'image',
      /docker pull/,
    ],
    ['a full disk', {freeBytes: 1024 ** 3}, 'disk', /needs as much free space as the data takes/],
    ['a port that is taken', {listeningPorts: [22, 5432]}, 'port-5432', /ss -ltnp/],
    [
      'a port of which the host says who has it',
      {listeningPorts: [22, 5432], listeners: new Map([[5432, 'the container shop']])},
      'port-5432',
      /^stop it, or give pg_node1 another port$/,
    ],
    ['a firewall that rejects', {rejected: ['10.0.0.13:6000']}, 'network', /ufw allow/],
    ['a link that swallows packets', {cutOff: ['10.0.0.13:6000']}, 'network', /ufw allow/],
    [
      'a Compose file that somebody wrote',
      {files: new Map([['docker-compose.yml', 'services: {}\n']])},
      'files',
      /another directory/,
    ],
    [
      'the files of another cluster in the same folder',
      {files: new Map([['docker-compose.yml', composeFile({...orders, name: 'billing'}, 'vm1')]])},
      'other-cluster',
      /a directory of its own.*`bootstrap.folder`.* under a new name, write `name: billing` again/,
    ],
    [
      'a container of somebody else',
      {
        containers: new Map([
          [
            'pg_node1',
            {
              id: 'x',
              image: 'postgres',
              imageId: undefined,
              state: 'running',
              project: 'shop',

              isCurrent: undefined,
            },
          ],
        ]),
      },
      'pg_node1',
      /another name/,
    ],
    [
      'a container of another Compose project with the name of the cluster',
      {
        containers: new Map([
          [
            'pg_node1',
            {
              ...{id: 'x', image: 'postgres', imageId: undefined, state: 'running'},
              ...{project: 'orders', isCurrent: undefined},
            },
          ],
        ]),
      },
      'pg_node1',
      /another name/,
    ],
    [
      'passwords that belong to another SSH user',
      {hidden: [{path: '/opt/pgaf/secrets.env', owner: 'ops', user: 'deploy'}]},
      'hidden',
      /`user: ops` for this host/,
    ],
    [
      'the data of another cluster',
      {volumes: new Map([['pg_node1', {...withData, systemIdentifier: '1111111111111111111'}]])},
      'data-pg_node1',
      /delete this data yourself: pgaf does not/,
    ],
    [
      'data that cannot be looked into',
      {volumes: new Map([['pg_node1', withData]])},
      'data-pg_node1',
      /delete this data yourself: pgaf does not/,
    ],
  ])('is refused with %s, and says what to do', (_, more, id, fix) => {
    // A container of another project is one that the monitor does not know.
    const failed = failures(bareHost('vm1', more), id === 'pg_node1' ? monitorReading([]) : monitorReading()).filter(
      check => check.host === 'vm1',
    );
    expect(failed.map(check => check.id)).toEqual([id]);
    expect(failed[0]?.remedy).toMatch(fix);
  });

  test('is refused where the hosts have different architectures', () => {
    const image = {id: 'sha256:2', content: 'layers', architecture: 'arm64'};
    const failed = failures(bareHost('vm1', {architecture: 'aarch64', image}));
    expect(failed.map(check => `${check.host} ${check.id}`)).toEqual(hosts.map(host => `${host} architecture`));
    expect(failed[0]?.remedy).toMatch(/the same architecture on every host/);
  });

  describe('without a monitor to ask', () => {
    const data = (systemIdentifier: string) =>
      new Map([['pg_node1', {...withData, exists: true, hasData: true, systemIdentifier}]]);
    const second = (systemIdentifier: string) =>
      bareHost('vm2', {volumes: new Map([['pg_node2', {...withData, exists: true, hasData: true, systemIdentifier}]])});
    const failed = (first: HostSurvey, other: HostSurvey) =>
      hostChecks(orders, [bareHost('vm3'), first, other], undefined)
        .filter(check => check.result === 'fail')
        .map(({id, evidence}) => `${id}: ${evidence}`);

    test("a cluster is created from the first node's data, and the other nodes must have the same system identifier", () => {
      const first = bareHost('vm1', {volumes: data('7277694203142172922')});
      expect(failed(first, bareHost('vm2'))).toEqual([]);
      expect(failed(first, second('7277694203142172922'))).toEqual([]);
      expect(failed(first, second('1111111111111111111'))).toEqual([
        'data-pg_node2: the volume of pg_node2 holds data of another cluster: system identifier 1111111111111111111; this cluster has 7277694203142172922',
      ]);
    });

    test('data on a later node is refused if the first node is empty, or if it cannot be compared', () => {
      expect(failed(bareHost('vm1'), second('1111111111111111111'))).toEqual([
        'data-pg_node2: the volume of pg_node2 holds data of another cluster: system identifier 1111111111111111111; the first node starts without data',
      ]);
      expect(failed(madeHost('vm1'), second('1111111111111111111'))).toEqual([
        'data-pg_node2: the volume of pg_node2 has data, and the monitor does not answer: pgaf cannot tell whose data it is',
      ]);
    });
  });

  test('accepts a container that the monitor knows, whoever created it', () => {
    const containers = new Map([
      [
        'pg_node1',
        {
          id: 'x',
          image: orders.image,
          imageId: undefined,
          state: 'running',
          project: 'by-hand',

          isCurrent: undefined,
        },
      ],
    ]);
    expect(failures(bareHost('vm1', {containers}))).toEqual([]);
  });

  test('lets a node join with its own data', () => {
    const own = monitorReading().nodes[0]?.systemIdentifier;
    const volumes = new Map([['pg_node1', {...withData, systemIdentifier: own}]]);
    expect(failures(bareHost('vm1', {volumes}))).toEqual([]);
  });

  test('generates no new passwords for a cluster whose passwords no host has any more', () => {
    const failed = (surveys: readonly HostSurvey[]) =>
      hostChecks(asking, surveys, monitorReading()).filter(check => check.result === 'fail');
    const secrets = {monitorPassword: 'monitorMonitorMonitor', replicationPassword: 'replicationReplication'};
    const made = hosts.map(host => madeHostOf(asking, host));
    expect(failed(made).map(check => check.id)).toEqual(hosts.map(() => 'passwords'));
    expect(failed(made.map((host, index) => (index === 0 ? {...host, secrets} : host)))).toEqual([]);
    expect(failed(hosts.map(host => bareHost(host)))).toEqual([]);
    const data = new Map([['pg_node1', {...withData, hasData: false, hasPasswords: true}]]);
    expect(failed(hosts.map(host => bareHost(host, {volumes: data}))).map(check => check.id)).toEqual(
      hosts.map(() => 'passwords'),
    );
  });

  test('does not call passwords missing that another SSH user may read', () => {
    const hidden = [{path: '/opt/pgaf/secrets.env', owner: 'ops', user: 'deploy'}];
    const surveys = hosts.map(host => ({...madeHostOf(asking, host), hidden}));
    const failed = hostChecks(asking, surveys, monitorReading()).filter(check => check.result === 'fail');
    expect(failed.map(({id, evidence}) => `${id}: ${evidence}`)).toEqual(
      hosts.map(() => 'hidden: deploy may not read /opt/pgaf/secrets.env: the owner is ops'),
    );
  });

  test('names the line of pg_hba.conf where the end of the lines of pgaf is missing', () => {
    const hba = '# begin: written by pgaf bootstrap\nhost all all 10.0.0.0/8 md5\nlocal all all trust\n';
    const failed = failures({...madeHost('vm1'), servers: new Map([['pg_node1', {...bareServer, hba}]])});
    expect(failed).toMatchObject([
      {
        id: 'hba-pg_node1',
        evidence: 'pg_hba.conf of pg_node1: line 1 begins the lines of pgaf, and no line ends them',
        remedy: expect.stringContaining('`# end: written by pgaf bootstrap` below the last line that pgaf wrote'),
      },
    ]);
  });

  test('takes a Compose file with a comment above its first line for no file of another cluster', () => {
    const made = madeHost('vm1');
    const file = `# Ask ops before you change this.\n${made.files.get('docker-compose.yml')}`;
    expect(failures({...made, files: new Map([...made.files, ['docker-compose.yml', file]])})).toEqual([]);
  });

  test('refuses to change a cluster with passwords to trust authentication', () => {
    const surveys = hosts.map(host => madeHostOf(asking, host));
    const failed = hostChecks(orders, surveys, monitorReading()).filter(check => check.id === 'chosen-once');
    expect(failed.map(check => check.result)).toEqual(['fail', 'fail', 'fail']);
    expect(failed[0]?.evidence).toMatch(
      /created with authentication: scram-sha-256, but the configuration says authentication: .*trust/,
    );
  });

  test('does not recreate a container on other storage than that of its data', () => {
    const [survey] = [madeHost('vm1')];
    const stored = (storage: string) =>
      new Map([...survey.containers].map(([name, container]) => [name, {...container, storage}]));
    expect(failures({...survey, containers: stored('orders_pg_node1')})).toEqual([]);
    expect(failures({...survey, containers: stored('/srv/pg')})).toMatchObject([
      {id: 'pg_node1', evidence: 'the data of pg_node1 is in /srv/pg, but the configuration says orders_pg_node1'},
    ]);
  });

  test('does not give a node data that another container runs on', () => {
    const own = monitorReading().nodes[0]?.systemIdentifier;
    const volumes = new Map([['pg_node1', {...withData, systemIdentifier: own, isInUse: true}]]);
    expect(failures(bareHost('vm1', {volumes}))).toMatchObject([
      {id: 'data-pg_node1', remedy: expect.stringContaining('docker ps --filter volume=orders_pg_node1')},
    ]);
  });

  test.each<[string, number, boolean, string | undefined]>([
    ['room for a copy and one more', 100, false, undefined],
    ['room for a copy only', 30, false, 'warn'],
    ['no room for a copy', 15, false, 'fail'],
    ['room for a re-clone of the node that is there', 30, true, undefined],
    ['no room for a re-clone', 15, true, 'warn'],
  ])('checks the disk space for 20 GB of databases: %s', (_, gibibytes, isThere, result) => {
    const server = {...bareServer, bytes: 20 * 1024 ** 3};
    const vm1 = {...madeHost('vm1'), servers: new Map([['pg_node1', server]])};
    const vm2 = {...(isThere ? madeHost('vm2') : bareHost('vm2')), freeBytes: gibibytes * 1024 ** 3};
    const check = hostChecks(orders, [madeHost('vm3'), vm1, vm2], monitorReading()).find(
      each => each.host === 'vm2' && each.id === 'disk',
    );
    expect(check?.result).toBe(result ?? 'pass');
    expect(check?.evidence).toBe(
      result === undefined
        ? `${gibibytes} GB free, the databases take 20 GB`
        : `only ${gibibytes} GB of disk space is free, the databases take 20 GB`,
    );
  });

  test.each<[string, Partial<BootstrapSettings>, number, [string, RegExp] | undefined]>([
    ['two servers in 8 GiB', {}, 8, undefined],
    [
      'shared_buffers that leave nothing',
      {parameters: {shared_buffers: '7GB'}},
      8,
      ['fail', /7.0 GiB and|and 7.0 GiB/],
    ],
    [
      'a limit below shared_buffers',
      {memory: '1g', parameters: {shared_buffers: '1GB'}},
      8,
      ['fail', /may use 1.0 GiB/],
    ],
    [
      'a limit that a quarter of the host exceeds',
      {memory: '1g'},
      8,
      ['fail', /its shared_buffers take 2.0 GiB of that/],
    ],
    [
      'limits that exceed the host',
      {memory: '6g'},
      8,
      ['warn', /2 containers may use 6.0 GiB each, and it has 8.0 GiB/],
    ],
    ['a limit with what fits into it', {memory: '3g', parameters: {shared_buffers: '512MB'}}, 8, undefined],
    ['no room for the watcher', {watch: true}, 1.25, ['fail', /and 256 MiB for the watcher/]],
    ['little memory', {}, 1, ['warn', /it has 1.0 GiB of memory for 2 servers/]],
  ])("checks the memory of the monitor's VM: %s", (_, more, gibibytes, expected) => {
    const cluster = {...orders, settings: {...orders.settings, ...more}};
    const surveys = [bareHost('vm3', {memoryBytes: gibibytes * 1024 ** 3}), bareHost('vm1'), bareHost('vm2')];
    const [check] = hostChecks(cluster, surveys, undefined).filter(each => each.id === 'memory');
    expect(check?.result).toBe(expected?.[0] ?? 'pass');
    if (expected !== undefined) {
      expect(check?.evidence).toMatch(expected[1]);
      expect(check?.remedy).toBeTruthy();
    }
  });

  test('refuses invalid certificates, and says what to do', () => {
    const {settings} = orders;
    const files = {authority: '/a.crt', certificate: '/s.crt', key: '/s.key'};
    const cluster = {
      ...{...orders, settings: {...settings, ssl: 'verify-full' as const}},
      certificates: new Map(hosts.map(host => [host, files])),
    };
    const check = (certificates: HostSurvey['certificates']) =>
      hostChecks(cluster, [bareHost('vm1', {certificates})], undefined).find(each => each.id === 'certificates');
    expect(check({mistakes: [], ends: 'Nov 28 2036'})).toMatchObject({result: 'pass', evidence: 'until Nov 28 2036'});
    expect(check({mistakes: ['expired'], ends: undefined})).toMatchObject({
      ...{result: 'fail', evidence: expect.stringContaining('/s.crt')},
      remedy: expect.stringContaining('renewed'),
    });
    expect(check(undefined)?.result).toBe('warn');
    expect(hostChecks(orders, [bareHost('vm1')], undefined).some(each => each.id === 'certificates')).toBe(false);
  });

  test("leaves a folder alone that has somebody else's files in it", () => {
    const [node = orders.monitor] = orders.nodes;
    const cluster = {
      ...orders,
      nodes: [{...node, storage: {path: '/srv/pg'}, ...{candidatePriority: 50, replicationQuorum: true}}],
    };
    const check = (more: Partial<VolumeSurvey>) =>
      hostChecks(
        cluster,
        [bareHost('vm1', {volumes: new Map([['pg_node1', {...withData, hasData: false, ...more}]])})],
        undefined,
      )
        .filter(each => each.result === 'fail')
        .map(each => each.id);
    expect(check({isOwn: false})).toEqual(['folder-pg_node1']);
    expect(check({isOwn: false, isEmpty: true})).toEqual([]);
    expect(check({})).toEqual([]);
  });

  test('warns of a clock that is wrong and of little memory', () => {
    const surveys = [
      bareHost('vm3', {memoryBytes: 1024 ** 3}),
      bareHost('vm1', {clockSkewSeconds: -4}),
      bareHost('vm2'),
    ];
    const warned = hostChecks(orders, surveys, undefined).filter(check => check.result === 'warn');
    expect(warned.map(check => `${check.host} ${check.id}`)).toEqual(['vm3 memory', 'vm1 clock']);
  });
});
