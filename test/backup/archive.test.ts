import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {targetLines} from '../../source/backup/archive/recovery.ts';
import {parseStanzas, type RecoveryWindow, readWindow, recoveryTo} from '../../source/backup/archive/stanza.ts';
import {isDamage} from '../../source/backup/archive/test-archive-restore.ts';
import {surveyArchive} from '../../source/bootstrap/apply/survey-archive.ts';
import {
  archiveFiles,
  archiveParameters,
  archiveScriptName,
  archiveSettings,
  desiredArchive,
  isStanzaOf,
  newStanza,
  stanzaIn,
} from '../../source/bootstrap/files/archive-files.ts';
import {archivePushScript} from '../../source/bootstrap/files/archive-push-script.ts';
import {chooseMoment} from '../../source/bootstrap/plan/archive-restore.ts';
import {archiveSteps, withArchive} from '../../source/bootstrap/plan/steps/archive-steps.ts';
import {archiveSchema} from '../../source/config/schema/archive-schema.ts';
import {good} from '../../source/outcome/outcome.ts';
import {bareServer, hosts, madeHost, orders} from '../bootstrap/fixtures.ts';
import {mockHost} from './mock-host.ts';

const at = (time: string) => Date.parse(`2026-12-20T${time}Z`);
const backup = (time: string, more = {}) => ({
  ...{
    label: time,
    database: {id: 1, 'repo-key': 1},
    error: false,
    info: {size: 100},
    archive: {start: '000000010000000000000006'},
  },
  ...{lsn: {start: '0/6000028', stop: '0/6000138'}, timestamp: {stop: at(time) / 1000}, ...more},
});
const info = (name: string, backups: object[], status = {code: 0}) =>
  JSON.stringify([{name, backup: backups, db: [{id: 1, 'repo-key': 1, version: '15'}], repo: [{key: 1, status}]}]);

async function windowOf(name: string, backups: string[], lastCommit: string): Promise<RecoveryWindow> {
  const stanzas = parseStanzas(
    info(
      name,
      backups.map(time => backup(time)),
    ),
  );
  const [stanza] = stanzas.ok ? stanzas.value : [];
  const lines = `bytes 16777216\n00000002000000000000000A 0/A0001C8 \n000000020000000000000009 0/9000108 2026-12-20 ${lastCommit}.000000`;
  const window = stanza && (await readWindow(async () => good(lines), stanza));
  if (window?.ok !== true) throw new Error('it has no window');
  return window.value;
}

test('a backup with damaged pages, or of an earlier cluster, does not count', () => {
  const backups = [
    backup('01:00', {error: true}),
    backup('02:00', {database: {id: 0, 'repo-key': 1}}),
    backup('03:00'),
  ];
  expect(parseStanzas(info('orders', backups))).toMatchObject({
    value: [{walFolder: 'archive/orders/15-1', backups: [{label: '03:00'}]}],
  });
});

test('a repository that cannot be read is a problem, not an empty archive', () => {
  const status = {code: 99, message: 'HTTP request failed with 403\nmore'};
  expect(parseStanzas(info('orders', [], status))).toMatchObject({problem: {message: expect.stringMatching(/403$/)}});
});

test.each([
  [
    '[{"cipher":"aes-256-cbc","repo":[{"status":{"code":99,"message":"[FormatError] line 1: \x01',
    /passphrase is wrong/,
  ],
  ['[{"name":"\x01"}]', /did not describe/],
])('an answer that is no JSON is not an empty archive: %j', (output, message) => {
  expect(parseStanzas(output)).toMatchObject({problem: {message: expect.stringMatching(message)}});
});

test("the parser of pgBackRest's output never throws", async () => {
  await fc.assert(
    fc.property(fc.array(fc.jsonValue()), value => typeof parseStanzas(JSON.stringify(value)).ok === 'boolean'),
  );
});

test('point-in-time recovery starts from the newest earlier backup, and the end of the archive names its last record', async () => {
  const window = await windowOf('orders', ['01:00', '03:00'], '05:00:00');
  expect(['00:59', '02:00', '04:00', '05:01'].map(time => recoveryTo(window, at(time))?.backup.label)).toEqual([
    undefined,
    '01:00',
    '03:00',
    undefined,
  ]);
  const [timed, whole] = [at('04:00'), undefined].map(time => recoveryTo(window, time));
  expect(timed && targetLines(timed)).toContain("recovery_target_time = '2026-12-20 04:00:00.000+00'");
  expect(whole && targetLines(whole)).toMatch(
    /lsn = '0\/A0001C8'\nrecovery_target_inclusive = on\nrecovery_target_timeline = '2'/,
  );
});

test('a restore takes the stanza that has the moment, and does not guess between a cluster and its rehearsal', async () => {
  const windows = await Promise.all([
    windowOf('first', ['01:00'], '05:00:00'),
    windowOf('second', ['06:00'], '09:00:00'),
  ]);
  const rehearsal = await windowOf('rehearsal', ['07:00'], '08:00:00');
  const choose = (all: RecoveryWindow[], time?: string) => {
    const chosen = chooseMoment(all, {id: '', stanza: undefined, time: time === undefined ? undefined : at(time)});
    return chosen.ok ? chosen.value.window.name : chosen.problem.message;
  };
  expect([choose(windows), choose(windows, '02:00'), choose([...windows, rehearsal], '08:30')]).toEqual([
    'second',
    'first',
    'second',
  ]);
  expect(choose(windows, '05:30')).toContain(
    'it has first from 2026-12-20 01:00:01 UTC to 2026-12-20 05:00:00 UTC; second',
  );
  expect(choose([...windows, rehearsal])).toMatch(/^several clusters/);
  expect(choose([...windows, rehearsal], '07:30')).toMatch(/^several clusters/);
});

test('the stanza of another cluster with a similar name is not taken', () => {
  const own = newStanza('Orders', at('10:41'));
  expect(own).toBe('orders-20261220-104100');
  expect([own, 'orders', newStanza('orders-eu', 0)].map(stanza => isStanzaOf('Orders', stanza))).toEqual([
    true,
    true,
    false,
  ]);
  expect(stanzaIn('pgbackrest --stanza=orders archive-push %p')).toBeUndefined();
});

test.each([
  ['ERROR: [026]: error restoring base/1/1259: actual checksum does not match', true],
  ['FATAL:  recovery ended before configured recovery target was reached', true],
  [
    "ERROR: [049]: unable to connect to 's3:443'\nFATAL:  recovery ended before configured recovery target was reached",
    false,
  ],
  ['PANIC:  could not write to file: No space left on device', false],
  ['stopped, because the disk is nearly full', false],
])('a test restore that ends with %j has found damage: %s', (detail, expected) => {
  expect(isDamage({kind: 'command-failed', message: '', detail})).toBe(expected);
});

const s3 = {
  endpoint: 'https://s3.example.com:8443',
  region: 'r',
  bucket: 'b',
  key: {environment: 'KEY'},
  secret: {environment: 'SECRET'},
};

test.each([
  {},
  {s3, folder: '/mnt/a'},
  {s3: {...s3, secret: 'pasted'}},
  {s3: {...s3, bucket: 'b\nrepo1-path=/'}},
  {s3: {...s3, endpoint: 'http://s3'}},
])('the archive %j is refused', archive => expect(archiveSchema().safeParse(archive).success).toBe(false));

test("the archive's settings contain no S3 key, change when the keys do, and stay if this machine lacks them", async () => {
  const settingsWith = async (variables: Record<string, string>, before?: string) => {
    const archive = await desiredArchive({backup: {archive: {s3}}}, variables);
    return archive === undefined ? '' : archiveSettings(archive, before);
  };
  const settings = await settingsWith({KEY: 'the-key', SECRET: 'the-secret'});
  expect(settings).toContain('repo1-s3-endpoint=s3.example.com\nrepo1-storage-port=8443\n');
  expect(settings).not.toMatch(/the-key|the-secret/);
  expect(await settingsWith({KEY: 'the-key', SECRET: 'another'})).not.toBe(settings);
  expect(await settingsWith({}, settings)).toBe(settings);
});

test('a host with the script of an earlier version gets the present one, and nothing else', () => {
  const archive = {place: {folder: '/mnt/archive'}, keep: 7, keys: good('')};
  const files = new Map([...archiveFiles(archive, undefined), [archiveScriptName, '#!/bin/sh\n']]);
  const surveys = hosts.map(host => ({...madeHost(host), files}));
  const {steps} = archiveSteps({...orders, archive}, {surveys, monitor: undefined, docker: new Map()});
  const step = {kind: 'file', path: expect.stringContaining(archiveScriptName), content: archivePushScript};
  expect(steps).toMatchObject([step, step, step]);
});

const encrypted = {s3: {...s3, passphrase: {environment: 'PASSPHRASE'}}};

test.each([
  ['a passphrase is added', {s3}, encrypted, false, true],
  ['the passphrase is removed', encrypted, {s3}, false, true],
  ['the bucket changes', {s3}, {s3: {...s3, bucket: 'another'}}, false, true],
  ['the folder changes', {folder: '/mnt/a'}, {folder: '/mnt/b'}, true, true],
  ['the nodes do not see the new folder yet', {folder: '/mnt/a'}, {folder: '/mnt/b'}, false, false],
  ['only the keys and the retention change', encrypted, encrypted, false, false],
])('apply takes a backup if it moves the archive: %s', async (_, before, place, rolling, lacksBackup) => {
  const files = archiveFiles({place: before, keep: 7, keys: good('old')}, undefined);
  const parameters = new Map(Object.entries(archiveParameters('orders-20261220-104100')));
  const servers = new Map([['pg_node1', {...bareServer, parameters}]]);
  const surveys = hosts.map(host => ({...madeHost(host), files, servers}));
  const cluster = withArchive(orders, {place, keep: 9, keys: good('new')}, {surveys, rolling, now: 0});
  // An archive that does not answer counts as having a backup.
  const host = (name: string) => mockHost(name, () => ({stdout: '', exitCode: 1})).connection;
  expect(await surveyArchive(cluster, {host, docker: new Map(), surveys}, rolling)).toMatchObject({lacksBackup});
});
