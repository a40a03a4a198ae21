import {mkdirSync, readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, assert, beforeAll, describe, expect, test, vi} from 'vitest';
import type {Action, Check} from '../../../source/actions/action.ts';
import {checkWithFix} from '../../../source/actions/checks/check.ts';
import {type ActionRun, openAction, withCommands} from '../../../source/actions/run/action-run.ts';
import {withNewAddressNote} from '../../../source/bootstrap/changes/new-address.ts';
import {serverSurveyQuery} from '../../../source/bootstrap/survey/server.ts';
import {emptyNote} from '../../../source/cluster/readings/notes/cluster-note.ts';
import {current} from '../../../source/cluster/sample.ts';
import type {HostSnapshot} from '../../../source/cluster/snapshot.ts';
import {bootstrapContextFor} from '../../../source/commands/bootstrap/bootstrap-context.ts';
import {changeCommand} from '../../../source/commands/bootstrap/change-command.ts';
import {requestOfVerb} from '../../../source/commands/bootstrap/verb-request.ts';
import {isChangeVerb} from '../../../source/commands/command-line/change-verbs.ts';
import {preparedCommands} from '../../../source/commands/console/prepared-commands.ts';
import {writeAccess} from '../../../source/commands/demo/demo-access.ts';
import type {BootstrapSettings, ClusterConfiguration} from '../../../source/config/configuration.ts';
import {loadConfiguredCluster} from '../../../source/config/load-cluster.ts';
import {nameOf} from '../../../source/console/actions/prepared-command.ts';
import {good} from '../../../source/outcome/outcome.ts';
import {scenarioNamed} from '../../../source/simulator/scenarios/scenarios.ts';
import type {EmbeddedThread} from '../../../source/simulator/simulator.ts';
import {askNobody} from '../../../source/ssh/ask.ts';
import {collect} from '../../../source/watch/collect.ts';
import type {Collector} from '../../../source/watch/collector.ts';
import {currentSituation} from '../../../source/watch/situation.ts';
import {description} from '../../backup/description.ts';
import {adaptersWithout} from '../../bootstrap/work-adapters.ts';
import {startEmbedded} from '../../simulator/embedded/start-embedded.ts';

// The tests follow one cluster. The simulator cannot run the scripts of most changes, so their parts are recorded instead of being carried out.

let thread: EmbeddedThread;
let collector: Collector;
/** The cluster as it was created: without TLS. */
let created: ClusterConfiguration;
/** What the survey of a server says beyond the simulator's answer, before and after the plan has run. */
let servers: {before: object; after: object} = {before: {}, after: {}};
let isPlanDone = false;
/** Whether a recovery has given up vm2, and whether a firewall drops what is sent to it. */
let vm2 = {isLost: false, isClosed: false};

const signal = new AbortController().signal;
const tools = {note: () => undefined, warn: () => undefined, transferred: () => undefined, ask: askNobody, signal};
const isFailed = ({result}: Check) => result === 'fail';
const see = (look: () => void) => vi.waitFor(look, {timeout: 120_000, interval: 20});

const adaptersOn: typeof adaptersWithout = (...about) => {
  const adapters = adaptersWithout(...about);
  return {
    ...adapters,
    snapshot() {
      const seen = adapters.snapshot();
      const lost = [{node: 'pg_node2', address: '127.0.0.12', at: 0, isCleared: false}];
      const noted = ({postgres, ...host}: HostSnapshot): HostSnapshot => ({
        ...host,
        postgres:
          postgres && 'value' in postgres
            ? {...postgres, value: {...postgres.value, note: {...emptyNote, lost}}}
            : postgres,
      });
      return vm2.isLost ? {...seen, hosts: seen.hosts.map(noted)} : seen;
    },
    host(name) {
      const host = adapters.host(name);
      return (
        host && {
          ...host,
          async run(argv, options) {
            if (vm2.isClosed && argv.join().match(/dev\/tcp.*127\.0\.0\.12/s))
              return good({exitCode: 124, signal: null, stdout: '', stderr: ''});
            const ran = await host.run(argv, options);
            if (!ran.ok || ran.value.exitCode !== 0 || !argv.includes(serverSurveyQuery)) return ran;
            const survey = {...JSON.parse(ran.value.stdout), ...(isPlanDone ? servers.after : servers.before)};
            return good({...ran.value, stdout: JSON.stringify(survey)});
          },
        }
      );
    },
  };
};

beforeAll(async () => {
  const scenario = scenarioNamed('bare');
  assert(scenario !== undefined);
  thread = await startEmbedded({scenario, speed: 10});
  created = {...thread.configuration, bootstrap: {...thread.configuration.bootstrap, ssl: 'none'}};
  await openConsole(created);
});

afterAll(async () => {
  await collector.close();
  await thread.close();
});

async function openConsole(cluster: ClusterConfiguration): Promise<void> {
  collector = collect(cluster, {now: Date.now, random: Math.random, ask: askNobody, readOnly: false});
  await collector.settled(60_000);
}

function withSettings(more: Partial<BootstrapSettings>): ClusterConfiguration {
  return {...created, bootstrap: {...created.bootstrap, ...more}};
}

async function inShell(line: string, cluster: ClusterConfiguration, mode: 'plan' | 'details' | 'run') {
  const [verb = '', ...words] = line.split(' ');
  assert(isChangeVerb(verb));
  const request = requestOfVerb(verb, words, {rolling: words.includes('--rolling')});
  assert(request.ok);
  let text = '';
  const write = (more: string) => {
    text += more;
  };
  const runs: ActionRun[] = [];
  const operator = {user: 'ann', sudoUser: undefined, machine: 'bastion', sshConnection: undefined};
  const options = {dryRun: mode !== 'run', details: mode === 'details', yes: true, force: false, json: false};
  const status = await changeCommand(
    cluster,
    request.value,
    {...options, readOnly: false, skipsFirstBackup: true, adaptersOn},
    {stdout: write, stderr: write, ask: askNobody, signal, sleep: async () => undefined},
    {operator, record: run => good(void runs.push(run))},
  );
  return {status, text, steps: withCommands(runs.at(-1)?.steps ?? [])};
}

async function inConsole(line: string, cluster: ClusterConfiguration): Promise<ActionRun> {
  const [name, ...words] = line.split(' ');
  const program = {file: join(thread.folder, 'empty.yaml'), skipsFirstBackup: true, adaptersOn};
  writeFileSync(program.file, '');
  const command = preparedCommands({...program, runOnTerminal: async () => 0}).find(each => nameOf(each) === name);
  const situation = currentSituation(cluster, collector);
  const action = await command?.prepare(words, {...tools, cluster, collector, situation});
  assert(action?.ok, JSON.stringify(action));
  return openAction(action.value, situation());
}

/** The parts that an action performs, if each of them succeeds. */
async function partsOf({action}: ActionRun, cluster: ClusterConfiguration) {
  const situation = currentSituation(cluster, collector);
  const parts: ActionRun[] = [];
  async function perform(part: Action) {
    parts.push(openAction(part, situation()));
    isPlanDone ||= part.kind.id === 'bootstrap';
    return {kind: 'done', message: 'done'} as const;
  }
  const outcome = await (action.conduct?.({perform, situation, waitFor: () => undefined, signal}) ?? perform(action));
  isPlanDone = false;
  return {parts, outcome};
}

/** Checks that both interfaces show each sentence and command of the parts that run. Returns the kinds of those parts, and the dialog. */
async function shownAndRun(line: string, cluster = created) {
  const dialog = await inConsole(line, cluster);
  expect(dialog.checks.filter(isFailed).map(checkWithFix)).toEqual([]);
  const shell = await inShell(line.replace('edit', 'apply'), cluster, 'details');
  expect(shell.status, shell.text.slice(-500)).toBe(0);
  const {parts, outcome} = await partsOf(dialog, cluster);
  const sentences = parts.flatMap(({plan}) => plan.meaning);
  const titles = parts.flatMap(({steps}) => withCommands(steps).flatMap(({title}) => title ?? []));
  expect(dialog.plan.meaning).toEqual(expect.arrayContaining(sentences));
  expect(dialog.steps.map(({title}) => title)).toEqual(expect.arrayContaining(titles));
  expect([...sentences, ...titles].filter(each => !shell.text.includes(each))).toEqual([]);
  const shown = [...dialog.plan.meaning, ...(dialog.plan.later ?? [])].join('\n');
  return {ran: parts.map(({action}) => action.kind.id), shown, outcome};
}

/** Runs a change in the shell, and checks that the console's dialog has each command that has run. */
async function carryOut(line: string, cluster = created, expected = 0): Promise<string> {
  const dialog = await inConsole(line, cluster);
  const {status, text, steps} = await inShell(line, cluster, 'run');
  expect(status, text.slice(-1500)).toBe(expected);
  expect(steps).not.toEqual([]);
  const commandOf = ({host, title, argv}: ActionRun['steps'][number]) => `${host} ${title ?? argv.join(' ')}`;
  expect(dialog.steps.map(commandOf)).toEqual(expect.arrayContaining(steps.map(commandOf)));
  return text;
}

async function docker(host: string, words: string): Promise<void> {
  const ran = await collector.host(host)?.run(['docker', ...words.split(' ')], {deadlineMs: 60_000});
  expect(ran).toMatchObject({value: {exitCode: 0}});
}

async function remove(host: string, container: string): Promise<void> {
  await docker(host, `rm --force ${container}`);
  await docker(host, `volume rm demo_${container}`);
}

test('restore runs what it shows', async () => {
  const folder = join(thread.folder, 'backup');
  mkdirSync(folder);
  writeFileSync(join(folder, 'backup.json'), JSON.stringify(description));
  expect((await shownAndRun(`restore ${folder}`)).ran).toEqual(['bootstrap']);
});

test('bootstrap runs what it shows', async () => {
  const two = {...created, hosts: created.hosts.filter(({name}) => name !== 'vm2')};
  expect((await shownAndRun('bootstrap', two)).ran).toEqual(['bootstrap']);
  await carryOut('bootstrap', two);
});

test('replace-node after a recovery is refused for a firewall before its confirmation', async () => {
  const faults = async () =>
    (await inConsole('replace-node pg_node2', created)).checks.filter(isFailed).map(({id}) => id);
  vm2 = {isLost: true, isClosed: false};
  await vi.waitFor(async () => expect(await faults()).toEqual([]), {timeout: 60_000});
  vm2 = {isLost: true, isClosed: true};
  expect(await faults()).toEqual(['network']);
  const {status, text, steps} = await inShell('replace-node pg_node2', created, 'run');
  vm2 = {isLost: false, isClosed: false};
  expect([status, text]).toEqual([4, expect.stringContaining('packets to 127.0.0.12:5432 get no answer')]);
  expect(steps.filter(({state}) => state !== 'waiting')).toEqual([]);
});

test('add-node runs what it shows', async () => {
  expect((await shownAndRun('add-node pg_node2')).ran).toEqual(['bootstrap']);
  await docker('vm2', `pull ${created.image}`);
  await carryOut('add-node pg_node2');
  await see(() => expect(currentSituation(created, collector)().assessment.verdict.level).toBe('healthy'));
});

test.each([
  ['update', {}, ['bootstrap-update']],
  ['change-passwords', {}, ['bootstrap-rotate-passwords']],
  ['change-application-password new', {}, ['bootstrap-application-password']],
  ['enable-tls', {ssl: 'self-signed'}, ['bootstrap', 'bootstrap-ssl']],
] as const)('%s runs what it shows', async (line, settings, ran) => {
  expect((await shownAndRun(line, withSettings(settings))).ran).toEqual(ran);
});

const buffers = {parameters: {shared_buffers: '64MB'}};
const pending = {...buffers, waiting: ['shared_buffers']};

test(':edit names a new value, and leaves its restart to apply --rolling', async () => {
  servers = {before: {readAtStart: ['shared_buffers']}, after: pending};
  const {ran, shown} = await shownAndRun('edit', withSettings(buffers));
  expect(ran).toEqual(['bootstrap']);
  expect(shown).toMatch(/set shared_buffers to 64MB.*restarted for shared_buffers: `pgaf apply --rolling`/s);
});

test('apply --rolling shows the restarts and the switchover that a new value needs', async () => {
  servers = {before: {readAtStart: ['shared_buffers']}, after: pending};
  const {ran, shown} = await shownAndRun('apply --rolling', withSettings(buffers));
  expect(ran).toEqual(['bootstrap', 'bootstrap-rolling']);
  expect(shown).toMatch(/restarts pg_node2, pg_node3, pg_node1: .*becomes the primary.*without a writable primary/s);
});

test('apply --rolling leaves out a restart that it did not show, and names it', async () => {
  servers = {before: {}, after: pending};
  const {ran, outcome} = await shownAndRun('apply --rolling', withSettings(buffers));
  servers = {before: {}, after: {}};
  expect(ran).toEqual(['bootstrap']);
  expect(outcome.message).toMatch(/Still to do: .*restarted for shared_buffers/);
});

describe('a key of Databases or Parameters', () => {
  const file = () => join(thread.folder, 'edited.yaml');
  const readAgain = (text?: string) => loadConfiguredCluster({config: file()}, text);

  async function prepared(line: string) {
    const [first, second, ...words] = line.split(' ');
    const {file: own} = writeAccess(thread.folder, created, new URL(import.meta.url));
    writeFileSync(file(), `# mine\n${readFileSync(own, 'utf8')}`);
    const read = await readAgain();
    assert(read.ok);
    const commands = preparedCommands({file: file(), readAgain, skipsFirstBackup: true, adaptersOn});
    const situation = currentSituation(read.value, collector);
    const action = await commands
      .find(each => nameOf(each) === `${first} ${second}`)
      ?.prepare(words, {...tools, cluster: read.value, collector, situation});
    assert(action !== undefined);
    return action.ok ? openAction(action.value, situation()) : action.problem.message;
  }

  test.each([
    ['databases add wiki 10.0.5.7', /Create the user wiki/, '- {name: wiki, user: wiki, from: [10.0.5.7]}'],
    ['databases login orders jobs 10.0.5.7', /Let the user jobs act as/, '10.0.5.7], logins: [jobs]}'],
    ['databases reader orders board', /Let the user board read/, '[127.0.0.0/8], reader: board}'],
    ['databases address orders 10.0.5.7', /add `.* 10.0.5.7/, '[127.0.0.0/8, 10.0.5.7]'],
    ['parameters set work_mem 64MB later', /\(now 4MB\).*set work_mem to 64MB/s, 'work_mem: 64MB'],
  ])(':%s shows the plan, and writes the file only when it runs', async (line, shown, written) => {
    const dialog = await prepared(line);
    assert(typeof dialog !== 'string', String(dialog));
    expect(dialog.checks.filter(isFailed).map(checkWithFix)).toEqual([]);
    expect(dialog.plan.meaning.join('\n')).toMatch(shown);
    expect(readFileSync(file(), 'utf8')).not.toContain(written);
    expect((await partsOf(dialog, created)).outcome.kind).toBe('done');
    expect(readFileSync(file(), 'utf8')).toSatisfy(text => text.startsWith('# mine') && text.includes(written));
  });

  test('keeps the file if its first part is refused, or if somebody has edited it since', async () => {
    const dialog = await prepared('databases add wiki samenet');
    assert(typeof dialog !== 'string');
    const before = readFileSync(file(), 'utf8');
    const perform = async () => ({kind: 'refused', message: 'no'}) as const;
    const parts = {perform, situation: currentSituation(created, collector), waitFor: () => undefined, signal};
    expect(await dialog.action.conduct?.(parts)).toMatchObject({kind: 'refused'});
    expect(readFileSync(file(), 'utf8')).toBe(before);
    writeFileSync(file(), `${before}# later`);
    expect((await partsOf(dialog, created)).outcome.message).toContain('has changed since the plan');
  });

  test('keeps the change in the file if only the restart is refused', async () => {
    servers = {before: {readAtStart: ['shared_buffers']}, after: pending};
    const dialog = await prepared('parameters set shared_buffers 64MB now');
    assert(typeof dialog !== 'string');
    async function perform({kind}: Action) {
      isPlanDone = true;
      return {kind: kind.id === 'bootstrap' ? 'done' : 'refused', message: kind.id} as const;
    }
    const parts = {perform, situation: currentSituation(created, collector), waitFor: () => undefined, signal};
    const outcome = await dialog.action.conduct?.(parts);
    [servers, isPlanDone] = [{before: {}, after: {}}, false];
    expect(outcome).toMatchObject({kind: 'refused', message: expect.stringMatching(/^bootstrap-rolling/)});
    expect(readFileSync(file(), 'utf8')).toContain('shared_buffers: 64MB');
  });

  test.each([
    ['parameters set work_mem lots later', /^[^:]*work_mem.*a size such as 16MB/],
    ['parameters set fsync off later', /needs its own value/],
    ['parameters reset work_mem later', /neither the configuration nor ALTER SYSTEM/],
    ['databases add Wiki samenet', /a plain name in lower case/],
    ['databases login orders orders samenet', /no other login has/],
    ['databases add orders samenet', /has the login orders/],
  ])(':%s says what is wrong', async (line, message) => {
    expect(await prepared(line)).toMatch(message);
  });
});

test('move-monitor runs what it shows', async () => {
  const monitor = created.hosts.find(host => host.monitor !== undefined)?.monitor;
  const hosts = created.hosts.map(({monitor: _, ...host}) =>
    host.name === 'vm2' && monitor ? {...host, monitor} : host,
  );
  const before = collector;
  await openConsole({...created, hosts});
  const {ran} = await shownAndRun('move-monitor', {...created, hosts}).finally(collector.close);
  collector = before;
  expect(ran).toEqual(['bootstrap']);
});

test('replace-node runs what it shows', async () => {
  await remove('vm2', 'pg_node2');
  const row = () => current(collector.snapshot().monitor)?.nodes.find(({name}) => name === 'pg_node2');
  await see(() => expect(row()?.reportAgeSeconds).toBeGreaterThan(60));
  const {ran, outcome} = await shownAndRun('replace-node pg_node2');
  expect(ran).toEqual(['drop', 'bootstrap']);
  expect(outcome.message).not.toContain('own router');
});

test('replace-node at another address says in its plan and its result what the application needs', async () => {
  const row = current(collector.snapshot().monitor)?.nodes.find(({name}) => name === 'pg_node2');
  const hosts = created.hosts.map(host => (host.name === 'vm2' ? {...host, clusterAddress: '127.0.0.22'} : host));
  const dialog = await inConsole('replace-node pg_node2', {...created, hosts});
  const note = `own router or URL has ${row?.host} for pg_node2, and needs 127.0.0.22`;
  expect(dialog.plan.later?.join()).toContain(note);
  const work = await bootstrapContextFor({...created, hosts}, {verb: 'replace-node', node: 'pg_node2'}, tools.warn);
  assert(work.ok);
  const done = {...dialog.action, conduct: async () => ({kind: 'done', message: 'joined'}) as const};
  const action = withNewAddressNote(done, {...work.value, adapters: adaptersOn(created, collector)});
  expect((await partsOf({...dialog, action}, created)).outcome.message).toContain(
    `joined\nStill to do: the application's ${note}`,
  );
});

test('rebuild-monitor runs what it shows', async () => {
  await remove('vm3', 'pg_monitor');
  await see(() => expect(current(collector.snapshot().monitor)).toBeUndefined());
  expect((await shownAndRun('rebuild-monitor')).ran).toEqual(['bootstrap']);
});

test('teardown runs what it shows, and fails while a VM keeps its part', async () => {
  await thread.ask({ask: 'command', line: 'poweroff vm2'});
  await see(() => expect(current(collector.host('vm2')?.link())).toBeUndefined());
  expect(await carryOut('teardown demo', created, 1)).toMatch(
    /every host that answered\nnothing of demo was deleted on vm2/,
  );
});
