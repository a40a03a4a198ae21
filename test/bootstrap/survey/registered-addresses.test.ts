import {describe, expect, test} from 'vitest';
import {noChoices} from '../../../source/bootstrap/files/choices.ts';
import {composeFile} from '../../../source/bootstrap/files/compose-file.ts';
import type {DesiredCluster} from '../../../source/bootstrap/files/desired-cluster.ts';
import {checksAndPlan} from '../../../source/bootstrap/plan/checks-and-plan.ts';
import type {HostSurvey} from '../../../source/bootstrap/survey/host/facts.ts';
import {asRegistered} from '../../../source/bootstrap/survey/registered-addresses.ts';
import {monitorNode, monitorReading} from '../../snapshots/snapshot.ts';
import {hosts, madeHost, orders} from '../fixtures.ts';

const place = '10.0.0.13:6000/pg_auto_failover?sslmode=require';
const addresses = ['10.0.0.13', '10.0.0.11', '10.0.0.12', '10.0.0.13'];

/** The configuration as one of the VMs reads it: without the ssh_config of the first machine, hosts have their names only. */
const byName: DesiredCluster = {
  ...orders,
  monitor: {...orders.monitor, address: 'vm3'},
  nodes: orders.nodes.map(node => ({...node, address: node.host})),
};

/** Every VM resolves its own name to a loopback address, as Debian does. `known` lists the other names that it resolves. */
function surveys(known: readonly string[] = hosts, more: (host: string) => Partial<HostSurvey> = () => ({})) {
  return hosts.map((host): HostSurvey => {
    const made = madeHost(host);
    const peers = hosts.map(address => ({
      ...{address, names: [address], leavesFrom: undefined},
      resolved: address === host ? ['127.0.1.1'] : known.includes(address) ? [`10.0.0.1${address.at(-1)}`] : [],
    }));
    const registration = {place, answers: true};
    const containers = [...made.containers].map(([name, each]) => [name, {...each, registration}] as const);
    return {...made, peers, containers: new Map(containers), ...more(host)};
  });
}

function addressesOf({monitor, nodes}: DesiredCluster): readonly string[] {
  return [monitor, ...nodes].map(({address}) => address);
}

describe('the addresses of a registered cluster', () => {
  const look = (
    cluster: DesiredCluster,
    of: readonly HostSurvey[],
    choices = noChoices,
    monitor = monitorReading(),
  ) => {
    const fresh = {monitorPassword: 'm', replicationPassword: 'r', applicationPassword: 'a'};
    return checksAndPlan(cluster, {surveys: of, monitor, hosts: []}, choices, new Map(), fresh);
  };

  test.each<[string, readonly HostSurvey[]]>([
    ['names that the VMs know', surveys()],
    ['names that no VM knows', surveys([])],
  ])('stay when the configuration gives %s: nothing has to be done', (_, of) => {
    const found = look(byName, of);
    expect(addressesOf(found.cluster)).toEqual(addresses);
    expect([found.plan.steps, found.plan.renewals, found.plan.drift]).toEqual([[], [], []]);
    expect(found.checks.filter(({result}) => result !== 'pass')).toEqual([]);
  });

  test('are those of the Compose files while the monitor does not answer', () => {
    const stopped = surveys([]).map(survey => ({
      ...survey,
      containers: new Map([...survey.containers].map(([name, {registration, ...each}]) => [name, each])),
    }));
    expect(addressesOf(asRegistered(byName, {surveys: stopped, monitor: undefined}, noChoices).cluster)).toEqual(
      addresses,
    );
  });

  test('may be names where the configuration has numbers', () => {
    const nodes = [1, 2, 3].map(id => monitorNode(id, {host: `vm${id}`}));
    const {cluster, others} = asRegistered(orders, {surveys: surveys(), monitor: monitorReading(nodes)}, noChoices);
    expect([addressesOf(cluster).slice(1), others]).toEqual([['vm1', 'vm2', 'vm3'], []]);
  });

  const moved: DesiredCluster = {
    ...orders,
    nodes: orders.nodes.map(node => (node.host === 'vm2' ? {...node, address: '10.0.0.99'} : node)),
  };
  const atNewAddress = surveys(hosts, host => (host === 'vm2' ? {addresses: ['10.0.0.99']} : {}));

  test('change only when that is asked for: the plan says which, and how', () => {
    const {plan, others} = look(moved, atNewAddress);
    expect(plan.steps).toEqual([]);
    expect(others).toEqual([{host: 'vm2', container: 'pg_node2', registered: '10.0.0.12', configured: '10.0.0.99'}]);
    expect(plan.drift).toEqual([
      'pg_node2 is registered at 10.0.0.12, which is no address of vm2 now; the configuration says 10.0.0.99: `pgaf apply --change-addresses` registers it there',
    ]);
    const asked = look(moved, atNewAddress, {verb: 'apply', changeAddresses: true});
    const titles = asked.plan.steps.flatMap(step => (step.kind === 'command' ? [step.title] : []));
    expect(titles[0]).toBe('pg_node2 is at 10.0.0.99, no longer at 10.0.0.12');
  });

  test('do not become other names for the same address, also when a change is asked for', () => {
    const {cluster} = asRegistered(
      byName,
      {surveys: surveys(), monitor: monitorReading()},
      {verb: 'apply', changeAddresses: true},
    );
    expect(addressesOf(cluster)).toEqual(addresses);
  });

  test('that no VM can resolve are refused when they are asked for', () => {
    const {checks} = look(byName, surveys([]), {verb: 'apply', changeAddresses: true});
    expect(checks.filter(({id, result}) => id === 'peers' && result === 'fail').map(({evidence}) => evidence)).toEqual([
      'vm3 cannot resolve vm1 and vm2',
      'vm1 cannot resolve vm3 and vm2',
      'vm2 cannot resolve vm3 and vm1',
    ]);
  });

  test('are those of the configuration for a node that is replaced, and for a monitor that moves to another host', () => {
    const lost = surveys(hosts, host =>
      host === 'vm2'
        ? {
            containers: new Map(),
            volumes: new Map([
              ['pg_node2', {exists: false, hasData: false, systemIdentifier: undefined, isOwn: true, isEmpty: true}],
            ]),
          }
        : {},
    );
    expect(addressesOf(asRegistered(moved, {surveys: lost, monitor: monitorReading()}, noChoices).cluster)[2]).toBe(
      '10.0.0.99',
    );
    const elsewhere = {...orders, monitor: {...orders.monitor, host: 'vm1', address: '10.0.0.11'}};
    expect(asRegistered(elsewhere, {surveys: surveys(), monitor: undefined}, noChoices).cluster.monitor.address).toBe(
      '10.0.0.11',
    );
  });

  test('are in the Compose file that is compared with the one on a host', () => {
    const {cluster} = asRegistered(byName, {surveys: surveys(), monitor: monitorReading()}, noChoices);
    expect(composeFile(cluster, 'vm1')).toBe(composeFile(orders, 'vm1'));
  });
});
