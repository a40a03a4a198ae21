import {readFileSync} from 'node:fs';
import {describe, expect, test} from 'vitest';
import {buildFix} from '../../source/bootstrap/apply/build-image.ts';
import {accessChecks} from '../../source/bootstrap/checks/access-checks.ts';
import {routerChecks} from '../../source/bootstrap/checks/router-checks.ts';
import {composeFile, routerLabel} from '../../source/bootstrap/files/compose-file.ts';
import {serviceIn} from '../../source/bootstrap/files/compose-services.ts';
import {hbaBlock, hbaLines} from '../../source/bootstrap/files/pg-hba.ts';
import {routerOn} from '../../source/bootstrap/files/router/cluster-routers.ts';
import {routerFiles, routerLogin} from '../../source/bootstrap/files/router/router-service.ts';
import {planBootstrap} from '../../source/bootstrap/plan/plan.ts';
import {planSentences} from '../../source/bootstrap/plan/plan-sentences.ts';
import {bootstrapPlanLines} from '../../source/bootstrap/plan/plan-text.ts';
import {titleOf, withoutSecrets} from '../../source/bootstrap/plan/step.ts';
import {routerSteps} from '../../source/bootstrap/plan/steps/router-steps.ts';
import type {HostSurvey, RouterSurvey} from '../../source/bootstrap/survey/host/facts.ts';
import {readBack} from '../../source/bootstrap/survey/read-back.ts';
import {withRequiredHbaEntries} from '../../source/bootstrap/survey/required-hba-entries.ts';
import type {BootstrapSettings} from '../../source/config/configuration.ts';
import {usualRouterPorts as router} from '../../source/config/router-settings.ts';
import {bareHost, bareServer, clusterOf, hosts, madeHost, orders, withSettings} from '../bootstrap/fixtures.ts';
import {accessRules} from '../snapshots/setup.ts';

const database = {name: 'shop', user: 'shopper', from: ['10.0.5.0/24']};
const fresh = {monitorPassword: 'm', replicationPassword: 'r', applicationPassword: 'a'};
const password = 'keptKeptKeptKeptKept';
const noRouter: RouterSurvey = {container: undefined, imageId: 'sha256:1', lacks: [], login: undefined, ports: []};
const without = hosts.map(host => ({
  ...madeHost(host),
  networks: [`10.0.0.1${host.at(-1)}/24`, '172.17.0.1/16'],
  innerNetworks: ['172.17.0.1/16'],
  router: noRouter,
}));

function described(more: Partial<BootstrapSettings> = {}, surveys: readonly HostSurvey[] = without, choices = {}) {
  const cluster = withSettings({authentication: 'scram-sha-256', database, router, ...more});
  return withRequiredHbaEntries(cluster, surveys, undefined, {verb: 'apply', ...choices});
}

/** The hosts after a bootstrap with routers. */
const routed: readonly HostSurvey[] = without.map(survey => {
  const cluster = described();
  const labels = {'pgaf.made-of': routerLabel(cluster, router, survey.host)};
  const container = {
    id: 'r',
    image: orders.image,
    imageId: 'sha256:1',
    state: 'running',
    project: 'orders',
    isCurrent: false,
    labels,
  };
  const databases = new Map([['shop', {owner: 'shopper', isSuperuser: false}]]);
  const servers = cluster.nodes
    .filter(({host}) => host === survey.host)
    .map(
      node =>
        [
          node.container,
          {...bareServer, databases, roles: ['pgaf_router'], hba: hbaBlock(hbaLines(cluster, node))},
        ] as const,
    );
  return {
    ...survey,
    listeningPorts: [5000, 5001],
    files: new Map([['docker-compose.yml', composeFile(cluster, survey.host)]]),
    servers: new Map(servers),
    router: {
      ...noRouter,
      container,
      ports: [5000, 5001],
      login: routerLogin({database: 'postgres', user: 'pgaf_router', password, sslMode: 'prefer', bindsChannel: true}),
    },
  };
});

function plan(more: Partial<BootstrapSettings>, surveys: readonly HostSurvey[], choices = {}) {
  const cluster = described(more, surveys, choices);
  const part = routerSteps(cluster, cluster.nodes[0], {surveys, monitor: undefined, docker: new Map()}, fresh);
  const steps = [...(part.first ?? []), ...part.steps];
  return {...part, steps, said: planSentences({steps}, hosts), cluster};
}

describe('the plan of the routers', () => {
  test('adds a role and the routers, and shows no password', () => {
    const part = plan({}, without);
    expect(part.said).toEqual([
      'Keep the password of the routers on every host.',
      'Let the routers log in as pgaf_router, a role without privileges.',
      'Start the router on every host: port 5000 for writes, 5001 for reads.',
    ]);
    expect(JSON.stringify([part.steps.map(withoutSecrets), bootstrapPlanLines({...part, renewals: []})])).not.toMatch(
      /PGPASSWORD|SCRAM/,
    );
  });

  test('writes router.env before the Compose file that names it', () => {
    const titles = planBootstrap(described(), without, undefined, new Map(), fresh).steps.map(titleOf);
    const written = titles.flatMap(title => /^vm3: .*\/(router\.env|docker-compose\.yml)/.exec(title)?.[1] ?? []);
    expect(written).toEqual(['router.env', 'docker-compose.yml']);
  });

  test('changes no service of a node', () => {
    const service = (more: Partial<BootstrapSettings>) => serviceIn(composeFile(described(more), 'vm1'), 'pg_node1');
    expect(service({})).toEqual(service({router: undefined}));
  });

  test('is empty afterwards, and a new router gets the password of the others', () => {
    expect(plan({}, routed)).toMatchObject({steps: [], drift: []});
    expect(JSON.stringify(plan({}, [...routed.slice(0, 2), ...without.slice(2)]).steps)).toContain(
      `PGPASSWORD=${password}`,
    );
  });

  test('recreates a running router only with an option', () => {
    const other = {router: {...router, port: 5100}};
    expect(plan(other, routed)).toMatchObject({steps: [], drift: [expect.stringContaining('--rolling')]});
    expect(plan(other, routed, {rolling: true}).said).toContain(
      'Recreate the router on every host. That closes its connections.',
    );
  });

  test('replace-node recreates the routers only if the node has another address', () => {
    const saidWith = (address: string) => {
      const before = withSettings({authentication: 'scram-sha-256', database, router});
      const nodes = before.nodes.map(node => (node.host === 'vm2' ? {...node, address} : node));
      const cluster = withRequiredHbaEntries({...before, nodes}, routed, undefined, {
        verb: 'replace-node',
        node: 'pg_node2',
      });
      return planSentences(
        routerSteps(cluster, nodes[0], {surveys: routed, monitor: undefined, docker: new Map()}, fresh),
        hosts,
      );
    };
    expect(saidWith('10.0.0.12')).toEqual([]);
    expect(saidWith('10.0.0.22')).toContain('Recreate the router on every host. That closes its connections.');
  });

  test('refuses to remove an address that the routers admit, until --remove-access', () => {
    const moved = {database: {...database, from: ['10.0.6.0/24']}};
    const checked = (choices = {}) => accessChecks(described(moved, routed, choices));
    expect(checked()).toMatchObject([
      {result: 'fail', fault: expect.stringContaining('admit shopper from 10.0.5.0/24')},
    ]);
    expect(checked({removeAccess: true})).toEqual([]);
  });

  test('keeps routers and their lines of pg_hba.conf until --remove-access', () => {
    const linesOf = ({cluster}: {cluster: ReturnType<typeof described>}) =>
      hbaLines(cluster, cluster.nodes[0] ?? cluster.monitor);
    const [kept, removed] = [
      plan({router: undefined}, routed),
      plan({router: undefined}, routed, {removeAccess: true}),
    ];
    expect([kept.steps, linesOf(kept)]).toEqual([[], linesOf(plan({}, routed))]);
    expect(removed.said).toEqual(['Remove the router on every host. That closes its connections.']);
    expect(linesOf(removed).join()).not.toContain('router');
  });

  test('builds an image of pgaf that only the router uses', () => {
    const surveys = without.map(survey => ({...survey, router: {...noRouter, imageId: undefined}}));
    expect(plan({router: {...router, image: 'pgaf-postgres:17'}}, surveys).said[0]).toMatch(
      /^Build pgaf-postgres:17 on every host/,
    );
  });
});

describe('a pool', () => {
  const pooled = {...router, pool: {port: 5002, size: 20}};

  test('gets the small image, a way to look up roles, and its port', () => {
    const surveys = without.map(survey => ({...survey, router: {...noRouter, imageId: undefined}}));
    const {said, steps} = plan({router: pooled}, surveys);
    expect(said.join('\n')).toMatch(/^Build pgaf-router:13 on every host.*password verifiers.*5002 for the pool/s);
    expect(steps[0]).toMatchObject({
      input: readFileSync(new URL('../../config/router.Dockerfile', import.meta.url), 'utf8'),
    });
  });

  test('is named in the plan of a first bootstrap, beside the image of the nodes', () => {
    const bare = hosts.map(host => bareHost(host, {image: undefined, router: {...noRouter, imageId: undefined}}));
    const cluster = {...described({router: pooled}, bare), image: 'pgaf-postgres:17'};
    const {steps} = planBootstrap(cluster, bare, undefined, new Map(), fresh);
    expect(planSentences({steps}, hosts).filter(sentence => sentence.startsWith('Build'))).toEqual([
      expect.stringMatching(/^Build pgaf-postgres:17 on vm\d,/),
      'Build pgaf-router:13 on every host, in a few minutes.',
    ]);
    const [ofNodes, ofRouter] = steps.flatMap(step => (step.kind === 'build' ? buildFix(step) : []));
    expect(ofNodes).toMatch(
      /build config\/Dockerfile elsewhere and type: docker save -o image.tar pgaf-postgres:17 && ssh vm\d docker load <image.tar; /,
    );
    expect(ofRouter).toContain('build config/router.Dockerfile elsewhere');
    for (const host of hosts) expect(ofRouter).toContain(` && ssh ${host} docker load <image.tar`);
  });

  const sizeResults = (
    size: number,
    more: Partial<BootstrapSettings> = {},
    surveys: readonly HostSurvey[] = without,
  ) => {
    const cluster = described({router: {...router, pool: {port: 5002, size}}, ...more}, surveys);
    const checks = surveys
      .flatMap(survey => routerChecks(cluster, survey, surveys))
      .filter(({id}) => id === 'pool-size');
    return [...new Set(checks.map(({result, remedy}) => (remedy === undefined ? result : `${result}: ${remedy}`)))];
  };
  const two = {databases: [{...database, name: 'billing', user: 'billing'}]};

  test('has to fit into max_connections, and both fixes make it fit', () => {
    expect(sizeResults(20)).toEqual(['pass']);
    expect(sizeResults(200)).toEqual([expect.stringMatching(/^fail: write `size: 28`/)]);
    expect(sizeResults(20, two)).toEqual([expect.stringMatching(/^fail: write `size: 14` .* `max_connections: 134`/)]);
    expect(sizeResults(14, two)).toEqual(['pass']);
    expect(sizeResults(20, {...two, parameters: {max_connections: '134'}})).toEqual(['pass']);
    expect(sizeResults(20, {...two, parameters: {max_connections: '133'}})).toEqual([expect.stringMatching(/^fail/)]);
  });

  test('is measured against the max_connections that the nodes run with', () => {
    const server = {...bareServer, required: new Map([['max_connections', 700]])};
    const surveys = without.map(survey => ({...survey, servers: new Map([[`pg_node${survey.host.at(-1)}`, server]])}));
    expect(sizeResults(200, {}, surveys)).toEqual(['pass']);
  });

  test('that is too large and runs already does not hold up a repair', () => {
    const large = {...router, pool: {port: 5002, size: 200}};
    const running = routed.map(survey => ({...survey, files: routerFiles(routerOn(described(), large, survey.host))}));
    expect(sizeResults(200, {}, running)).toEqual([expect.stringMatching(/^warn/)]);
    expect(sizeResults(300, {}, running)).toEqual([expect.stringMatching(/^fail/)]);
  });

  test('admits the addresses of the router, and only with TLS', () => {
    const rules = routerFiles(routerOn(described(), pooled, 'vm1'))
      .get('pgbouncer.hba')
      ?.split('\n')
      .slice(1, -1);
    expect(rules).toEqual(['10.0.0.13/32', '10.0.5.0/24'].map(from => `hostssl all all ${from} scram-sha-256`));
  });

  test('writes the network of the VMs by its first address, as PgBouncer needs it', () => {
    const cluster = described({database: {...database, from: ['samenet']}});
    const rules = routerFiles(routerOn(cluster, pooled, 'vm1')).get('pgbouncer.hba');
    expect(rules?.match(/\S+\/\d+/g)).toEqual(['0:0:0:0:0:0:0:1/128', '10.0.0.0/24', '10.0.0.13/32', '127.0.0.1/32']);
  });

  test('is refused where clients verify the certificate', () => {
    const cluster = described({router: pooled});
    const verifying = {...cluster, settings: {...cluster.settings, ssl: 'verify-ca' as const}};
    const [check] = without.flatMap(survey => routerChecks(verifying, survey, without));
    expect(JSON.stringify(check)).toContain('a pool has only a self-signed certificate');
  });
});

test('the router settings are read back without the addresses of the routers', () => {
  const {bootstrap} = readBack(clusterOf({}), routed, undefined) ?? {};
  expect(bootstrap).toMatchObject({router, hba: [], databases: [database]});
});

test.each([
  [['10.0.5.0/24'], ['10.0.0.13', '10.0.5.0/24']],
  [['samenet'], ['::1', '10.0.0.11/24', '10.0.0.12/24', '10.0.0.13', '10.0.0.13/24', '127.0.0.1']],
])('with from %j a router admits %j', (from, admits) => {
  expect(routerOn(described({database: {...database, from}}), router, 'vm1').admits).toEqual(admits);
});

test('only the router beside the monitor sends through other routers', () => {
  const ways = (host: string) => routerOn(described(), router, host).nodes.map(({way}) => way);
  expect([ways('vm1'), ways('vm3')]).toEqual([
    ['local', 'direct', 'direct'],
    ['router', 'router', 'local'],
  ]);
});

test.each<[Partial<BootstrapSettings>, Partial<HostSurvey>, string]>([
  [{authentication: 'trust'}, {}, 'without a password'],
  [{network: 'bridge'}, {}, 'network: host'],
  [{database: {...database, from: ['app.example.com']}}, {}, 'by the name app.example.com'],
  [{router: {port: 5432, readPort: 5001}}, {}, 'port 5432'],
  [{router: {port: 5001, readPort: 5001}}, {}, 'port 5001'],
  [{}, {listeningPorts: [5000]}, 'port 5000'],
  [{}, {router: {...noRouter, lacks: ['HAProxy with Lua']}}, 'lacks HAProxy with Lua'],
  [{}, {...routed[0], containers: new Map()}, 'the monitor moves'],
])('a router is refused with %j', (settings, survey, words) => {
  const [check] = routerChecks(described(settings), {...madeHost('vm3'), ...survey}, without);
  expect([check?.result, JSON.stringify(check)]).toEqual(['fail', expect.stringContaining(words)]);
});

test('the ports of a running router are its own', () => {
  const checks = routed.flatMap(survey => routerChecks(described(), survey, routed));
  expect(checks.map(({result}) => result)).toEqual(Array(6).fill('pass'));
});

test.each([
  ['::/0', ['fd00::11'], '[::]'],
  ['all', ['fd00::11'], '[::]'],
  ['all', ['fe80::11'], ''],
  ['samenet', ['fd00::11'], ''],
])('with from %s, the router of a VM with %j listens on "%s"', (from, more, listens) => {
  const surveys = without.map(survey => ({...survey, addresses: [...survey.addresses, ...more]}));
  expect(routerOn(described({database: {...database, from: [from]}}, surveys), router, 'vm1').listens).toBe(listens);
});

test('::/0 does not count as the addresses of the VMs', () => {
  expect(routerOn(described({router: {...router, from: ['::/0']}}), router, 'vm1').admits).toEqual([
    '::/0',
    '10.0.0.13',
  ]);
});

describe('the actual rules of pg_hba.conf on the nodes', () => {
  /** The hosts, of which one has this pg_hba.conf. */
  function having(host: string, lines: readonly string[], surveys: readonly HostSurvey[] = without) {
    return surveys.map((survey): HostSurvey => {
      const own = survey.host === host ? lines : [];
      const rules = accessRules(...own).filter(({type}) => type !== '#');
      const server = {...bareServer, hba: own.join('\n'), rules};
      return {...survey, servers: new Map([[`pg_node${survey.host.at(-1)}`, server]])};
    });
  }
  const faults = (surveys: readonly HostSurvey[], more: Partial<BootstrapSettings> = {}) =>
    surveys
      .flatMap(survey => routerChecks(described(more, surveys), survey, surveys))
      .flatMap(({result, evidence}) => (result === 'pass' ? [] : `${result}: ${evidence}`));
  const trust = 'host all all 10.0.0.0/24 trust';

  test('refuse the router for a line that somebody wrote on one standby', () => {
    expect(faults(having('vm2', ['local all all trust', trust]))).toEqual([
      `fail: line 2 of pg_hba.conf of pg_node2 has \`${trust}\`, which lets every client of the router on vm1 in without a password`,
    ]);
  });

  test('are judged as they will be after the bootstrap', () => {
    expect(faults(having('vm2', hbaBlock([trust]).trim().split('\n')))).toEqual([]);
    expect(faults(having('vm2', [trust]), {hba: ['host all all all scram-sha-256']})).toEqual([]);
    expect(faults(having('vm2', []), {hba: ['host all all 10.9.0.0/24 trust']})).toEqual([]);
    expect(faults(having('vm2', []), {hba: ['host all all 10.0.0.0 255.255.255.0 trust']})).toEqual(
      Array(3).fill(expect.stringContaining('fail: the configuration has')),
    );
  });

  test('count for a new node, which copies them', () => {
    const surveys = having('vm1', ['host all all 10.0.0.11/32 trust']).map(survey =>
      survey.host === 'vm2' ? bareHost('vm2', {router: noRouter}) : survey,
    );
    expect(faults(surveys)).toEqual([expect.stringContaining('every client of the router on vm1')]);
  });

  test('are judged for the address that a VM really sends from, and for its name', () => {
    const peers = [
      {address: '10.0.0.12', resolved: ['10.0.0.12'], names: [], leavesFrom: '10.7.0.11'},
      {address: '10.0.0.11', resolved: ['10.0.0.11'], names: ['vm1.example.com'], leavesFrom: undefined},
    ];
    const surveys = without.map(survey => ({...survey, peers}));
    for (const address of ['10.7.0.0/16', '.example.com'])
      expect(faults(having('vm2', [`host all all ${address} trust`], surveys))).toEqual([
        expect.stringContaining('which lets every client of the router on vm1'),
      ]);
  });

  test('also count for routers that have left the configuration and still run', () => {
    expect(faults(having('vm2', [trust], routed), {router: undefined})).toEqual([expect.stringMatching(/^fail/)]);
  });

  test('never pass if they are unknown, but then refuse only new routers', () => {
    const named = ['host all all app.example.com trust'];
    expect(faults(having('vm2', named))).toEqual([expect.stringMatching(/^fail: .* may let/)]);
    expect(faults(having('vm2', named, routed))).toEqual([expect.stringMatching(/^warn: .* may let/)]);
    expect(faults(without)).toEqual(Array(3).fill(expect.stringMatching(/^warn: pg_node. does not answer/)));
  });
});
