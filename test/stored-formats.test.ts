import {readdirSync, readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {fileURLToPath} from 'node:url';
import {afterEach, describe, expect, onTestFinished, test, vi} from 'vitest';
import {auditEntries, parseAuditLine} from '../source/audit/audit-entries.ts';
import {dataBytes} from '../source/backup/description.ts';
import {entryOf, listBackups} from '../source/backup/list-backups.ts';
import {sendBackup} from '../source/backup/send-backup.ts';
import {unpackFunction} from '../source/backup/unpack-function.ts';
import {isFileOf, labelsOf} from '../source/bootstrap/files/compose-file.ts';
import {recordOf, serviceIn} from '../source/bootstrap/files/compose-services.ts';
import {desiredCluster} from '../source/bootstrap/files/desired-cluster.ts';
import {accessIn, linesIn} from '../source/bootstrap/files/pg-hba.ts';
import {parseSecrets} from '../source/bootstrap/files/secrets.ts';
import {recordsOn} from '../source/bootstrap/files/upgrade-record.ts';
import {parseNoted} from '../source/bootstrap/survey/noted-parameters.ts';
import {assess} from '../source/cluster/assess.ts';
import {noteParameter, parseClusterNote} from '../source/cluster/readings/notes/cluster-note.ts';
import {parseSilence, silenceParameter} from '../source/cluster/readings/notes/silence.ts';
import {upgradeNoteName} from '../source/cluster/readings/notes/upgrade-note.ts';
import {parseWorkNote, workNoteName} from '../source/cluster/readings/notes/work-note.ts';
import {current} from '../source/cluster/sample.ts';
import {loadConfiguration, locationsOfProcess} from '../source/config/load-configuration.ts';
import {parseStored} from '../source/config/shared/stored-configuration.ts';
import {savedSizes} from '../source/console/disk/size-history.ts';
import {savedPane} from '../source/console/pane/saved-pane.ts';
import {notedFile} from '../source/postgres/setup/node-parameters.ts';
import {observationsIn} from '../source/recording/recording.ts';
import {readRecording} from '../source/recording/recording-files.ts';
import {readState} from '../source/serve/alerts/stored-state.ts';
import {lastRehearsal} from '../source/upgrade/rehearsal/stored-rehearsal.ts';
import {lastLoginIn} from '../source/watch/last-login.ts';
import {readLastReading} from '../source/watch/last-reading.ts';
import {parseLoads} from '../source/watch/saved-load.ts';
import {watchAddresses} from '../source/watch/watch-addresses.ts';
import {openLocalHost} from './docker/local-host.ts';
import {freePort} from './free-port.ts';
import {temporaryFolder} from './robot/driver/console-program.ts';

// fixtures/stored/README.md says which commit wrote each file.
const pathOf = (file: string) => fileURLToPath(new URL(`fixtures/stored/${file}`, import.meta.url));
const textOf = (file: string) => readFileSync(pathOf(file), 'utf8');

afterEach(() => void vi.unstubAllEnvs());

test.each([1, 2, 3])('a backup of format %i is listed, passes its checksums and is unpacked', async format => {
  const {backups, unread} = await listBackups(pathOf('backups'));
  expect(unread).toEqual([]);
  const backup = backups.find(({description}) => description.format === format) ?? expect.unreachable();
  expect(entryOf(backup)).toMatchObject({position: 0x2000028, isChecked: format === 2});
  const folder = temporaryFolder();
  const argv = ['sh', '-c', `${unpackFunction}; unpack "$0" ${dataBytes(backup.description)}`, folder];
  const options = {progress: () => undefined, signal: new AbortController().signal};
  const sent = await sendBackup(backup, {host: openLocalHost(), argv, afterLoss: []}, options);
  expect(sent).toMatchObject({value: {exitCode: 0}});
  expect(readFileSync(join(folder, 'PG_VERSION'), 'utf8')).toBe('15\n');
  expect(readdirSync(join(folder, 'pg_wal'))).toEqual(['00000003.history']);
});

test.each([
  ['0.1.0', ['maintenance-on refused', 'switchover done']],
  ['0.5.0', ['switchover refused', 'silence done']],
])('the audit log of %s has every line', (version, expected) => {
  const texts = textOf(`${version}/audit-demo.jsonl`).trimEnd().split('\n');
  const lines = texts.map(text => parseAuditLine(text) ?? expect.unreachable());
  expect(auditEntries(lines).map(({line}) => `${line.action} ${line.outcome}`)).toEqual(expected);
});

describe('pgaf 0.1.0', () => {
  test('its configuration loads, and its Compose file and labels belong to that cluster', async () => {
    const loaded = await loadConfiguration({
      ...locationsOfProcess(pathOf('0.1.0/pgaf.yaml')),
      sshConfigFile: '/dev/null',
    });
    const cluster = (loaded.ok ? loaded.value.clusters[0] : undefined) ?? expect.unreachable();
    expect(cluster).toMatchObject({name: 'orders', bootstrap: {ssl: 'self-signed', database: {user: 'shopper'}}});
    const desired = desiredCluster(cluster);
    if (!desired.ok) throw new Error(desired.problem.message);
    const file = textOf('0.1.0/docker-compose.yml');
    expect(isFileOf(cluster, file)).toBe(true);
    expect(labelsOf(desired.value, 'pg_node3')).toEqual({
      ...recordOf(serviceIn(file, 'pg_node3').labels),
      'pgaf.made-of': expect.any(String),
    });
  });

  test('its rules in pg_hba.conf, its passwords and its noted parameters are read', () => {
    const rules = linesIn(textOf('0.1.0/pg_hba.conf'));
    expect(rules).toHaveLength(5);
    expect(accessIn(rules.at(-1) ?? '')).toMatchObject({name: 'shop', user: 'shopper', from: 'samenet'});
    expect(parseSecrets(textOf('0.1.0/secrets.env'))).toEqual({
      monitorPassword: 'ER'.repeat(16),
      replicationPassword: 'Ii'.repeat(16),
    });
    expect(Object.fromEntries(parseNoted(textOf(`0.1.0/${notedFile}`)))).toEqual({
      work_mem: '64MB',
      max_connections: null,
    });
  });
});

describe('pgaf 0.5.0', () => {
  const folder = pathOf('0.5.0');
  const at = Date.parse('2027-01-10T02:49:33Z');

  test('its recording is assessed anew, and its last reading is shown', () => {
    const read = readRecording(join(folder, 'recording.jsonl.gz'), () => expect.unreachable());
    const lines = read.ok ? Array.from(read.value, (_, index) => read.value.at(index) ?? '') : [];
    const observations = [...observationsIn(lines)];
    expect(observations).toHaveLength(lines.length);
    const last = observations.map(each => assess(each.snapshot, each.at)).at(-1);
    expect(last?.verdict.level).toBe('degraded');
    expect(last?.findings).toContainEqual(expect.objectContaining({code: 'host-unreachable', node: 'pg_node1'}));
    expect(current(readLastReading(folder))?.nodes).toHaveLength(3);
  });

  test('its alert state keeps the incident, the silence and the alert that was not delivered', () => {
    expect(readState(join(folder, 'alert-state.json'), new Map())).toMatchObject({
      memory: {incident: {stage: 'degraded'}, isSilenced: true, gap: {watch: {proof: {node: 'pg_node2'}}}},
      outbox: [{message: {title: 'demo: vm1 is gone: power or network'}, deliveredTo: []}],
    });
  });

  test('its baseline, login, pane and sizes are read', () => {
    const [usual] = parseLoads(textOf('0.5.0/load.json'), at).values();
    expect(usual?.tally.server.commits).toBe(17_248.53);
    expect(lastLoginIn(folder).passwordPlace()).toBe('container');
    expect(savedPane(folder).choice).toEqual({tab: 'story', size: 'large'});
    expect(savedSizes(folder).read()).toMatchObject([{at, tables: [['shop.orders', 1024 ** 2]]}]);
  });

  test('an address that has worked for it is reported when it is closed', async () => {
    const copy = temporaryFolder();
    const port = await freePort();
    writeFileSync(join(copy, 'addresses.json'), textOf('0.5.0/addresses.json').replace(':45432', `:${port}`));
    const address = {host: 'vm1', of: 'node', address: '127.0.0.1', port} as const;
    const {promise, resolve} = Promise.withResolvers();
    onTestFinished(watchAddresses([address], {folder: copy, now: () => at}, resolve).close);
    expect(await promise).toMatchObject([{...address, error: 'connection refused'}]);
  });

  test('its notes on outages, silences and unfinished work are read', () => {
    expect(parseClusterNote(textOf(`0.5.0/${noteParameter}`))).toMatchObject({
      outages: [{server: 'pg_node2', until: at + 3_600_000}],
      lost: [{node: 'pg_node3', address: '10.0.0.13'}],
      dropped: [{node: 'pg_node4', wasInQuorum: false}],
      monitorBeside: 'pg_node1',
    });
    expect(parseSilence(textOf(`0.5.0/${silenceParameter}`))?.until).toBe(at + 3_600_000);
    expect(parseWorkNote(textOf(`0.5.0/${workNoteName('orders')}`), false)).toMatchObject({
      verb: 'replace-node',
      operand: 'pg_node2',
      options: ['rolling'],
      phase: 'changing',
    });
  });

  test('its upgrade, its rehearsal and its configuration on the VMs are read', async () => {
    const records = recordsOn([{host: 'vm1', files: new Map([[upgradeNoteName, textOf(`0.5.0/${upgradeNoteName}`)]])}]);
    expect(records.ok && records.value.get('vm1')).toMatchObject({phase: 'upgraded', old: {major: 15}});
    vi.stubEnv('XDG_STATE_HOME', folder);
    expect(await lastRehearsal('orders')).toMatchObject({image: 'pgaf:17', seconds: 40});
    expect(parseStored(textOf('0.5.0/configuration.json'))).toMatchObject({serial: 2, shared: {name: 'orders'}});
  });
});
