import {readFileSync, writeFileSync} from 'node:fs';
import {createServer} from 'node:net';
import {expect, onTestFinished, test, vi} from 'vitest';
import {checkWithFix} from '../../../source/actions/checks/check.ts';
import {postgresOf} from '../../../source/actions/checks/cluster-facts.ts';
import {situationOf} from '../../../source/actions/context.ts';
import type {ActionRun} from '../../../source/actions/run/action-run.ts';
import {hostFactsScript} from '../../../source/bootstrap/survey/host/facts.ts';
import {current} from '../../../source/cluster/sample.ts';
import {preparedCommands} from '../../../source/commands/console/prepared-commands.ts';
import {writeAccess} from '../../../source/commands/demo/demo-access.ts';
import type {ClusterConfiguration} from '../../../source/config/configuration.ts';
import {loadConfiguredCluster} from '../../../source/config/load-cluster.ts';
import {startConsole} from '../../../source/console/console.ts';
import {bad, good} from '../../../source/outcome/outcome.ts';
import {actionProposal} from '../../../source/screens/action/confirmation-layout.ts';
import {scenarioNamed} from '../../../source/simulator/scenarios/scenarios.ts';
import {adaptersWithout} from '../../bootstrap/work-adapters.ts';
import {startEmbedded} from '../../simulator/embedded/start-embedded.ts';

const barman = expect.objectContaining({name: 'barman'});
const see = (look: () => void) => vi.waitFor(look, {timeout: 280_000, interval: 20});

/** A console on the simulated cluster of a scenario. `file` is what its configuration file says now. */
async function consoleOn(name: string, readOnly = false, adaptersOn = adaptersWithout) {
  const scenario = scenarioNamed(name);
  if (scenario === undefined) throw new Error(`there is no scenario ${name}`);
  const cluster = await startEmbedded({scenario, speed: 10});
  onTestFinished(() => cluster.close());
  const file: {now: ClusterConfiguration} = {now: cluster.configuration};
  const records: ActionRun[] = [];
  const program = {skipsFirstBackup: true, adaptersOn, readAgain: async () => good(file.now)};
  const running = startConsole(cluster.configuration, {
    now: Date.now,
    random: Math.random,
    readOnly,
    time: cluster.time,
    operator: {user: 'ann', sudoUser: undefined, machine: 'bastion', sshConnection: undefined},
    record: run => good(void records.push(run)),
    recordExec: () => good(undefined),
    prepared: preparedCommands(program),
  });
  onTestFinished(() => running.close());
  running.setVisibilityCheck(() => true);
  const state = () => running.store.getState();
  const press = (...keys: string[]) => {
    for (const key of keys) running.press({kind: 'key', key, text: key.length === 1 ? key : ''});
  };
  await see(() => expect(state().snapshot.hosts.every(({containers}) => containers !== undefined)).toBe(true));
  await see(() => expect(state().assessment.verdict.summary).not.toMatch(/connecting/));

  /** Types a command, and returns what its dialog shows, or why there is none. */
  async function type(line: string): Promise<string> {
    if (state().screens.length > 1) press('escape');
    running.store.setState({notice: undefined, action: undefined});
    press(':', ...line, 'enter');
    await see(() => expect(state().action?.armed === true || state().notice !== undefined).toBe(true));
    const {action, notice} = state();
    if (action === undefined) return notice?.text ?? '';
    return [...action.checks.map(checkWithFix), ...action.plan.meaning, ...(action.plan.details ?? [])].join('\n');
  }

  async function confirm(word = 'y') {
    press(...word, 'enter');
    await see(() => expect(state().action?.phase).toBe('ended'));
    return state().action?.outcome;
  }

  return {cluster, file, program, records, state, press, type, confirm};
}

test('B creates a cluster on three bare machines and continues while its screen is left; :teardown deletes it', async () => {
  const {records, state, press, type, confirm} = await consoleOn('bare');
  await see(() => expect(state().assessment.verdict.summary).toMatch(/^nothing is created yet: press B/));
  press('B');
  await see(() => expect(state().action).toMatchObject({phase: 'confirm', armed: true}));
  expect(state().action?.plan.meaning).toContain('Start pg_node2 on vm2, pg_node3 on vm3, which join as standbys.');
  press('y', 'enter', 'escape', 'q');
  expect(state().question?.lines.join(' ')).toContain('It stops when you quit');
  press('escape', 'B');
  expect(state().screens.at(-1)).toEqual({name: 'action'});
  await see(() => expect(state().action?.phase).toBe('ended'));
  expect(state().action?.outcome).toEqual({kind: 'done', message: '3 nodes and their monitor are up'});
  expect(state().assessment.nodes.map(({reportedState}) => reportedState)).toEqual([
    'primary',
    'secondary',
    'secondary',
  ]);
  expect(records.map(({action, outcome}) => [action.kind.id, outcome?.kind])).toEqual([
    ['bootstrap', undefined],
    ['bootstrap', 'done'],
  ]);

  expect(await type('apply')).toContain('Nothing to do');
  expect(await type('teardown other')).toContain('the configuration describes demo, not other');
  expect(await type('teardown demo')).toContain('deletes every container of demo');
  expect(await confirm('demo/teardown')).toMatchObject({kind: 'done'});
});

test('a command other than bootstrap creates no cluster on empty VMs, and a new password applies no other edit', async () => {
  const {file, type, confirm} = await consoleOn('bare');
  for (const verb of ['update', 'replace-node pg_node2', 'rebuild-monitor']) {
    const shown = await type(verb);
    expect(shown).toMatch(/no VM has a node of demo[\s\S]*`pgaf bootstrap` creates it empty/);
    expect(shown).not.toContain('Start');
  }
  await type('bootstrap');
  await confirm();
  expect(await type('change-application-password new')).toContain('gets a new password');
  file.now = {...file.now, bootstrap: {...file.now.bootstrap, parameters: {work_mem: '9MB'}}};
  expect(await type('change-application-password new')).toMatch(/would also change settings[\s\S]*`pgaf apply`/);
});

test.each([
  [1, {kind: 'done', message: '3 nodes and their monitor are up'}],
  [2, {kind: 'failed', message: 'pgaf could not read vm1: SSH was cut; run the same command again to continue'}],
])('a host that misses %i of the surveys during a bootstrap is not taken for empty', async (misses, outcome) => {
  let left = misses;
  const {type, confirm} = await consoleOn('bare', false, (...about) => {
    const adapters = adaptersWithout(...about);
    const isCut = (argv: readonly string[]) =>
      argv.includes(hostFactsScript) && current(adapters.snapshot().monitor) !== undefined && left-- > 0;
    return {
      ...adapters,
      host(name) {
        const host = adapters.host(name);
        if (name !== 'vm1' || host === undefined) return host;
        return {
          ...host,
          run: async (argv, options) => (isCut(argv) ? bad('closed', 'SSH was cut') : host.run(argv, options)),
        };
      },
    };
  });
  await type('bootstrap');
  expect(await confirm()).toEqual(outcome);
});

test('apply --rolling is refused while it would lose a slot, and :force confirms that', async () => {
  const {cluster, file, state, type, confirm} = await consoleOn('bare');
  await type('bootstrap');
  await confirm();
  const {primary} = state().assessment.verdict;
  await cluster.ask({ask: 'command', line: `slot ${primary} barman`});
  await see(() => expect(postgresOf(situationOf(state()), primary ?? '')?.slots).toContainEqual(barman));
  file.now = {...file.now, bootstrap: {...file.now.bootstrap, shmSize: '333m'}};
  const refusal = () => {
    const {action} = state();
    return action && actionProposal(action, 80).refusal;
  };
  expect(await type('apply --rolling')).toContain('the replication slot barman is only on');
  expect(refusal()).toBe('Refused. To accept this loss: esc, then :force apply --rolling');
  await type('force apply --rolling');
  expect(refusal()).toBeUndefined();
  expect(state().action).toMatchObject({phase: 'confirm', forced: true});
});

test('a plan is refused if the hosts have changed since it was shown', async () => {
  const {records, state, type, confirm} = await consoleOn('bare');
  await type('bootstrap');
  const shown = state().action;
  await confirm();
  const again = await shown?.action.conduct?.({
    perform: () => Promise.reject(new Error('nothing may run')),
    waitFor() {},
    situation: () => situationOf(state()),
    signal: new AbortController().signal,
  });
  expect(again).toEqual({
    kind: 'refused',
    message: 'the hosts have changed since the plan was shown; nothing was changed',
  });
  expect(records).toHaveLength(2);
});

test('the console changes nothing in a cluster that pgaf did not create, and names what it cannot do', async () => {
  const {type, press, state} = await consoleOn('healthy');
  expect(await type('apply')).toContain('pgaf did not create the containers of demo, so it changes nothing here');
  expect(await type('apply --yes')).toBe('usage: :apply [--rolling] [--change-addresses] [--remove-access]');
  expect(await type('apply --keep-password')).toMatch(/^usage: :apply/);
  press(':', ...'replace-node', 'enter');
  expect(state().prompt?.asking?.title).toBe('Which node?');
  press('escape');
  expect(await type('change-application-password ask')).toMatch(/^the console cannot ask for the new password/);
});

test('a read-only console shows the plan, and starts nothing', async () => {
  const {type, press, state, records} = await consoleOn('bare', true);
  expect(await type('bootstrap')).toMatch(/read-only mode: this is only the plan[\s\S]*Start pg_node2/);
  press('y', 'enter');
  expect([state().action?.phase, records]).toEqual(['confirm', []]);
});

test('the plan follows the file as it is now, and says where the image comes from', async () => {
  const {file, type} = await consoleOn('bare');
  const first = file.now;
  const planWith = (more: Partial<ClusterConfiguration>) => {
    file.now = {...first, ...more};
    return type('bootstrap');
  };
  expect(await planWith({bootstrap: {...first.bootstrap, parameters: {work_mem: '9MB'}}})).toMatch(
    /✔ +✔ +✔ +the image citusdata\/pg_auto_failover:15 is there[\s\S]*work_mem = '9MB'/,
  );
  expect(await planWith({image: 'citusdata/pg_auto_failover:nope'})).toMatch(
    /no host has the image \S+, and it cannot be pulled: no such manifest: docker\.io\/citusdata\/pg_auto_failover:nope\n +the cluster gets pgaf's own image[^$]*vm1: build pgaf-postgres:15/,
  );
  expect(await planWith({image: 'citusdata/pg_auto_failover:16'})).toMatch(
    /correct `image`.* or write `image: pgaf-postgres:15`/,
  );
  expect(await planWith({image: 'citusdata/pg_auto_failover:here'})).toMatch(
    /vm1: copy citusdata\/pg_auto_failover:here from this machine/,
  );
});

test('the console follows edited hosts, and then runs and records a plan on them', async () => {
  const {file, state, records, type, confirm} = await consoleOn('bare');
  const first = structuredClone(file.now);
  const links = () => state().snapshot.hosts.map(({name, link}) => [name, current(link)?.connectedAt]);
  const [vm1, vm2, vm3] = links();
  file.now = {...first, hosts: first.hosts.filter(({name}) => name !== 'vm2')};
  expect(await type('bootstrap')).not.toContain('vm2');
  expect(links()).toEqual([vm1, vm3]);
  const router = {container: 'orders_router', port: 5100, readPort: 5101};
  file.now = {...first, hosts: first.hosts.map(host => (host.name === 'vm2' ? {...host, router} : host))};
  await type('bootstrap');
  expect(state().snapshot.hosts[1]?.router).toEqual(router);
  file.now = first;
  expect(await type('bootstrap')).toContain('Start pg_node2 on vm2');
  expect(links()).toEqual([vm1, ['vm2', expect.toSatisfy(at => at > Number(vm2?.[1]))], vm3]);
  expect(await confirm()).toEqual({kind: 'done', message: '3 nodes and their monitor are up'});
  expect(records.at(-1)?.outcome?.kind).toBe('done');
});

test('replace-node asks for the address of a silent VM, and writes it once it has logged in there', async () => {
  const {cluster, state, press, program} = await consoleOn('bare');
  const {address, port, knownHostsFiles} = cluster.configuration.hosts[1]?.ssh ?? expect.unreachable();
  const silent = createServer(socket => socket.resume().on('error', () => undefined)).listen(port, '127.0.0.99');
  onTestFinished(() => void silent.close());
  const {file} = writeAccess(cluster.folder, cluster.configuration, new URL(import.meta.url));
  const textWith = (now: string) => `address: ${now} # rack 2\n        clusterAddress: ${now}\n`;
  const old = readFileSync(file, 'utf8').replace(`address: ${address}\n`, textWith('127.0.0.99'));
  writeFileSync(file, old);
  for (const each of knownHostsFiles) writeFileSync(each, '');
  Object.assign(program, {file, readAgain: (text?: string) => loadConfiguredCluster({config: file}, text)});
  async function answer(question: string, typed: string): Promise<void> {
    await see(() => expect(state().question?.lines.join(' ')).toContain(question));
    press(...typed, 'enter');
  }

  press(':', ...'replace-node pg_node2', 'enter');
  await answer('Enter alone keeps 127.0.0.99', '127.0.0.11');
  await answer('that is the address of vm1', '10.0.0.0/8');
  await answer('expected the address of one machine', address);
  await answer('host key of vm2', 'no');
  await see(() => expect(state().notice?.text).toContain('host key'));
  expect(readFileSync(file, 'utf8')).toBe(old);

  press(':', ...'replace-node pg_node2', 'enter');
  await answer('Enter alone keeps 127.0.0.99', address);
  await answer('host key of vm2', 'yes');
  await see(() => expect(state().action?.phase).toBe('confirm'));
  expect(readFileSync(file, 'utf8')).toBe(old.replace(textWith('127.0.0.99'), textWith(address)));
  expect(current(state().snapshot.hosts[1]?.containers)).toEqual([]);
});
