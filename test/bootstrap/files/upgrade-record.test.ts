import {execFileSync} from 'node:child_process';
import {mkdirSync, mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {recordsOn, upgradeRecordText} from '../../../source/bootstrap/files/upgrade-record.ts';
import {newestNote, upgradeNoteName} from '../../../source/cluster/readings/notes/upgrade-note.ts';
import {parseUpgradeNote, upgradeNoteScript} from '../../../source/docker/machine/upgrade-note.ts';

/** Format 1, as it is on the hosts. */
const stored = (phase: string) => ({
  note: 'written by `pgaf bootstrap` for `pgaf upgrade`',
  format: 1,
  phase,
  old: {major: 15, image: 'pgaf-postgres:15', files: {pg_node1: 'services: {}'}},
  new: {major: 17, image: 'pgaf-postgres:17', files: {pg_node1: 'services: {}'}},
  first: 'pg_node1',
  stoppedAt: '2026-12-29T03:00:00.000Z',
  numberSyncStandbys: 1,
  nodes: {pg_node1: {candidatePriority: 50, replicationQuorum: true}},
  failover: 'quick',
});

const hostsWith = (...records: (object | undefined)[]) =>
  records.map((record, index) => ({
    host: `vm${index + 1}`,
    files: new Map(record ? [[upgradeNoteName, JSON.stringify(record)]] : []),
  }));

function furthestRecord(hosts: ReturnType<typeof hostsWith>) {
  const records = recordsOn(hosts);
  return records.ok ? {ok: true, value: newestNote([...records.value.values()])} : records;
}

test('the upgrade record of the host with the latest phase counts', () => {
  expect(furthestRecord(hostsWith(stored('stopping'), undefined, stored('switching')))).toMatchObject({
    value: {phase: 'switching'},
  });
  expect(furthestRecord(hostsWith(stored('switching back'), stored('upgraded')))).toMatchObject({
    value: {phase: 'switching back'},
  });
  expect(furthestRecord(hostsWith(undefined))).toEqual({ok: true, value: undefined});
});

test('an unreadable upgrade record stops the upgrade, because it may have the latest phase', () => {
  const read = furthestRecord(hostsWith(stored('stopping'), {...stored('switching'), format: 2}));
  expect(read).toMatchObject({ok: false, problem: {message: expect.stringContaining('on vm2')}});
});

test('the upgrade record of a host that was left out does not count', () => {
  const takenBack = {...stored('stopping'), round: 1, isOver: true};
  expect(furthestRecord(hostsWith(stored('switching'), takenBack))).toMatchObject({value: {phase: 'stopping'}});
  expect(furthestRecord(hostsWith(stored('upgraded'), {...stored('upgraded'), isOver: true}))).toMatchObject({
    value: {isOver: true},
  });
});

test('a watcher reads the note of its own cluster, and no line of the Compose files in it', () => {
  const home = mkdtempSync(join(tmpdir(), 'pgaf-note-'));
  onTestFinished(() => rmSync(home, {recursive: true}));
  const create = (name: string, record?: object) => {
    const folder = join(home, 'pgaf', name);
    mkdirSync(folder, {recursive: true});
    writeFileSync(join(folder, 'docker-compose.yml'), `# vm1 of the cluster ${name}: written by\n`);
    const read = recordsOn(hostsWith(record));
    for (const each of read.ok ? read.value.values() : [])
      writeFileSync(join(folder, upgradeNoteName), upgradeRecordText(each));
  };
  const noteOf = (name: string) =>
    parseUpgradeNote(
      execFileSync('sh', ['-c', upgradeNoteScript, 'pgaf', name], {
        env: {...process.env, HOME: home},
        encoding: 'utf8',
      }),
    );
  const old = {major: 15, image: 'old', files: {pg_node1: '\n  "phase": "stopping",\n'}};
  create('billing', {...stored('joining back'), old});
  create('orders', {...stored('upgraded'), round: 2, isOver: true});
  create('shop');
  expect(['billing', 'orders', 'shop', 'none'].map(noteOf)).toEqual([
    {phase: 'joining back', round: 0},
    {phase: 'upgraded', round: 2, isOver: true},
    null,
    null,
  ]);
});
