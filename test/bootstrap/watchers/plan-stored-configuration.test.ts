import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {parse} from 'yaml';
import {withRevision} from '../../../source/bootstrap/changes/store-configuration.ts';
import {unknownPlan} from '../../../source/bootstrap/plan/plan-text.ts';
import {staleFileChecks} from '../../../source/bootstrap/recovery/takeover-checks.ts';
import {planStoredConfiguration} from '../../../source/bootstrap/watchers/plan-stored-configuration.ts';
import {readWatcherSecrets} from '../../../source/bootstrap/watchers/watcher-files.ts';
import {loadConfiguration, locationsOfProcess} from '../../../source/config/load-configuration.ts';
import {withMonitorMoved} from '../../../source/config/moved-monitor.ts';
import {localText, newerText, secretsBeside, withSerial} from '../../../source/config/shared/local-file.ts';
import {
  isReadable,
  parseStored,
  type ReadableConfiguration,
  type StoredConfiguration,
  storedText,
} from '../../../source/config/shared/stored-configuration.ts';
import {good} from '../../../source/outcome/outcome.ts';
import {host} from '../../snapshots/snapshot.ts';

const folder = mkdtempSync(join(tmpdir(), 'pgaf-stored-'));
const file = join(folder, 'pgaf.yaml');
afterAll(() => rmSync(folder, {recursive: true}));

const text = `# my own comment
notify: [{ntfy: {environment: TOPIC}}, {command: [my-pager]}]
heartbeat: {environment: BEAT}
clusters:
  - name: orders
    onChange: [my-hook]
    bootstrap: {watch: true, router: {pool: {}}, parameters: {work_mem: 8MB}}
    backup:
      folder: /my-backups
      archive: {s3: {endpoint: 'https://s3.example', region: r, bucket: b, key: {file: my-key}, secret: {file: my-secret}}}
    hosts:
      - {name: vm1, address: 192.0.2.1, clusterAddress: 10.0.0.1, identityFile: my-id, jump: my-bastion, node: {container: pg_node1}}
      - {name: vm2, address: 10.0.0.2, node: {container: pg_node2}, monitor: {container: pg_monitor, port: 6000, password: {command: [my-pass]}}}
`;
const variables = {TOPIC: 'https://ntfy.example/one', BEAT: 'https://beat.example/'};

async function clusterOf(source: string | undefined) {
  writeFileSync(file, source ?? '');
  const loaded = await loadConfiguration({...locationsOfProcess(file), sshConfigFile: '/dev/null'});
  const cluster = loaded.ok ? loaded.value.clusters[0] : undefined;
  if (cluster === undefined) throw new Error(JSON.stringify(loaded));
  return cluster;
}

async function planFor(
  source: string | undefined,
  onVms: (StoredConfiguration | undefined)[],
  environment: Record<string, string> = variables,
) {
  const cluster = await clusterOf(source);
  const secrets = await readWatcherSecrets(cluster, environment);
  const surveys = onVms.map((stored, index) => ({host: `vm${index + 1}`, stored}));
  return planStoredConfiguration(cluster, surveys, {
    author: 'oncall@laptop',
    timeZone: 'UTC',
    now: 0,
    secrets: secrets.ok ? secrets.value : undefined,
  });
}

async function applied(...given: Parameters<typeof planFor>) {
  const plan = await planFor(...given);
  const stored = plan.kind === 'store' ? parseStored(storedText(plan.stored)) : undefined;
  if (!isReadable(stored)) throw new Error(JSON.stringify(plan));
  return stored;
}

function writeSecrets(stored: ReadableConfiguration) {
  const {fileOf, beside} = secretsBeside(file, stored);
  for (const each of beside) writeFileSync(each.file, each.text);
  return fileOf;
}

const first = await applied(text, [undefined, undefined]);
const based = withSerial(text, 'orders', 1) ?? '';

test('the configuration stored on the VMs has nothing personal, and a fetched file needs no change', async () => {
  expect(storedText(first)).not.toMatch(/my-|TOPIC/);
  const fetched = localText(first, () => ({address: '198.51.100.7'}), writeSecrets(first));
  expect(await planFor(fetched, [first, first], {})).toMatchObject({kind: 'current', checks: []});
});

test.each([
  ['bootstrap.parameters.work_mem', based.replace('8MB', '64MB'), variables],
  ['bootstrap.router', based.replace('router: {pool: {}}, ', ''), variables],
  ['hosts', `${based}      - {name: vm3, address: 10.0.0.3, node: {container: pg_node3}}\n`, variables],
  ['heartbeat', based.replace(/heartbeat.*\n/, ''), variables],
  ['secrets', based, {...variables, TOPIC: 'https://ntfy.example/two'}],
])(
  '`apply` refuses a stale file from before a change of %s, and accepts its newer version',
  async (key, changed, environment) => {
    const second = await applied(changed, [first, first], environment);
    // The first VM was off.
    const plan = await planFor(based, [first, second]);
    expect(plan.checks).toMatchObject([
      {result: 'fail', fault: expect.stringContaining(`oncall@laptop changed ${key}`)},
    ]);
    expect(unknownPlan(plan.checks)).toContain('would revert newer changes');
    const newer = plan.kind === 'stale' ? newerText(based, plan.own, plan.stored, writeSecrets(second)) : undefined;
    for (const own of [
      'my own comment',
      'my-pager',
      'my-hook',
      'my-backups',
      'my-key',
      'my-id',
      'my-bastion',
      'my-pass',
      '192.0.2.1',
    ])
      expect(newer).toContain(own);
    expect(await planFor(newer, [first, second])).toMatchObject({kind: 'store', stored: {serial: 2}, checks: []});
  },
);

test('a recovery warns of a file that is older than the copy on a surviving VM, or has an edit', async () => {
  async function checksWith(stored: ReadableConfiguration, source = based) {
    const configuration = await clusterOf(source);
    const survivor = {
      link: () => host(1).link,
      async run(argv: readonly string[]) {
        const stdout = argv.includes('stored') ? storedText(stored) : 'volume orders_watcher';
        return good({exitCode: 0, signal: null, stdout, stderr: ''});
      },
    };
    return staleFileChecks(configuration, {host: name => (name === 'vm1' ? survivor : undefined), now: () => 0});
  }
  expect(await checksWith(first)).toEqual([]);
  expect(await checksWith(first, based.replace('8MB', '9MB'))).toMatchObject([
    {result: 'warn', fault: 'the recovery also applies your edit of bootstrap.parameters.work_mem'},
  ]);
  expect(await checksWith(await applied(based.replace('8MB', '9MB'), [first, first]))).toMatchObject([
    {result: 'warn', fault: expect.stringContaining('oncall@laptop changed bootstrap.parameters.work_mem')},
  ]);
});

test('a file without a serial works, with a warning if it changes something', async () => {
  expect(await planFor(text, [first, first])).toMatchObject({kind: 'current', checks: []});
  expect(await planFor(text.replace('8MB', '9MB'), [first, first])).toMatchObject({
    kind: 'store',
    checks: [{result: 'warn'}],
  });
});

test('a machine without the secrets leaves the alerts as they are', async () => {
  const second = await applied(based.replace('8MB', '9MB'), [first, first], {});
  expect([second.secrets, second.revisions.at(-1)?.keys]).toEqual([first.secrets, ['bootstrap.parameters.work_mem']]);
});

test('commands, variables and paths that somebody has put on a VM do not reach a fetched file', () => {
  const {notify, heartbeat, clusters} = parse(text);
  const stored = parseStored(JSON.stringify({format: 1, ...first, shared: {...clusters[0], notify, heartbeat}}));
  if (!isReadable(stored)) throw new Error('it is a valid configuration');
  expect(
    localText(
      stored,
      () => ({}),
      number => `secret-${number}`,
    ),
  ).not.toMatch(/my-|TOPIC|BEAT|command/);
});

test('the configuration of a newer pgaf is not overwritten, and a damaged one is', async () => {
  const newer = parseStored(JSON.stringify({format: 1, ...first, shared: {...first.shared, unknownKey: 1}}));
  expect(await planFor(based, [newer, newer])).toMatchObject({kind: 'none', checks: [{result: 'fail'}]});
  expect(await planFor(based, [first, parseStored(storedText(first).slice(0, 99))])).toMatchObject({kind: 'store'});
});

test.each([
  ['plain', text],
  ['CRLF and a byte order mark', `\ufeff${text.replaceAll('\n', '\r\n')}`],
  ['JSON', JSON.stringify(parse(text), undefined, 2)],
  ['one line', JSON.stringify(parse(text))],
])('`apply` changes only the serial in a file: %s', (_name, source) => {
  const written = withSerial(withSerial(source, 'orders', 9) ?? '', 'orders', 10) ?? '';
  expect(parse(written).clusters[0].serial).toBe(10);
  expect(written.replace(/"?serial"?: 10(,| #.*)\s*/, '')).toBe(source);
});

test('a file from before a recovery gets the new monitor with the new serial', async () => {
  const recovered = await applied(withMonitorMoved(based, 'orders', 'vm2', 'vm1'), [first, first]);
  const written = withRevision(`\ufeff${based}`, recovered);
  expect(written).toContain('my-pass');
  expect((await clusterOf(written)).source?.serial).toBe(2);
  expect(await planFor(written, [recovered, recovered])).toMatchObject({kind: 'current'});
});

test('a file with another image keeps its serial', async () => {
  const withImage = (image: string) => based.replace('    onChange', `    image: ${image}\n$&`);
  const upgraded = await applied(withImage('pgaf-postgres:17-with-cron'), [first, first]);
  expect(withRevision(withImage('pgaf-postgres:15'), upgraded)).toBeUndefined();
  const written = withRevision(withImage('pgaf-postgres:17'), upgraded);
  expect(written).toContain('serial: 2');
  expect(await planFor(written?.replace('8MB', '9MB'), [upgraded, upgraded])).toMatchObject({
    edited: ['bootstrap.parameters.work_mem'],
  });
});

test('two clusters of one file do not overwrite the secrets of each other', () => {
  const fileOf = writeSecrets(first);
  writeSecrets({...first, shared: {...first.shared, name: 'staging'}, secrets: ['https://ntfy.example/staging']});
  expect(readFileSync(join(folder, fileOf(1)), 'utf8').trim()).toBe(variables.TOPIC);
});

test('the newer file logs in to the VM that has replaced another', async () => {
  const second = await applied(based.replace('10.0.0.2', '10.0.0.9'), [first, first]);
  const newer = newerText(based, first.shared, second, writeSecrets(second));
  expect(parse(newer ?? '').clusters[0].hosts).toMatchObject([{address: '192.0.2.1'}, {address: '10.0.0.9'}]);
});

test('a file with older alerts is stale on a machine without the secrets too', async () => {
  const second = await applied(based.replace('ntfy:', 'slack:'), [first, first]);
  expect(await planFor(based, [first, second], {})).toMatchObject({kind: 'stale'});
  expect(await planFor(based, [first, first], {})).toMatchObject({kind: 'current'});
});

test('of two configurations with one serial, the later one replaces the other', async () => {
  const interrupted = await applied(based.replace('8MB', '9MB'), [first, first]);
  const changed = based.replace('8MB', '64MB');
  const second = await applied(changed, [first]);
  const later = {...second, revisions: second.revisions.map(each => ({...each, at: 1}))};
  expect(await planFor(changed, [interrupted, later])).toMatchObject({kind: 'store', stored: later});
});

test('the newer file differs only in what was changed, and has one `notify`', async () => {
  const second = await applied(based.replace('8MB', '64MB'), [first, first]);
  expect(await planFor(based, [second])).toMatchObject({kind: 'stale', hasOtherAlerts: false});
  const expected = based.replace('8MB', '64MB').replace('serial: 1', 'serial: 2');
  expect(newerText(based, first.shared, second, undefined)).toBe(expected);

  const third = await applied(based.replace('ntfy:', 'slack:').replace('10.0.0.2', '10.0.0.9'), [first, first]);
  expect(await planFor(based, [third])).toMatchObject({kind: 'stale', hasOtherAlerts: true});
  const newer = newerText(based, first.shared, third, writeSecrets(third));
  expect(newer?.match(/^ *notify.{9}/gm)).toEqual(['notify: [{slack']);
  expect(newer).toContain(/.*name: vm1.*/.exec(based)?.[0]);
});

test('a file in git is applied again and again, also after a revert, and is never rewritten', async () => {
  const inGit = based.replace('serial: 1', 'serial: false');
  const second = await applied(inGit.replace('8MB', '9MB'), [first, first]);
  expect((await planFor(based, [second])).checks[0]?.remedy).toContain('`serial: false`');
  const reverted = await applied(inGit, [second, second]);
  expect([reverted.serial, withRevision(inGit, reverted)]).toEqual([3, inGit]);
});
