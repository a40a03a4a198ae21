import {describe, expect, test} from 'vitest';
import {applicationFile, applicationFileOf, applicationPassword} from '../../../source/bootstrap/files/application.ts';
import {type BootstrapChoices, noChoices} from '../../../source/bootstrap/files/choices.ts';
import {type DesiredCluster, databasesOf, desiredCluster} from '../../../source/bootstrap/files/desired-cluster.ts';
import {hbaBlock, hbaLines} from '../../../source/bootstrap/files/pg-hba.ts';
import {checksAndPlan} from '../../../source/bootstrap/plan/checks-and-plan.ts';
import {shortPlanLines} from '../../../source/bootstrap/plan/plan-text.ts';
import type {HostSurvey} from '../../../source/bootstrap/survey/host/facts.ts';
import {readBack} from '../../../source/bootstrap/survey/read-back.ts';
import {sameNetwork} from '../../../source/bootstrap/survey/same-network.ts';
import type {ServerSurvey} from '../../../source/bootstrap/survey/server.ts';
import {defaultBootstrap} from '../../../source/config/configuration.ts';
import {configurationText} from '../../../source/config/configuration-text.ts';
import {parseConfiguration} from '../../../source/config/parsing/parse-configuration.ts';
import {monitorNode, monitorReading} from '../../snapshots/snapshot.ts';
import {bareHost, bareServer, clusterOf, hosts, madeHostOf, withSettings} from '../fixtures.ts';

const monitor = monitorReading([monitorNode(1), monitorNode(2), monitorNode(3, {candidatePriority: 10})]);
const fresh = {
  monitorPassword: 'm'.repeat(32),
  replicationPassword: 'r'.repeat(32),
  applicationPassword: 'a'.repeat(32),
};
const shop = {name: 'shop', user: 'shopper', from: ['10.8.0.0/16']};
const billing = {name: 'billing', user: 'billing', from: ['samenet']};
const everything = withSettings({
  ...{authentication: 'scram-sha-256', database: shop, databases: [billing], parameters: {work_mem: '64MB'}},
  ...{
    hba: ['host all reader 10.9.0.0/16 md5'],
    memory: '4g',
    shmSize: '1g',
    mounts: ['/mnt/archive'],
    patienceSeconds: 90,
  },
});

/** The hosts after a bootstrap. `rest` follows pgaf's lines in every pg_hba.conf. */
function made(cluster: DesiredCluster, rest = '', isCurrent = true): readonly HostSurvey[] {
  const {settings} = cluster;
  const databases = databasesOf(settings);
  const parameters = new Map(Object.entries(settings.parameters));
  return hosts.map(host => {
    const survey = madeHostOf(cluster, host);
    const servers = [cluster.monitor, ...cluster.nodes]
      .filter(each => each.host === host)
      .map(each => {
        const server = {
          ...{...bareServer, hba: hbaBlock(hbaLines(cluster, each)) + rest, parameters, noted: parameters},
          databases: new Map(databases.map(({name, user}) => [name, {owner: user, isSuperuser: false}])),
          roles: databases.map(({user}) => user),
        };
        return [each.container, server] as const;
      });
    return {
      ...{...survey, servers: new Map(servers), secrets: fresh, hasPasswordFile: true},
      containers: new Map([...survey.containers].map(([name, each]) => [name, {...each, isCurrent}])),
      applications: new Map(
        databases.map(each => [applicationFileOf(settings, each), applicationFile(cluster, each, each.user.repeat(4))]),
      ),
    };
  });
}

function planOf(cluster: DesiredCluster, surveys: readonly HostSurvey[], choices: BootstrapChoices = noChoices) {
  return checksAndPlan(cluster, {surveys, monitor, hosts: []}, choices, new Map(), fresh).plan;
}

function accessFaults(cluster: DesiredCluster, surveys: readonly HostSurvey[], choices: BootstrapChoices = noChoices) {
  const {checks} = checksAndPlan(cluster, {surveys, monitor, hosts: []}, choices, new Map(), fresh);
  return checks.filter(({id, result}) => id.startsWith('access-') && result === 'fail').map(({fault}) => fault);
}

function withServers(surveys: readonly HostSurvey[], more: Partial<ServerSurvey>): readonly HostSurvey[] {
  return surveys.map(survey => ({
    ...survey,
    servers: new Map([...survey.servers].map(([name, server]) => [name, {...server, ...more}])),
  }));
}

function withClient(surveys: readonly HostSurvey[], client: {database: string; user: string; address: string}) {
  return withServers(surveys, {clients: [client]});
}

const textOf = (...given: Parameters<typeof planOf>) => shortPlanLines(planOf(...given)).join('\n');
const changed = (more: Partial<DesiredCluster['settings']>) => withSettings({...everything.settings, ...more});

describe('a file without `bootstrap:`', () => {
  const read = readBack({...clusterOf({}), bootstrap: defaultBootstrap}, made(everything), monitor);

  test('gets the settings of the cluster, and so changes nothing', () => {
    expect(read?.bootstrap).toEqual(everything.settings);
    const described = read && desiredCluster(read);
    expect(described?.ok && planOf(described.value, made(everything))).toMatchObject({
      steps: [],
      renewals: [],
      drift: [],
    });
  });

  test('can be written with these settings', () => {
    const text = configurationText({
      name: 'orders',
      environment: '',
      image: undefined,
      bootstrap: read?.bootstrap,
      hosts: [{name: 'vm1', docker: ['docker']}],
    });
    expect(parseConfiguration(text, 'pgaf.yaml')).toMatchObject({
      value: {content: {clusters: [{bootstrap: everything.settings}]}},
    });
  });

  test('takes nothing from the files of another cluster', () => {
    expect(readBack({...clusterOf({}), name: 'other'}, made(everything), monitor)).toBeUndefined();
  });
});

describe('a plan', () => {
  test('shows what it removes and resets, with the old value', () => {
    const text = textOf(changed({hba: [], parameters: {}, memory: '8g'}), made(everything));
    expect(text).toContain('On pg_node1, pg_node2, pg_node3: remove `host all reader 10.9.0.0/16 md5`.');
    expect(text).toContain('reset work_mem (was 64MB)');
    expect(text).toContain('mem_limit (was 4g)');
  });

  test('gives a new rule to the standbys before the primary', () => {
    const wider = changed({database: {...shop, from: [...shop.from, '10.7.0.0/16']}});
    expect(textOf(wider, made(everything))).toContain('pg_hba.conf of pg_node2, pg_node3, pg_node1');
  });

  test('says once that the rules for a former VM go', () => {
    const nodes = everything.nodes.flatMap((node, index) =>
      index === 1 ? [node, {...node, address: '10.0.0.99'}] : node,
    );
    const text = textOf(everything, made({...everything, nodes}));
    expect(text).toContain("remove the cluster's rules for 10.0.0.99/32");
    expect(text).not.toContain('remove `');
  });

  test('removes the access of an address that has left the configuration, but not as a part of another command', () => {
    const moved = changed({database: {...shop, from: ['10.7.0.0/16']}});
    expect(textOf(moved, made(everything))).toContain('remove `hostssl "shop" "shopper" 10.8.0.0/16');
    expect(textOf(moved, made(everything), {verb: 'recover', isRecovering: true})).not.toContain('remove `');
  });

  test('locks out and disconnects a connected client only with --remove-access', () => {
    const moved = changed({database: {...shop, from: ['10.7.0.0/16']}});
    const surveys = withClient(made(everything), {database: 'shop', user: 'shopper', address: '10.8.0.5'});
    expect(accessFaults(moved, surveys)).toEqual([expect.stringContaining('connected to shop from 10.8.0.5')]);
    expect(accessFaults(moved, surveys, {verb: 'apply', removeAccess: true})).toEqual([]);
    expect(JSON.stringify(planOf(moved, surveys, {verb: 'apply', removeAccess: true}).steps)).toMatch(
      /pg_terminate_backend.*'shop', 'shopper', '10\.8\.0\.5'/,
    );
  });

  describe('on VMs with a public subnet', () => {
    const surveys = made(everything).map(survey => ({
      ...survey,
      networks: [
        '127.0.0.1/8',
        `10.0.0.1${survey.host.at(-1)}/24`,
        `203.0.113.${survey.host.at(-1)}/24`,
        '172.17.0.1/16',
      ],
      innerNetworks: ['172.17.0.1/16'],
    }));
    const admitted = (of: readonly HostSurvey[]) => {
      const [input = ''] = planOf(everything, of).steps.flatMap(step => (step.kind === 'server' ? [step.input] : []));
      return [...input.matchAll(/"billing" "billing" (\S+)/g)].map(([, from]) => from);
    };

    test("replaces samenet by the cluster's network, the VMs and their containers", () => {
      const connected = withClient(surveys, {database: 'billing', user: 'billing', address: '10.0.0.77'});
      expect(admitted(connected)).toEqual(['10.0.0.0/24', '172.17.0.0/16', 'samehost']);
      expect(accessFaults(everything, connected)).toEqual([]);
    });

    test('names the addresses that lose their access, although no client is connected from there', () => {
      expect(textOf(everything, surveys).replaceAll(/\s+/g, ' ')).toContain(
        'On pg_node1, pg_node2, pg_node3: lock billing out of billing from 203.0.113.0/24, except the VM itself. A job that connects from there later fails: add its address to `from` first.',
      );
    });

    test('is refused while the application is connected from that subnet', () => {
      const connected = withClient(surveys, {database: 'billing', user: 'billing', address: '203.0.113.77'});
      expect(accessFaults(everything, connected)).toEqual([expect.stringContaining('from 203.0.113.77')]);
    });

    test('admits only the VMs if the cluster has no private network', () => {
      const addresses = ['203.0.113.1', '203.0.113.2', '203.0.113.3'];
      expect(sameNetwork(addresses, surveys)).toEqual([
        '172.17.0.0/16',
        ...addresses.map(each => `${each}/32`),
        'samehost',
      ]);
    });
  });

  test('takes the password from the role of the health check', () => {
    const open = withServers(made(everything), {isHealthCheckOpen: true});
    expect(textOf(everything, open)).toContain("let the monitor's health check reach only the database postgres");
    expect(JSON.stringify(planOf(everything, open).steps)).toContain('alter role pgautofailover_monitor password null');
  });

  test('closes the loopback of an older cluster only with --rolling', () => {
    const older = made(
      everything,
      'host    all    all    127.0.0.1/32    trust\nhost replication all ::1/128 trust\n',
      false,
    );
    expect(planOf(everything, older)).toMatchObject({steps: [], drift: [expect.stringContaining('on loopback')]});
    expect(textOf(everything, older, {verb: 'apply', rolling: true})).toContain(
      'ask for a password on loopback (was `host all all 127.0.0.1/32 trust`)',
    );
  });

  test('lets an application in the network of the VMs reach the node in another subnet', () => {
    const surveys = made(everything).map(survey => ({
      ...survey,
      networks: [`10.0.0.1${survey.host.at(-1)}/${survey.host === 'vm2' ? 30 : 24}`],
    }));
    const inputs = planOf(everything, surveys).steps.flatMap(step => (step.kind === 'server' ? [step.input] : []));
    expect(inputs).toHaveLength(3);
    for (const input of inputs) expect(input).toMatch(/"billing" 10\.0\.0\.0\/24 .*\n.*"billing" 10\.0\.0\.12\/30 /);
  });

  test('keeps the line of a registered node that the configuration does not name', () => {
    const fewer = {...everything, nodes: everything.nodes.filter(({container}) => container !== 'pg_node2')};
    expect(textOf(fewer, made(everything))).not.toContain('autoctl_node');
  });
});

describe('several applications', () => {
  const passwordsIn = (steps: ReturnType<typeof planOf>['steps']) =>
    Object.fromEntries(
      steps.flatMap(step => (step.kind === 'application' ? [[step.path, applicationPassword(step.content)]] : [])),
    );

  test('get a file and a password each', () => {
    const facts = {surveys: hosts.map(host => bareHost(host)), monitor: undefined, hosts: []};
    const {plan} = checksAndPlan(everything, facts, noChoices, new Map(), fresh);
    expect(passwordsIn(plan.steps)).toEqual({
      '/opt/pgaf/application.env': fresh.applicationPassword,
      '/opt/pgaf/application-billing.env': expect.stringMatching(/^[0-9a-f]{32}$/),
    });
  });

  test('keep their own passwords when they change places', () => {
    const {steps} = planOf(changed({database: billing, databases: [shop]}), made(everything));
    expect(passwordsIn(steps)).toEqual({
      '/opt/pgaf/application.env': 'billing'.repeat(4),
      '/opt/pgaf/application-shop.env': 'shopper'.repeat(4),
    });
  });
});
