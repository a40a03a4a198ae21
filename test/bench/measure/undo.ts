import {mkdtempSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {ended, spawnPgaf} from '../../commands/run-pgaf.ts';
import {primaryOf} from '../../lab/clients/witness.ts';
import type {Lab} from '../../lab/lab.ts';
import {waitUntil} from '../../lab/wait.ts';
import {openConsole} from '../../robot/driver/console-program.ts';
import {confirm} from '../../robot/driver/open-demo.ts';
import type {Measure} from '../report.ts';
import {median} from '../statistics.ts';

const patience = 900_000;

async function timed(work: () => Promise<unknown>): Promise<number> {
  const began = performance.now();
  await work();
  return performance.now() - began;
}

/** Drops one of ten tables of a database of 1 GB, and brings it back with the keys of the console. Then lists 1 GB of WAL. */
export async function measureUndo(lab: Lab): Promise<Measure[]> {
  const home = mkdtempSync(join(tmpdir(), 'pgaf-bench-'));
  const {host, container} = await primaryOf(lab);
  async function inNode(...argv: string[]): Promise<string> {
    const {exitCode, stdout, stderr} = await lab.dockerExec(host, container, argv, {timeout: patience});
    if (exitCode !== 0) throw new Error(stderr);
    return stdout.trim();
  }
  const sql = (statements: string) => inNode('psql', '-XAtq', '-d', 'postgres', '-c', statements);
  /** Runs pgaf, and returns its highest resident memory in MB. */
  async function pgaf(...argv: string[]): Promise<number> {
    const program = spawnPgaf(home, '--config', lab.configFile, ...argv);
    let megabytes = 0;
    const look = setInterval(() => {
      const kilobytes = /VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${program.pid}/status`, 'utf8'))?.[1];
      megabytes = Math.max(megabytes, Number(kilobytes ?? 0) / 1024);
    }, 200);
    program.once('exit', () => clearInterval(look));
    const {exitCode, stderr} = await ended(program);
    // Beside a writer of the same rows, undo finds no difference and still has a doubt.
    if (exitCode !== 0 && !stderr.includes('this may not be everything')) throw new Error(stderr);
    return megabytes;
  }
  const fill = (name: string) =>
    sql(
      `create table ${name} (id int primary key, note text); insert into ${name} select n, repeat(md5(n::text), 6) from generate_series(1, 440000) n`,
    );
  /** Leaves nothing for autovacuum, which would write WAL during a measurement. Returns the end of the WAL, once the standbys have replayed it. */
  async function settle(): Promise<string> {
    await sql('vacuum');
    const end = await sql('checkpoint; select pg_current_wal_flush_lsn()');
    const lagging = `select count(*) from pg_stat_replication where replay_lsn < '${end}'`;
    await waitUntil('the standbys have replayed the WAL', patience, async () => (await sql(lagging)) === '0');
    return end;
  }
  /** Changes 200,000 rows back while a writer updates them. Returns its longest statement in milliseconds; an error ends the measurement. */
  async function writerDuringUndo(): Promise<number> {
    await sql('alter table sold_2 add seen int; create table waits (ms float8)');
    await sql("update sold_2 set note = 'oops' where id <= 200000");
    const writing = sql(`do $$ declare began timestamptz; longest interval = '0'; begin
      while not exists (select from waits) loop
        began = clock_timestamp();
        update sold_2 set seen = 1 where id = (select (random() * 200000)::int);
        commit;
        longest = greatest(longest, clock_timestamp() - began);
        perform pg_sleep(0.02);
      end loop;
      update waits set ms = 1000 * extract(epoch from longest); end $$`);
    const {stdout} = await ended(spawnPgaf(home, '--config', lab.configFile, 'undo', '--list', '--json'));
    const losses: {id: number; changes: {rows: number}[]}[] = JSON.parse(stdout).losses;
    const id = losses.find(({changes}) => changes[0]?.rows === 200_000)?.id;
    const stop = () => sql('insert into waits default values');
    await Promise.all([
      writing,
      pgaf('undo', `${id}`, '--yes').then(stop, error => stop().then(() => Promise.reject(error))),
    ]);
    return Number(await sql('select ms from waits'));
  }
  try {
    for (let table = 0; table < 10; table++) await fill(`sold_${table}`);
    const size = await sql("select pg_size_pretty(pg_database_size('postgres'))");
    // Otherwise the backup begins at an old checkpoint, and has the WAL of all tables in it too.
    await settle();
    await lab.fault('load', 20);
    await pgaf('backup');
    const start = await sql('select pg_current_wal_lsn()');
    await sql('drop table sold_0');
    const robot = openConsole({configuration: lab.configFile, home, columns: 80, rows: 24});
    await robot.waitFor(/can write/, patience);
    const parts: string[] = [];
    async function part(name: string, press: () => unknown, awaited: RegExp): Promise<void> {
      const took = await timed(async () => {
        await press();
        await robot.waitFor(awaited, patience);
      });
      parts.push(`${name} ${Math.round(took / 1000)} s`);
    }
    const word = () => /Type (\S+) and press enter/.exec(robot.screen())?.[1] ?? '';
    const back = await timed(async () => {
      await part('list', () => robot.press('U'), /DROP +sold_0/);
      await part('copy', () => robot.press('enter'), /sold_0 +440,000/);
      await part('checks', () => robot.press('U'), /creates table sold_0[\s\S]*and press enter/);
      await part('return', () => confirm(robot, word()), /440,000 rows are back in sold_0/);
    });
    await robot.close();
    const longestWait = await writerDuringUndo();
    const littleMemory = await pgaf('undo', '--list');
    const written = async () => Number(await sql(`select pg_current_wal_lsn() - '${start}'`));
    await sql('delete from sold_1');
    let end = await settle();
    for (let table = 10; (await written()) < 2 ** 30; table++) {
      await fill(`sold_${table}`);
      end = await settle();
    }
    const dump = `pg_waldump --path "$PGDATA/pg_wal" --start ${start} --end ${end} >/dev/null`;
    const [dumps, lists, memories]: [number[], number[], number[]] = [[], [], []];
    for (let round = 0; round < 3; round++) {
      dumps.push(await timed(() => inNode('sh', '-c', dump)));
      lists.push(await timed(async () => memories.push(await pgaf('undo', '--list'))));
    }
    const [alone, listed, memory] = [median(dumps), median(lists), Math.max(...memories)];
    return [
      {
        what: 'undo: from the key to the table',
        unit: 'ms',
        budget: 120_000,
        console: back,
        note: `a database of ${size}: ${parts.join(', ')}`,
      },
      {
        what: 'undo: longest wait of a writer',
        unit: 'ms',
        budget: 2000,
        console: longestWait,
        note: '200,000 rows go back',
      },
      {
        what: 'undo: the list for 1 GB of WAL',
        unit: 'ms',
        budget: 2 * alone,
        console: listed,
        watch: alone,
        note: `beside pg_waldump; ${Math.round((await written()) / 2 ** 20)} MB; median of 3`,
      },
      {
        what: 'undo: memory for that list',
        unit: 'MB',
        budget: 1.1 * littleMemory,
        console: memory,
        note: 'budget: that for 0.1 GB and a tenth',
      },
    ];
  } finally {
    await lab.fault('load', 0);
    rmSync(home, {recursive: true});
  }
}
