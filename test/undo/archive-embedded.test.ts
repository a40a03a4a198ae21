import {spawnSync} from 'node:child_process';
import {expect, onTestFinished, test} from 'vitest';
import {recoverScript} from '../../source/backup/archive/archive-copy.ts';
import {targetLines} from '../../source/backup/archive/recovery.ts';
import {readStanzas} from '../../source/backup/archive/stanza.ts';
import {parseLsn} from '../../source/cluster/lsn.ts';
import {valueOrThrow} from '../../source/exec/psql-session.ts';
import {copiesScript} from '../../source/undo/copy/copy-servers.ts';
import {localArchive} from '../backup/local-archive.ts';
import {serverPrograms} from '../connect/postgres-pair.ts';

const programs = serverPrograms();

test.skipIf(programs === undefined || spawnSync('pgbackrest', ['version']).status !== 0)(
  'one recovery from the archive gives both copies, each with its own tablespace',
  async () => {
    const archive = localArchive(programs ?? '');
    const shell = async (script: string, ...words: string[]) =>
      valueOrThrow(await archive.ask(archive.here(script).replaceAll("'127.0.0.1'", "''"), ...words));
    const copies = (...words: string[]) => shell(`set +f\n${copiesScript}`, ...words);
    onTestFinished(async () => {
      await shell('for data in backup later; do pg_ctl stop -m immediate -D /tmp/$data; done; true');
      await archive.close();
    });
    const primary = await archive.primary();
    await shell('mkdir /tmp/space /tmp/wal');
    await archive.run(['pgbackrest', '--stanza=orders', 'stanza-create'], primary.variables);
    await primary.sql(
      `create tablespace space location '${archive.folder}/space'`,
      'create table sold (id int) tablespace space',
    );
    await primary.backUp();
    await primary.sql('insert into sold select generate_series(1, 9)');
    await primary.archive();
    const position = async (statement: string) =>
      parseLsn(await primary.sql(statement, 'select pg_current_wal_insert_lsn()')) ?? expect.unreachable();
    const [before, after] = [
      await position('insert into sold values (10)'),
      await position('delete from sold where id > 3'),
    ];
    await position('delete from sold');
    await shell(
      'cp "/tmp/first/pg_wal/$1" /tmp/wal',
      await primary.sql('select pg_walfile_name(pg_current_wal_lsn())'),
    );

    const [role, label] = [
      await primary.sql('select user'),
      valueOrThrow(await readStanzas(archive.ask))[0]?.backups[0].label ?? '',
    ];
    await shell(
      recoverScript,
      label,
      targetLines({timeline: 1, target: {before}}, 'shutdown'),
      primary.variables.PGDATA,
    );
    await copies('duplicate');
    await copies('open', role, targetLines({timeline: 1, target: {before}}));
    await copies('on_later', 'open', role, targetLines({timeline: 1, target: {after}}));
    expect(
      await shell(
        "for port in 5433 5432; do psql -XAtq -h /tmp -p $port -c checkpoint -c 'select count(*) from sold' postgres; done",
      ),
    ).toBe('3\n10\n');
  },
);
