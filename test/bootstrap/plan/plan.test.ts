import {describe, expect, test} from 'vitest';
import {labelsOf} from '../../../source/bootstrap/files/compose-file.ts';
import type {DesiredCluster} from '../../../source/bootstrap/files/desired-cluster.ts';
import {hbaBlock} from '../../../source/bootstrap/files/pg-hba.ts';
import {internalVerifier, makeSecrets, scramVerifier} from '../../../source/bootstrap/files/secrets.ts';
import {planBootstrap} from '../../../source/bootstrap/plan/plan.ts';
import {planSentences} from '../../../source/bootstrap/plan/plan-sentences.ts';
import {bootstrapPlanLines, nothingToDo} from '../../../source/bootstrap/plan/plan-text.ts';
import type {ContainerRecreation} from '../../../source/bootstrap/plan/renewals.ts';
import {titleOf} from '../../../source/bootstrap/plan/step.ts';
import type {ContainerSurvey, HostSurvey} from '../../../source/bootstrap/survey/host/facts.ts';
import type {RegistryAnswer} from '../../../source/bootstrap/survey/image/registry-answer.ts';
import {parseSoftware} from '../../../source/bootstrap/survey/image/software.ts';
import {startScriptRevision} from '../../../source/cluster/readings/containers/start-script-revision.ts';
import type {MonitorReading} from '../../../source/cluster/servers/monitor-reading.ts';
import {monitorNode, monitorReading} from '../../snapshots/snapshot.ts';
import {bareHost, bareServer, encrypting, encryptingHosts, hosts, madeHost, madeHostOf, orders} from '../fixtures.ts';

const fresh = {
  monitorPassword: 'monitorMonitorMonitor',
  replicationPassword: 'replicationReplication',
  applicationPassword: 'applicationApplication',
};
const docker = new Map([['vm3', ['sudo', '-n', 'docker']]]);
const titles = (surveys: Parameters<typeof planBootstrap>[1], monitor?: MonitorReading) =>
  planBootstrap(orders, surveys, monitor, docker, fresh).steps.map(titleOf);

describe('the plan of a bootstrap', () => {
  test('of three bare hosts: files first, then the monitor, the nodes in their order, and the settings', () => {
    expect(titles(hosts.map(host => bareHost(host)))).toEqual([
      ...hosts.flatMap(host => [`${host}: write /opt/pgaf/gate.sh`, `${host}: write /opt/pgaf/docker-compose.yml`]),
      'vm3: start pg_monitor',
      'vm3: pg_hba.conf of pg_monitor',
      'vm1: start pg_node1',
      'vm1: pg_hba.conf of pg_node1',
      'vm1: parameters of pg_node1',
      'vm2: start pg_node2',
      'vm3: start pg_node3',
      'vm3: install the election guard on pg_monitor',
      'number-sync-standbys: not known yet -> 1',
    ]);
  });

  test('has no step if the cluster matches its configuration', () => {
    const plan = planBootstrap(orders, hosts.map(madeHost), monitorReading(), docker, fresh);
    expect(plan.steps).toEqual([]);
    expect(plan.exists).toContain('vm1: pg_node1 runs');
  });

  test.each(['missing', 'disabled', 'outdated'] as const)(
    'has one step for an election guard that is %s',
    electionGuard => {
      const plan = planBootstrap(orders, hosts.map(madeHost), {...monitorReading(), electionGuard}, docker, fresh);
      expect(planSentences(plan)).toEqual(['Install the election guard on pg_monitor; nothing restarts.']);
      expect(plan.renewals).toEqual([]);
    },
  );

  test.each(['current', 'unsupported'] as const)('has no step for an election guard that is %s', electionGuard => {
    expect(titles(hosts.map(madeHost), {...monitorReading(), electionGuard})).toEqual([]);
  });

  test('removes the lines of pg_hba.conf that are no longer configured', () => {
    const host = madeHost('vm1');
    const server = {...bareServer, hba: hbaBlock(['host orders app 10.1.0.0/16 scram-sha-256'])};
    const surveys = [madeHost('vm3'), {...host, servers: new Map([['pg_node1', server]])}, madeHost('vm2')];
    expect(titles(surveys, monitorReading())).toEqual(['vm1: pg_hba.conf of pg_node1']);
  });

  test('continues with the second node after an interruption', () => {
    const surveys = [madeHost('vm3'), madeHost('vm1'), {...madeHost('vm2'), containers: new Map()}];
    const reading = monitorReading([monitorNode(1, {reportedState: 'single', assignedState: 'single'})], {
      formation: {name: 'default', kind: 'pgsql', databaseName: 'postgres', numberSyncStandbys: 0},
    });
    expect(titles(surveys, reading)).toEqual([
      'vm2: start pg_node2',
      'vm3: start pg_node3',
      'number-sync-standbys: 0 -> 1',
    ]);
  });

  test('copies the image from a host that has it, before any container starts', () => {
    const surveys = [bareHost('vm3', {image: undefined}), bareHost('vm1'), bareHost('vm2', {image: undefined})];
    const all = titles(surveys);
    expect(all.filter(title => title.includes('copy'))).toEqual([
      'vm3: copy citusdata/pg_auto_failover:15 from vm1',
      'vm2: copy citusdata/pg_auto_failover:15 from vm1',
    ]);
    expect(all.indexOf('vm2: copy citusdata/pg_auto_failover:15 from vm1')).toBeLessThan(
      all.indexOf('vm3: start pg_monitor'),
    );
  });

  test('pulls the image where a host can, and copies it to the others', () => {
    const lacks = (host: string, registry: RegistryAnswer) => bareHost(host, {image: undefined, registry});
    const hasIt: RegistryAnswer = {kind: 'has-it', architectures: ['amd64']};
    const refused: RegistryAnswer = {kind: 'refused', reason: 'no such host', remedy: 'mend it'};
    const surveys = [lacks('vm3', refused), lacks('vm1', hasIt), lacks('vm2', hasIt)];
    const {steps} = planBootstrap(orders, surveys, undefined, new Map([['vm1', ['sudo', '-n', 'docker']]]), fresh);
    const all = steps.map(titleOf);
    expect(all.filter(title => /pull|copy/.test(title))).toEqual([
      'vm1: pull citusdata/pg_auto_failover:15',
      'vm2: pull citusdata/pg_auto_failover:15',
      'vm3: copy citusdata/pg_auto_failover:15 from vm1',
    ]);
    expect(all.indexOf('vm3: copy citusdata/pg_auto_failover:15 from vm1')).toBeLessThan(
      all.indexOf('vm3: start pg_monitor'),
    );
    const lines = bootstrapPlanLines({exists: [], steps, renewals: [], drift: []});
    expect(lines).toContain('      sudo -n docker pull citusdata/pg_auto_failover:15');
  });

  test('takes an image that only this machine has to every host', () => {
    const surveys = hosts.map(host => bareHost(host, {image: undefined, ownImage: 'amd64'}));
    const titlesOfImages = titles(surveys).filter(title => title.includes('copy'));
    expect(titlesOfImages).toEqual(
      ['vm3', 'vm1', 'vm2'].map(host => `${host}: copy citusdata/pg_auto_failover:15 from this machine`),
    );
  });

  test('shows what was changed manually: a file on a host, a setting on the monitor', () => {
    const surveys = [madeHost('vm3'), {...madeHost('vm1'), files: new Map([['gate.sh', 'exit 1\n']])}, madeHost('vm2')];
    const reading = monitorReading([monitorNode(1), monitorNode(2, {candidatePriority: 0}), monitorNode(3)]);
    expect(titles(surveys, reading)).toEqual([
      'vm1: change /opt/pgaf/gate.sh',
      'vm1: write /opt/pgaf/docker-compose.yml',
      'candidate priority of pg_node2: 0 -> 50',
    ]);
  });

  test('keeps listing a container that was created from an older Compose file', () => {
    const plan = planBootstrap(orders, changedContainer('vm2', {isCurrent: false}), monitorReading(), docker, fresh);
    expect(plan.steps).toEqual([]);
    expect(plan.renewals.map(reasonOf)).toEqual(['pg_node2: it was created from an older file']);
    expect(nothingToDo(plan)).not.toContain('is as the configuration describes it');
  });

  test.each([
    [0, ['pg_node2: its start script is outdated']],
    [startScriptRevision, []],
    [startScriptRevision + 1, []],
  ])('recreates a container only if its start script is older: revision %i', (revision, reasons) => {
    const software = parseSoftware(`user 1000 docker\ngate ${revision}\nlocales C`);
    const plan = planBootstrap(
      orders,
      changedContainer('vm2', software ? {software} : {}),
      monitorReading(),
      docker,
      fresh,
    );
    expect(plan.renewals.map(reasonOf)).toEqual(reasons);
  });

  test.each([
    [0, [], 1],
    [startScriptRevision - 1, [], 1],
    [startScriptRevision, ['10'], undefined],
  ])(
    'lowers the priority beside the monitor only with the current start script: revision %i',
    (revision, set, waiting) => {
      const software = parseSoftware(`user 1000 docker\ngate ${revision}\nlocales C`);
      const reading = monitorReading();
      const equal = {...reading, nodes: reading.nodes.map(node => ({...node, candidatePriority: 50}))};
      const plan = planBootstrap(
        {...orders, nodes: orders.nodes.map(node => ({...node, candidatePriority: node.host === 'vm3' ? 10 : 50}))},
        changedContainer('vm2', software ? {software} : {}),
        equal,
        docker,
        fresh,
      );
      expect(plan.steps.flatMap(step => (step.kind === 'setting' ? step.to : []))).toEqual(set);
      expect(plan.waitingSettings?.length).toBe(waiting);
    },
  );

  test("uses each host's own commands for Compose and Docker", () => {
    const surveys = hosts.map(host => bareHost(host, {compose: ['sudo', '-n', 'docker-compose']}));
    const commands = planBootstrap(orders, surveys, undefined, docker, fresh).steps.flatMap(step =>
      'argv' in step ? [step.argv.join(' ')] : [],
    );
    expect(commands[0]).toBe(
      'sudo -n docker-compose -p orders --project-directory /opt/pgaf -f /opt/pgaf/docker-compose.yml up -d --no-recreate pg_monitor',
    );
    expect(commands.at(-1)).toBe(
      "sudo -n docker exec pg_monitor psql -XAtq -d pg_auto_failover -p 6000 -c SELECT pgautofailover.set_formation_number_sync_standbys('default', 1)",
    );
  });

  test('never asks for more synchronous standbys than there can be', () => {
    const two = {...orders, nodes: orders.nodes.slice(0, 2)};
    const plan = planBootstrap(
      two,
      hosts.map(host => bareHost(host)),
      undefined,
      docker,
      fresh,
    );
    expect(plan.steps.map(titleOf).at(-1)).toBe('number-sync-standbys: not known yet -> 0');
  });
});

describe('the containers to recreate', () => {
  const renewals = (cluster: DesiredCluster, surveys: readonly HostSurvey[], reading = monitorReading()) =>
    planBootstrap(cluster, surveys, reading, docker, fresh).renewals.map(reasonOf);

  test('are none if the cluster matches its configuration', () => {
    expect(renewals(orders, hosts.map(madeHost))).toEqual([]);
  });

  test('are all with another image: the monitor, the standbys, the primary', () => {
    const image = 'citusdata/pg_auto_failover:15.4';
    const reason = `it runs ${orders.image}, not ${image}`;
    expect(renewals({...orders, image}, hosts.map(madeHost))).toEqual(
      ['pg_monitor', 'pg_node2', 'pg_node3', 'pg_node1'].map(container => `${container}: ${reason}`),
    );
    const moved = monitorReading([
      monitorNode(1, {reportedState: 'secondary', assignedState: 'secondary'}),
      monitorNode(2, {reportedState: 'primary', assignedState: 'primary'}),
      monitorNode(3),
    ]);
    expect(renewals({...orders, image}, hosts.map(madeHost), moved).at(-1)).toBe(`pg_node2: ${reason}`);
  });

  test('include those that run an older image of the same name', () => {
    expect(renewals(orders, changedContainer('vm1', {imageId: 'sha256:0'}))).toEqual([
      `pg_node1: it runs an older ${orders.image} than the one on the host`,
    ]);
  });

  test.each<[string, DesiredCluster, string]>([
    ['memory', {...orders, settings: {...orders.settings, memory: '1g'}}, 'mem_limit'],
    ['patience', {...orders, settings: {...orders.settings, patienceSeconds: 7}}, 'PGAF_PATIENCE'],
  ])('with another %s are those that it concerns, with that reason', (_, cluster, key) => {
    const changed = renewals(cluster, hosts.map(madeHost));
    expect(changed.filter(each => each.startsWith('pg_node1'))).toEqual([`pg_node1: its ${key} changed`]);
  });

  test('include those with another start script', () => {
    const made = madeHost('vm1');
    const file = made.files.get('docker-compose.yml')?.replace(/gate.sh: [0-9a-f]+/, 'gate.sh: 000000000000');
    const older = {...made, files: new Map([...made.files, ['docker-compose.yml', file ?? '']])};
    expect(renewals(orders, [madeHost('vm3'), older, madeHost('vm2')])).toEqual(['pg_node1: its gate.sh changed']);
  });

  test('exclude those where only a registration setting has changed', () => {
    const priority = {...orders, nodes: orders.nodes.map(node => ({...node, candidatePriority: 10}))};
    expect(renewals(priority, hosts.map(madeHost))).toEqual([]);
    expect(labelsOf(priority, 'pg_node1')).toEqual(labelsOf(orders, 'pg_node1'));
    expect(labelsOf({...orders, image: 'other'}, 'pg_node1')).not.toEqual(labelsOf(orders, 'pg_node1'));
  });

  test('exclude those where only the health check is that of an older start script', () => {
    const made = madeHost('vm1');
    const file = made.files.get('docker-compose.yml') ?? '';
    const oldFile = file.replaceAll(/sh\s+\S+\s+is-ready/g, 'pg_autoctl status');
    expect(oldFile).not.toBe(file);
    const older = {...made, files: new Map([...made.files, ['docker-compose.yml', oldFile]])};
    expect(renewals(orders, [madeHost('vm3'), older, madeHost('vm2')])).toEqual([]);
    expect(Object.values(labelsOf(orders, 'pg_node1'))).toContain('eff280c8979e');
  });

  test("name only the monitor's own changes for the monitor", () => {
    const patience = {...orders, settings: {...orders.settings, patienceSeconds: 7}};
    expect(renewals(patience, hosts.map(madeHost)).map(each => each.split(':')[0])).not.toContain('pg_monitor');
  });
});

describe('configuration drift', () => {
  const drift = (reading: MonitorReading, surveys: readonly HostSurvey[] = hosts.map(madeHost)) =>
    planBootstrap(orders, surveys, reading, docker, fresh).drift;

  test('is absent from a new cluster', () => {
    expect(drift(monitorReading())).toEqual([]);
  });

  test('includes a registered node that is not configured, unless it is being dropped', () => {
    const four = (more: Parameters<typeof monitorNode>[1] = {}) =>
      drift(monitorReading([1, 2, 3].map(id => monitorNode(id)).concat(monitorNode(4, more))));
    expect(four()).toEqual([expect.stringMatching(/^pg_node4 at .* not in the configuration: `pgaf drop pg_node4`/)]);
    expect(four({assignedState: 'dropped'})).toEqual([]);
  });

  test.each<[string, Parameters<typeof monitorNode>[1]]>([
    ['port', {port: 5433}],
    ['address', {host: '10.0.0.99'}],
  ])('includes a node with another %s than it is registered with', (_, more) => {
    const [line] = drift(monitorReading([monitorNode(1), monitorNode(2, more), monitorNode(3)]));
    expect(line).toMatch(/^pg_node2 is registered at .*, the configuration says 10.0.0.12:5432/);
  });

  test('includes a container of the cluster that is not configured', () => {
    const stray = (isRunning: boolean, strayVolumes: readonly string[] = []) =>
      hosts.map(host => ({
        ...madeHost(host),
        ...(host === 'vm2' ? {strays: [{container: 'pg_old', isRunning}], strayVolumes} : {}),
      }));
    expect(drift(monitorReading(), stray(true))).toEqual([
      expect.stringMatching(/^vm2 has the container pg_old,.*: `docker rm -f pg_old`/),
    ]);
    const plan = planBootstrap(orders, stray(true), monitorReading(), docker, fresh);
    expect(nothingToDo(plan)).not.toContain('is as the configuration describes it');
  });

  const stopped = (systemIdentifier: string | undefined) =>
    hosts.map(host => ({
      ...madeHost(host),
      ...(host === 'vm2'
        ? {strays: [{container: 'pg_old', isRunning: false, systemIdentifier}], strayVolumes: ['orders_pg_old']}
        : {}),
    }));

  test('never leads to removing a container with the data of another or an unknown cluster', () => {
    const planned = (system: string | undefined) =>
      planBootstrap(orders, stopped(system), monitorReading(), docker, fresh);
    expect([...planned('1111111111111111111').steps, ...planned(undefined).steps]).toEqual([]);
    expect(planned('1111111111111111111').drift).toEqual([
      expect.stringMatching(/^vm2 has the container pg_old with the data of another cluster: /),
    ]);
  });

  test('removes the stopped container of a dropped node, and leaves its data to a person', () => {
    const surveys = stopped(monitorNode(1).systemIdentifier);
    const {steps, drift: left} = planBootstrap(orders, surveys, monitorReading(), docker, fresh);
    expect(steps.map(titleOf)).toEqual([
      'vm2: remove pg_old, which is stopped and not part of the cluster; its volume stays',
    ]);
    expect(left).toEqual([]);
    // While the monitor does not answer, the members of the cluster are unknown.
    expect(planBootstrap(orders, surveys, undefined, docker, fresh).steps.map(titleOf).join()).not.toContain('pg_old');
    const afterwards = surveys.map(survey => ({...survey, strays: []}));
    expect(drift(monitorReading(), afterwards)).toEqual([
      expect.stringMatching(/^vm2 has the volume orders_pg_old,.*`docker volume rm orders_pg_old`/),
    ]);
  });
});

function reasonOf({container, reason}: ContainerRecreation): string {
  return `${container}: ${reason}`;
}

/** The hosts after a bootstrap, with one container that differs. */
function changedContainer(host: string, more: Partial<ContainerSurvey>): readonly HostSurvey[] {
  return hosts.map(each => {
    const made = madeHost(each);
    if (each !== host) return made;
    return {...made, containers: new Map([...made.containers].map(([name, of]) => [name, {...of, ...more}]))};
  });
}

test('a formation other than "default" is created before the monitor is read', () => {
  const titles = (reading?: MonitorReading) =>
    planBootstrap({...orders, formation: 'pay$day'}, hosts.map(madeHost), reading, docker, fresh).steps.map(titleOf);
  const create = 'vm3: create the formation pay$day on pg_monitor';
  const all = titles();
  expect(all[all.indexOf('vm3: start pg_monitor') + 1]).toBe(create);
  expect(titles(monitorReading())).not.toContain(create);
});

describe('a cluster that asks for passwords', () => {
  const asking = {...orders, settings: {...orders.settings, authentication: 'scram-sha-256' as const}};
  const plan = (surveys: Parameters<typeof planBootstrap>[1], reading?: MonitorReading) =>
    planBootstrap(asking, surveys, reading, docker, fresh);

  test('sets each password before somebody needs it', () => {
    const all = plan(hosts.map(host => bareHost(host))).steps.map(titleOf);
    expect(all.slice(all.indexOf('vm3: start pg_monitor'))).toEqual([
      'vm3: start pg_monitor',
      'vm3: pg_hba.conf of pg_monitor',
      'vm3: set the password of autoctl_node',
      'vm1: start pg_node1',
      'vm1: pg_hba.conf of pg_node1',
      'vm1: set the password of pgautofailover_replicator',
      'vm1: parameters of pg_node1',
      'vm2: start pg_node2',
      'vm3: start pg_node3',
      'vm3: install the election guard on pg_monitor',
      'number-sync-standbys: not known yet -> 1',
    ]);
  });

  test('sets them again where an interruption may have come before it', () => {
    const surveys = hosts.map(host => ({...madeHost(host), secrets: fresh, hasPasswordFile: true}));
    const passwords = (reading: MonitorReading) =>
      plan(surveys, reading)
        .steps.map(titleOf)
        .filter(title => title.includes('password'));
    expect(passwords(monitorReading([]))).toEqual([
      'vm3: set the password of autoctl_node',
      'vm1: set the password of pgautofailover_replicator',
    ]);
    expect(passwords(monitorReading([monitorNode(1)]))).toEqual(['vm1: set the password of pgautofailover_replicator']);
    expect(passwords(monitorReading())).toEqual([]);
  });

  test('does not wait for a login to a monitor whose password may not be set yet', () => {
    const waitsFor = (surveys: readonly HostSurvey[]) =>
      plan(surveys).steps.find(step => step.kind === 'container')?.waitsFor;
    expect(waitsFor(hosts.map(host => bareHost(host)))).toBe('monitor');
    expect(waitsFor(encryptingHosts(() => encrypting(asking.settings.ssl), asking.settings))).toBe('nothing');
  });

  test('writes the file that containers read them from, and recreates no container that has them in its environment', () => {
    const older = (file: string) =>
      file.replace(/^ +- \.\/pgpass:.*\n/gm, '').replace(/^( +)volumes:$/gm, '$1env_file:\n$1  - secrets.env\n$&');
    const surveys = hosts.map(host => {
      const made = madeHostOf(asking, host);
      const files = new Map([...made.files].map(([name, text]) => [name, older(text)]));
      return {...made, files, secrets: fresh};
    });
    const {steps, renewals} = plan(surveys, monitorReading());
    expect(surveys[0]?.files.get('docker-compose.yml')).toContain('env_file');
    expect(renewals).toEqual([]);
    expect(steps.map(titleOf)).toEqual([
      'vm3: change /opt/pgaf/docker-compose.yml',
      'vm1: change /opt/pgaf/docker-compose.yml',
      'vm2: change /opt/pgaf/docker-compose.yml',
      'vm3: write the file that its containers read their passwords from',
      'vm1: write the file that its containers read their passwords from',
      'vm2: write the file that its containers read their passwords from',
    ]);
  });

  test('keeps the passwords that a host has, and gives them to the others', () => {
    const kept = {monitorPassword: 'keptKeptKeptKept', replicationPassword: 'keptKeptKeptKept2'};
    const steps = plan([bareHost('vm3'), bareHost('vm1', {secrets: kept}), bareHost('vm2')]).steps;
    const written = steps.filter(step => step.kind === 'secrets');
    expect(written.map(({host, secrets}) => [host, secrets])).toEqual([
      ['vm3', kept],
      ['vm2', kept],
    ]);
  });

  test('shows no password in what is printed of its plan', () => {
    const {steps} = plan(hosts.map(host => bareHost(host)));
    const shown = JSON.stringify(steps.map(step => [titleOf(step), 'argv' in step ? step.argv : []]));
    expect(shown).not.toContain(fresh.monitorPassword);
    expect(shown).not.toContain(fresh.replicationPassword);
  });

  test('sends PostgreSQL a valid SCRAM verifier instead of the password', () => {
    // PostgreSQL 15 computed the expected value from the password `pencil` and this salt.
    const salt = Buffer.from('W22ZaJ0SNY7soEsUEjb6gQ==', 'base64');
    expect(scramVerifier('pencil', salt)).toBe(
      'SCRAM-SHA-256$4096:W22ZaJ0SNY7soEsUEjb6gQ==$WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=:wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=',
    );
  });

  test('uses one SCRAM iteration only for a password as long as a generated one', () => {
    const iterations = (password: string) => /\$(\d+):/.exec(internalVerifier(password, Buffer.alloc(16)))?.[1];
    const generated = makeSecrets(bytes => Buffer.from('0123456789abcdefghijklmn'.slice(0, bytes))).monitorPassword;
    expect([generated, 'TypedByHand12345', 'a'.repeat(32)].map(iterations)).toEqual(['1', '4096', '4096']);
  });
});
