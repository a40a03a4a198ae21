import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, beforeAll, expect} from 'vitest';
import {ended, spawnPgaf} from '../commands/run-pgaf.ts';
import {primaryOf} from '../lab/clients/witness.ts';
import type {Lab} from '../lab/lab.ts';
import {waitUntil} from '../lab/wait.ts';

export const patience = 900_000;

/** A database of an application on a lab, with a backup on this machine, while the load of the lab writes. */
export function undoStory(lab: () => Lab, tables: string) {
  const home = mkdtempSync(join(tmpdir(), 'pgaf-undo-'));
  const start = (...argv: string[]) => spawnPgaf(home, '--config', lab().configFile, ...argv);
  const pgaf = (...argv: string[]) => ended(start(...argv));

  async function sql(statements: string, database = 'undone'): Promise<string> {
    const {host, container} = await primaryOf(lab());
    const psql = ['sh', '-c', 'printf "%s\\n" "$1" | psql -XqAt -v ON_ERROR_STOP=1 -d "$0"', database, statements];
    const {exitCode, stdout, stderr} = await lab().dockerExec(host, container, psql, {timeout: patience});
    if (exitCode !== 0) throw new Error(stderr);
    return stdout.trim();
  }

  const clear = 'drop database if exists undone with (force); drop role if exists undo_owner, undo_reader;';
  beforeAll(async () => {
    await sql(
      `${clear} create role undo_owner; create role undo_reader; create database undone owner undo_owner`,
      'postgres',
    );
    await sql(`set role undo_owner; ${tables}`);
    await lab().fault('load', 20);
    expect(await pgaf('undo', '--list')).toMatchObject({
      exitCode: 4,
      stderr: expect.stringContaining('undo needs a backup'),
    });
    expect(await pgaf('backup')).toMatchObject({exitCode: 0});
  }, patience);
  afterAll(async () => {
    rmSync(home, {recursive: true});
    await lab().restore();
    await sql(clear, 'postgres');
  }, patience);

  async function copies(): Promise<string> {
    const list = ['docker', 'ps', '--all', '--quiet', '--filter', 'name=pgaf-undo'];
    return (await Promise.all(lab().nodes.map(({host}) => lab().exec(host, list)))).map(({stdout}) => stdout).join('');
  }

  /** The newest line of the list for the database. */
  async function newest() {
    const {stdout, stderr, exitCode} = await pgaf('undo', '--list', '--json', '--database', 'undone');
    expect(exitCode, stderr).toBe(0);
    expect(JSON.parse(stdout).doubt).toBe(null);
    return JSON.parse(stdout).losses[0];
  }

  return {
    home,
    start,
    pgaf,
    sql,
    newest,
    copies,
    checksum: (table: string) =>
      sql(`select count(*) || ' ' || md5(string_agg(t::text, '' order by t::text)) from ${table} t`),
    untilNoCopy: () => waitUntil('no copy is left', 120_000, async () => (await copies()) === ''),
    /** Expects these changes in the newest line, and undoes it. Returns what pgaf has printed. */
    async undo(changes: object[], ...options: string[]) {
      const loss = await newest();
      expect(loss.changes).toMatchObject(changes);
      const {exitCode, stderr} = await pgaf('undo', `${loss.id}`, '--yes', ...options);
      expect([exitCode, await copies()], stderr).toEqual([0, '']);
      return stderr;
    },
  };
}

export function filled(name: string, more = ''): string {
  return `create table ${name} (id serial primary key, note text, at timestamptz default clock_timestamp(), share float8 default random() ${more});
    insert into ${name} (note) select md5(n::text) || E'\\t\\\\.\\né' from generate_series(1, 1000) n;`;
}
