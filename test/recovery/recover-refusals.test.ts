import {describe, expect, test} from 'vitest';
import type {Action, Step} from '../../source/actions/action.ts';
import type {PasswordChangeContext} from '../../source/bootstrap/changes/requested-changes.ts';
import {proposeReadmission} from '../../source/bootstrap/recovery/readmit.ts';
import {proposeRecovery} from '../../source/bootstrap/recovery/recover.ts';
import {startScriptPath} from '../../source/cluster/readings/containers/start-script-revision.ts';
import {type ClusterNote, emptyNote, nextNoteText} from '../../source/cluster/readings/notes/cluster-note.ts';
import {failed} from '../../source/cluster/sample.ts';
import type {PostgresReading} from '../../source/cluster/servers/postgres-reading.ts';
import type {HostSnapshot} from '../../source/cluster/snapshot.ts';
import {localDocker} from '../../source/docker/local-docker.ts';
import {forcedRefusal, steered} from '../actions/run/stepwise.ts';
import {situationOf, withoutMonitor} from '../actions/situation.ts';
import {type Answer, mockHost} from '../backup/mock-host.ts';
import {clusterOf, orders} from '../bootstrap/fixtures.ts';
import {at, container, host, postgresReading, snapshot} from '../snapshots/snapshot.ts';

const files = `system 7
role secondary
synchronous-commit on
member pg_node1|10.0.0.11|5432|secondary|secondary|1|t
member pg_node2|10.0.0.12|5432|secondary|secondary|1|t
member pg_node3|10.0.0.13|5432|primary|primary|1|t
recorded-at 1000
contact-at 1009
`;

type Survivor = {files?: string; log?: Answer; postgres?: Partial<PostgresReading>; host?: Partial<HostSnapshot>};

const link = failed<never>(undefined, {kind: 'timeout', message: 'no answer'}, at, 'ssh');
const sample = <Value>(value: Value) => ({value, at, source: 'test'});
const {signal} = new AbortController();
const primary: Survivor = {files: files.replace('role secondary', 'role primary'), postgres: {inRecovery: false}};
const asynchronous: Survivor = {files: files.replaceAll('|1|', '|0|')};

/** A cluster that has lost vm3, with the monitor and the primary. */
function withoutVm3(first: Survivor, second: Survivor) {
  const hosts = [first, second].map((each, index) =>
    host(index + 1, {
      containers: sample([container(`pg_node${index + 1}`, {mounts: [startScriptPath]})]),
      postgres: sample(postgresReading(2, {receiverStatus: undefined, ...each.postgres})),
      ...each.host,
    }),
  );
  const seen = withoutMonitor(snapshot({hosts: [...hosts, host(3, {link, containers: link, postgres: link})]}));
  const connections = [first, second].map(
    (each, index) =>
      mockHost(`vm${index + 1}`, command =>
        command.startsWith('docker logs') ? (each.log ?? {stdout: ''}) : {stdout: each.files ?? files},
      ).connection,
  );
  const work: PasswordChangeContext = {
    cluster: orders,
    configuration: clusterOf({}),
    fresh: {monitorPassword: '', replicationPassword: '', applicationPassword: ''},
    choices: {verb: 'recover'},
    adapters: {
      host: name => connections.find(each => each.name === name),
      snapshot: () => seen,
      refresh: () => undefined,
      ownDocker: localDocker({PATH: ''}),
      now: () => at,
      random: Buffer.alloc,
    },
  };
  return {
    work,
    seen,
    recover: (vmIsOff = false) => proposeRecovery(work, {vmIsOff, configureMonitor: async () => ''}, signal),
    refusal: (action: Action) => forcedRefusal(action, seen),
    plan: (action: Action) => action.plan(situationOf(seen)),
  };
}

test('recover runs, and promises every commit, if the survivors prove that commits waited for them', async () => {
  const {recover, refusal, plan} = withoutVm3({}, {});
  const action = await recover();
  expect(refusal(action)).toBeUndefined();
  expect(plan(action).meaning.join()).toContain('No acknowledged commit is lost');
});

test.each<[string, Survivor]>([
  ['commits did not wait for a standby', asynchronous],
  ['a state changed after the record', {log: {stdout: 'New state for node 3 "pg_node3": primary -> wait_primary'}}],
  ['the log after the record cannot be read', {log: {stdout: '', exitCode: 1}}],
])('recover needs --vm-is-off, and promises nothing, if %s', async (_, second) => {
  const {recover, refusal, plan} = withoutVm3({}, second);
  expect(refusal(await recover())).toContain('commits that only vm3 has would be lost');
  const stated = await recover(true);
  expect(refusal(stated)).toBeUndefined();
  expect(plan(stated).meaning.join()).not.toContain('No acknowledged commit');
});

const begun = `note ${nextNoteText({...emptyNote, isRecovering: true})}\n`;

test.each<[string, Survivor, Survivor, string]>([
  ['a second primary', primary, primary, 'pg_node2 is a second primary'],
  ['a second primary when it resumes', primary, {...primary, files: primary.files + begun}, 'second primary'],
  ['a standby on a newer timeline', primary, {postgres: {timeline: 6}}, 'newer timeline'],
  ['the data of another cluster', {}, {files: files.replace('system 7', 'system 8')}, 'other data'],
  ['a VM that a survivor still reaches', {}, {files: `${files}answers pg_node3\n`}, 'vm3 is not lost'],
  ['a survivor whose Docker does not answer', {}, {host: {containers: link}}, 'vm2: no answer'],
  ['pg_autoctl 2.3', {}, {files: `${files}cannot-assign pg_autoctl version 2.3\n`}, 'version 2.3, which lacks'],
  ['pg_autoctl 2.3 when it resumes', {}, {files: `${files}${begun}cannot-assign \n`}, 'a pg_autoctl, which lacks'],
  ['a survivor without data', {}, {files: ''}, 'no complete copy'],
  ['a foreign container', {}, {host: {containers: sample([container('pg_node2')])}}, 'did not create pg_node2'],
])('not even --force and --vm-is-off let recover run with %s', async (_, first, second, reason) => {
  const {recover, refusal} = withoutVm3(first, second);
  expect(refusal(await recover(true))).toContain(reason);
});

test('recover runs no step if the VM has come back while the plan was shown', async () => {
  const second: Survivor = {};
  const {recover, seen} = withoutVm3({}, second);
  const action = await recover();
  second.files = `${files}answers pg_monitor\n`;
  const run = steered(action, seen);
  await run.after(1);
  expect(run.executed).toEqual([]);
  expect((await run.ended).outcome).toEqual({kind: 'refused', message: expect.stringContaining('vm3 is not lost')});
});

test('recover promotes nobody before every survivor has said where its WAL ends, and then the newest', async () => {
  const {recover, plan} = withoutVm3({}, {});
  const {steps} = plan(await recover());
  const [first, second] = steps.filter(({read}) => read !== undefined);
  const tools = {note: () => undefined, transferred: () => undefined, signal};
  const choose = async (): Promise<Step | undefined> => {
    const chosen = await steps.find(({work}) => work !== undefined)?.work?.(tools, []);
    return chosen?.ok === true ? chosen.value?.[0] : undefined;
  };
  first?.read?.('end-of-wal 5 1/10');
  expect(await choose()).toBeUndefined();
  second?.read?.('end-of-wal 5 1/20');
  expect(await choose()).toMatchObject({host: 'vm2', title: expect.stringContaining('promote pg_node2')});
});

test('recover stops the containers of an isolated VM that pgaf still reaches, before it detaches a survivor', async () => {
  const {work, seen, recover, plan} = withoutVm3({}, {});
  const containers = sample(['pg_node3', 'pg_monitor'].map(name => container(name, {mounts: [startScriptPath]})));
  work.adapters.snapshot = () => ({...seen, hosts: seen.hosts.with(2, host(3, {containers}))});
  const stops = plan(await recover()).steps.filter(({argv = []}) => argv[1] === 'stop' || argv[1] === 'update');
  expect(stops.map(step => `${step.host} ${step.argv?.[1]}`)).toEqual([
    'vm3 update',
    'vm3 stop',
    'vm1 stop',
    'vm2 stop',
  ]);
});

describe('two VMs are lost', () => {
  const off = {link, containers: link, postgres: link};

  /** Only this VM is left. `empty` answers, has no containers, and gives this answer about its volumes. */
  function onlyLeft(id: number, survivor: Survivor = {}, empty?: {id: number; volume: Answer}) {
    const made = withoutVm3({}, {});
    const containers = sample([container(`pg_node${id}`, {mounts: [startScriptPath]})]);
    const postgres = sample(postgresReading(2, {receiverStatus: undefined, ...survivor.postgres}));
    const stateOf = (each: number) =>
      each === id ? {containers, postgres} : each === empty?.id ? {containers: sample([]), postgres: link} : off;
    const seen = {...made.seen, hosts: [1, 2, 3].map(each => host(each, stateOf(each)))};
    const onEmpty = (command: string): Answer => {
      if (command.includes('volume inspect')) return empty?.volume ?? {stdout: ''};
      if (command.includes('inspect')) return {stdout: '', exitCode: 1, stderr: 'Error: No such object'};
      return {stdout: command.includes('docker version') ? '26.1.5' : ''};
    };
    const onSurvivor = (command: string) => ({
      stdout: command.startsWith('docker logs') ? '' : (survivor.files ?? files),
    });
    made.work.adapters.snapshot = () => seen;
    made.work.adapters.host = name => mockHost(name, name === `vm${id}` ? onSurvivor : onEmpty).connection;
    return {...made, refusal: (action: Action) => forcedRefusal(action, seen)};
  }

  test.each<[string, number, Survivor, string]>([
    ['a standby', 1, {postgres: {replayAgeSeconds: 40}}, 'it has every commit until 40 s ago'],
    ['a standby beside the monitor', 3, {}, 'pg_node3 may lack the last commits'],
    ['the primary', 1, primary, 'pg_node1 was the primary'],
    ['the primary beside the monitor', 3, primary, 'pg_node3 was the primary'],
  ])('recover continues with %s only with --vm-is-off, and says what may be lost', async (_, id, survivor, words) => {
    const {recover, refusal, plan} = onlyLeft(id, survivor);
    const lost = [1, 2, 3].filter(each => each !== id);
    expect(refusal(await recover())).toContain(`commits that only vm${lost.join(' and vm')} have would be lost`);
    expect(refusal(await recover())).toContain(words);
    const stated = await recover(true);
    expect(refusal(stated)).toBeUndefined();
    const {meaning, steps} = plan(stated);
    expect(meaning.join()).not.toContain('No acknowledged commit');
    for (const each of lost) expect(steps[0]?.argv?.join()).toContain(`"node":"pg_node${each}"`);
    expect(steps.slice(0, -1).filter(step => step.host !== `vm${id}`)).toEqual([]);
  });

  test('recover refuses if only pgaf has lost one of them', async () => {
    const {recover, refusal} = onlyLeft(1, {files: `${files}answers pg_node2\n`});
    expect(refusal(await recover(true))).toContain('vm2 is not lost');
  });

  test('a VM without containers is lost only if it has no data either', async () => {
    const withData = onlyLeft(1, {}, {id: 2, volume: {stdout: '[{}]'}});
    expect(withData.refusal(await withData.recover(true))).toContain('may still have the data of pg_node2');
    const empty = onlyLeft(1, {}, {id: 2, volume: {stdout: '', exitCode: 1, stderr: 'Error: No such volume'}});
    expect(empty.refusal(await empty.recover(true))).toBeUndefined();
  });

  test("recover does not give up the monitor's VM with another one while it answers", async () => {
    const {work, seen, recover, refusal} = withoutVm3({}, {host: off});
    work.adapters.snapshot = () => ({...seen, hosts: seen.hosts.with(2, host(3))});
    expect(refusal(await recover(true))).toContain('vm2: no answer');
  });

  test.each([
    ['resumes without --vm-is-off', ['pg_node1', 'pg_node2'], undefined],
    ['needs --vm-is-off for a VM that was lost since', ['pg_node1'], expect.stringContaining('split-brain')],
  ])('an interrupted recovery %s', async (_, nodes, expected) => {
    const lost = nodes.map(node => ({node, address: '', at, isCleared: false}));
    const {recover, refusal} = onlyLeft(3, {postgres: {note: {...emptyNote, serial: 1, isRecovering: true, lost}}});
    expect(refusal(await recover())).toEqual(expected);
  });
});

test('recover takes over with the steps that it has shown', async () => {
  const {recover, plan, seen} = withoutVm3({}, {});
  const action = await recover(true);
  const parts: Action[] = [];
  const perform = async (part: Action) => ({kind: 'failed', message: `part ${parts.push(part)}`}) as const;
  await action.conduct?.({perform, situation: () => situationOf(seen), waitFor: () => undefined, signal});
  const commandsOf = (each: Action) => plan(each).steps.flatMap(({host, argv}) => (argv ? [{host, argv}] : []));
  expect(commandsOf(action)).not.toEqual([]);
  expect(parts.map(commandsOf)).toEqual([commandsOf(action)]);
});

const tools = {note: () => undefined, signal};
const recovered: ClusterNote = {...emptyNote, serial: 3, lost: [{node: 'pg_node3', address: '', at, isCleared: false}]};

test('replace-node does not end the fencing of a VM that it cannot clear', async () => {
  const action = await proposeReadmission(withoutVm3({postgres: {note: recovered}}, {}).work, 'pg_node3', tools);
  expect(action && forcedRefusal(action, snapshot())).toContain('vm3 is not connected');
});

test('replace-node does not readmit a VM during a recovery', async () => {
  const {work} = withoutVm3({postgres: {note: {...recovered, isRecovering: true}}}, {});
  expect(await proposeReadmission(work, 'pg_node3', tools)).toBeUndefined();
});
