import {spawnSync} from 'node:child_process';
import {appendFileSync, closeSync, openSync, rmSync, writeSync} from 'node:fs';
import {join} from 'node:path';
import {describe, expect, onTestFinished, test} from 'vitest';
import {backupScript, rotate} from '../../source/backup/archive/node-archive.ts';
import {rotatedIn} from '../../source/backup/archive/rotation.ts';
import {readStanzas, readWindow} from '../../source/backup/archive/stanza.ts';
import {testRestoreResult} from '../../source/backup/check/read-data.ts';
import {testRestoreScript} from '../../source/backup/check/run-test-restore.ts';
import {cipherLine} from '../../source/bootstrap/files/archive-files.ts';
import {sharedFolderTestScript} from '../../source/bootstrap/plan/steps/archive-steps.ts';
import {damageOf} from '../../source/cluster/analysis/nodes/damage.ts';
import {valueOrThrow} from '../../source/exec/psql-session.ts';
import {good} from '../../source/outcome/outcome.ts';
import type {ArchiveScriptRunner} from '../../source/postgres/archived-wal.ts';
import {baseBackupProbeScript} from '../../source/postgres/damage-reading.ts';
import {infrequentStatement, parseInfrequent} from '../../source/postgres/infrequent-reading.ts';
import {serverPrograms} from '../connect/postgres-pair.ts';
import {host} from '../snapshots/snapshot.ts';
import {localArchive} from './local-archive.ts';

const programs = serverPrograms();
const hasPgBackRest = spawnSync('pgbackrest', ['version']).status === 0;
const cipher = (passphrase: string) => `[global]\n${cipherLine}\nrepo1-cipher-pass=${passphrase}\n`;

describe.skipIf(programs === undefined || !hasPgBackRest)('a page that the disk has changed', () => {
  test('fails the reading before a reclone, and is known through a restart until pg_stat_reset', {
    timeout: 300_000,
  }, async () => {
    const archive = localArchive(programs ?? '');
    onTestFinished(archive.close);
    const {sql, variables} = await archive.primary('--data-checksums');
    const file = await sql(
      'create table sold as select 1000 as cents',
      'checkpoint',
      "select pg_relation_filepath('sold')",
    );
    const tryCopy = (port = variables.PGPORT) =>
      archive.run(['sh', '-c', baseBackupProbeScript, 'sh', port], variables);
    const damage = async () => {
      const value = parseInfrequent(await sql(infrequentStatement)) ?? expect.unreachable();
      const seen = host(1, {seldom: {value, at: 0, source: 'psql'}});
      return damageOf({hosts: [seen]}, {name: 'pg_node1', host: seen}, 0)?.reason;
    };
    const restart = () => archive.run(['pg_ctl', 'restart', '--log', `${variables.PGDATA}.log`], variables);
    expect(await tryCopy()).toEqual({exitCode: 0, stdout: '', stderr: ''});
    expect(await tryCopy('1')).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining('could not be read in advance'),
    });
    expect(await damage()).toBeUndefined();

    // The note must be newer than PG_VERSION, in whole seconds.
    await sql("select pg_sleep_until((pg_stat_file('PG_VERSION')).change + '1.1 s')");
    const descriptor = openSync(join(variables.PGDATA, file), 'r+');
    writeSync(descriptor, 'bad disk', 8184);
    closeSync(descriptor);
    expect(await tryCopy()).toMatchObject({
      exitCode: 1,
      stderr: expect.stringMatching(
        `^a copy of the primary would fail.*checksum verification failed in file "./${file}", block 0`,
      ),
    });
    await restart();
    expect(await damage()).toMatch(/checksum (verification failed|failure)/);
    rmSync(`${variables.PGDATA}.damage`);
    await expect(sql('table sold')).rejects.toThrow('invalid page');
    await restart();
    expect(await damage()).toMatch(/checksum failures?, the last in the database postgres/);
    await sql('select pg_stat_reset()');
    expect(await damage()).toBeUndefined();
  });

  test('fails a test restore, and costs an encrypted archive no sound backup', {timeout: 300_000}, async () => {
    const archive = localArchive(programs ?? '');
    onTestFinished(archive.close);
    appendFileSync(join(archive.folder, 'pgbackrest.conf'), cipher('right'));
    const primary = await archive.primary('--data-checksums');
    const file = await primary.sql(
      'create table sold as select 1000 as cents',
      'checkpoint',
      "select pg_relation_filepath('sold')",
    );
    async function backUp() {
      const take = async (words: readonly string[]) => {
        const output = valueOrThrow(await archive.ask(`export ${exported}\n${backupScript}`, ...words));
        return good(/new backup label = (\S+)/.exec(output)?.[1] ?? '');
      };
      return rotate(archive.ask, take, {keep: 3, isScheduled: true, now: Date.now()}, expect.unreachable);
    }
    const exported = Object.entries(primary.variables)
      .map(pair => pair.join('='))
      .join(' ');
    const labels = async () =>
      rotatedIn(valueOrThrow(await archive.ask('backrest --output=json info'))).map(({label}) => label);

    const sound = [valueOrThrow(await backUp()), valueOrThrow(await backUp())];
    expect(sound.map(label => label.at(-1))).toEqual(['F', 'D']);
    // A restore on a new machine knows no stanza.
    const asNewMachine: ArchiveScriptRunner = (script, ...words) => archive.ask(`options=\n${script}`, ...words);
    const [stanza = expect.unreachable()] = valueOrThrow(await readStanzas(asNewMachine));
    expect(await readWindow(asNewMachine, stanza)).toMatchObject({ok: true});

    const handle = openSync(join(primary.variables.PGDATA, file), 'r+');
    writeSync(handle, 'X', 8188);
    closeSync(handle);
    expect(await backUp()).toMatchObject({problem: {message: expect.stringContaining('wrong checksum')}});
    expect(await labels()).toEqual(sound);

    const tried = (passphrase: string) =>
      archive.run(
        ['sh', '-c', sharedFolderTestScript.replaceAll('/tmp/', `${archive.folder}/try-`), 'try', 'file', 'only'],
        {},
        archive.settings + cipher(passphrase),
      );
    expect(await tried('right')).toMatchObject({exitCode: 0});
    expect(await tried('wrong')).toMatchObject({exitCode: 1, stderr: expect.stringContaining('another passphrase')});

    await archive.run(
      ['pg_basebackup', '-D', 'backup', '-c', 'fast', '--no-sync', '--no-verify-checksums'],
      primary.variables,
    );
    const facts = await primary.sql(
      "select current_setting('server_version_num')::int / 10000, system_identifier, current_user from pg_control_system()",
    );
    const script = `trap 'pg_ctl stop -s -m immediate' EXIT\n${archive.here(testRestoreScript)}`;
    const {stderr} = await archive.run(['sh', '-c', script, 'trial', ...facts.split('|')]);
    expect(testRestoreResult(stderr, 'vm2', new Date(), new Date()), stderr).toMatchObject({
      isOfSource: true,
      reason: expect.stringMatching(/sold.*invalid page in block 0/),
    });
  });
});
