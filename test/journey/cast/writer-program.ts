import {spawn} from 'node:child_process';
import {randomUUID} from 'node:crypto';
import {once} from 'node:events';
import {createInterface} from 'node:readline';
import {setTimeout as sleep} from 'node:timers/promises';
import pg from 'pg';

// A writer of the application, on the laptop: `writer-program.ts node|psql URL`. It prints each acknowledged row, and ends with its standard input.

const [driver, url = ''] = process.argv.slice(2);
const insert = (
  id: string,
) => `with saved as (insert into orders (id) values ('${id}') on conflict (id) do update set id = excluded.id)
  select host(inet_server_addr()) || ' ' || left(pg_walfile_name(pg_current_wal_lsn()), 8) as server`;

/** node-postgres, with the timeout and the retries of docs/application.md. Any other error ends the program. */
async function writeWithRetries(): Promise<void> {
  const pool = new pg.Pool({connectionString: url, connectionTimeoutMillis: 3000}).on('error', () => undefined);
  for (let id = randomUUID(); ;) {
    const sentAt = Date.now();
    try {
      const {rows} = await pool.query(insert(id));
      console.log(id, sentAt, Date.now(), rows[0].server);
      id = randomUUID();
      await sleep(100);
    } catch (error) {
      if (error instanceof pg.DatabaseError && !/^(08|57P|25006)/.test(error.code ?? '')) throw error;
      await sleep(1000);
    }
  }
}

/** libpq, on one connection until that fails. It never repeats a row. */
async function writeWithPsql(): Promise<void> {
  const psql = spawn('psql', ['-XqAt', '-v', 'ON_ERROR_STOP=1', url], {stdio: ['pipe', 'pipe', 'ignore']});
  const [closed, stop] = [once(psql, 'close'), () => psql.kill()];
  process.once('exit', stop);
  psql.stdin.on('error', () => undefined);
  const send = () => {
    const id = randomUUID();
    // psql reaches the \echo only after the commit is acknowledged.
    psql.stdin.write(`${insert(id)} \\gset\n\\echo :server\n`);
    return [id, Date.now()];
  };
  let sent = send();
  for await (const server of createInterface(psql.stdout)) {
    console.log(...sent, Date.now(), server);
    await sleep(250);
    sent = send();
  }
  await closed;
  process.off('exit', stop);
}

process.stdin.on('end', () => process.exit()).resume();
if (driver === 'node') await writeWithRetries();
for (; ; await sleep(1000)) await writeWithPsql();
