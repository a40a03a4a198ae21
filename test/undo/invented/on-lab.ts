import {readFileSync} from 'node:fs';
import {expect} from 'vitest';
import {connectTo} from '../../lab/clients/application-client.ts';
import {primaryOf} from '../../lab/clients/witness.ts';
import type {Lab} from '../../lab/lab.ts';
import type {undoStory} from '../undo-story.ts';
import type {AccidentContext} from './play.ts';

/** The primary of a lab, with `pgaf undo` as its user types it. */
export async function labStage(
  lab: Lab,
  {pgaf, sql}: ReturnType<typeof undoStory>,
): Promise<AccidentContext & {clear(): Promise<unknown>}> {
  const {host, container, port} = await primaryOf(lab);
  const address = lab.hosts().find(({name}) => name === host)?.address ?? '';
  const clear = () =>
    sql(
      'drop database if exists live with (force); drop database if exists oracle with (force); drop role if exists reader',
      'postgres',
    );
  async function editAccess(command: string): Promise<void> {
    await lab.dockerExec(host, container, ['sh', '-c', 'sed -i "$0" "$PGDATA/pg_hba.conf"', command]);
    await sql('select pg_reload_conf()', 'postgres');
  }
  await editAccess(`1i host live,oracle ${lab.application.user} all md5`);
  return {
    clear: () => clear().then(() => editAccess('/ live,oracle /d')),
    client: database =>
      connectTo({...lab.application, host: address, port, database}, {connectMs: 60_000, complain: () => undefined}),
    run: async (database, argv) => (await lab.dockerExec(host, container, [...argv, database])).stdout,
    async prepare(schema) {
      await clear();
      await sql('create role reader; create database live', 'postgres');
      await sql(schema, 'live');
      await sql('create database oracle template live', 'postgres');
    },
    commit: statements => sql(statements, 'live'),
    async undo([id]) {
      const {exitCode, stderr} = await pgaf('undo', `${id}`, '--yes');
      expect(stderr).toMatch(exitCode === 0 ? /finds no difference/ : /not everything is back|may not be everything/);
      const file = /read (\S+\.sql)/.exec(stderr)?.[1];
      const comments = file === undefined ? [] : (readFileSync(file, 'utf8').match(/^-- .*/gm) ?? []);
      const leftovers = comments.slice(1).filter(line => !/^-- [\d,]+ rows? of /.test(line));
      return {isComplete: exitCode === 0, isReordered: stderr.includes('in another order'), leftovers, told: stderr};
    },
  };
}
