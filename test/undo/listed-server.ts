import {execFile} from 'node:child_process';
import {dirname, join} from 'node:path';
import {promisify} from 'node:util';
import {lossCells} from '../../source/undo/loss.ts';
import {startPrimary} from '../connect/postgres-pair.ts';
import {pathWithoutNice} from '../without-nice.ts';
import {backUp, type ListOptions} from './read-list.ts';

/** A real PostgreSQL on this machine, with a backup after `before`. `list` runs the script of an undo on its WAL. */
export async function listedServer(programs: string, before: string) {
  const {primary, close} = await startPrimary(programs, {user: 'admin', password: 'secret', database: 'shop'});
  const client = await primary.client();
  const value = async (query: string) => Object.values((await client.query(query)).rows[0])[0];
  const data = String(await value('show data_directory'));
  const folder = dirname(data);
  const owner = process.getuid?.() === 0 ? {uid: 65_534, gid: 65_534} : {};
  const login = {PGHOST: folder, PGPORT: `${primary.port}`, PGUSER: 'admin', PGDATABASE: 'shop', PGDATA: data};
  const env = {...login, PATH: pathWithoutNice(folder, programs)};
  const run = async ([program = '', ...words]: readonly string[], input = '') => {
    const running = promisify(execFile)(program, words, {...owner, env, cwd: folder, maxBuffer: 2 ** 28});
    running.child.stdin?.end(input);
    return (await running).stdout;
  };
  const psql = (statements: string) => run(['psql', '-XAtq', '-v', 'ON_ERROR_STOP=1'], statements);
  await psql(`alter system set wal_keep_size = '1GB'; select pg_reload_conf(); ${before}`);
  const readList = await backUp(join(folder, 'backup'), run);

  /** Runs statements, and lists the losses among them, the oldest first. With `pauseMs`, each commit seems to come that long after the last. */
  async function list(statements: string, {pauseMs, ...options}: ListOptions & {pauseMs?: number} = {}) {
    await psql(statements);
    const {listed, lines, unread} = await readList({
      ...options,
      timeOf: pauseMs === undefined ? undefined : index => index * pauseMs,
    });
    const losses = listed.losses.toReversed();
    return {shown: losses.map(loss => Object.values(lossCells(loss)).filter(Boolean).join(' ')), losses, lines, unread};
  }
  return {list, psql, close: () => client.end().finally(close)};
}
