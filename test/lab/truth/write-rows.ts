import {setTimeout as sleep} from 'node:timers/promises';
import type pg from 'pg';
import {type ApplicationNode, connectTo, nodesIn} from '../clients/application-client.ts';

// The process behind application.ts: write-rows.ts CONNECTION-STRING. For each acknowledged row it prints the time in ms since 1970. It runs
// until it is killed. Every node is tried all the time, so that no second is missed in which an application could have written.
const everyMs = 200;
/** A commit that takes longer is late. */
const deadlineMs = 1000;

await Promise.all(nodesIn(process.argv[2] ?? '').map(writeTo));

async function writeTo(node: ApplicationNode): Promise<never> {
  for (;;) {
    const client = await open(node);
    try {
      if (client !== undefined) await writeRows(node, client);
    } catch {
      // The connection is lost, or the node no longer accepts writes. A new connection shows which.
    }
    client?.end().catch(ignore);
    await sleep(everyMs);
  }
}

async function writeRows(node: ApplicationNode, client: pg.Client): Promise<never> {
  const ask = (sql: string) => answered(node, client.query(sql));
  const isOpen = "select 1 where not pg_is_in_recovery() and current_setting('transaction_read_only') = 'off'";
  while ((await ask(isOpen)).rowCount !== 1) await sleep(everyMs);
  await ask('create table if not exists truth_rows (id bigint generated always as identity, written_at timestamptz)');
  for (;;) {
    await ask('insert into truth_rows (written_at) values (now())');
    process.stdout.write(`${Date.now()}\n`);
    await sleep(everyMs);
  }
}

/**
 * Waits for a late answer as long as the server answers on other connections: then the commit waits for a standby. Rejects when the server
 * comes back after a silence: this connection is then lost.
 */
async function answered<Answer>(node: ApplicationNode, answer: Promise<Answer>): Promise<Answer> {
  const ended = answer.then(
    () => true,
    () => true,
  );
  let wasThere = true;
  for (;;) {
    if (await Promise.race([ended, sleep(deadlineMs, false)])) return answer;
    const isThere = await answers(node);
    if (isThere && !wasThere) throw new Error('the connection is lost');
    wasThere = isThere;
  }
}

async function answers(node: ApplicationNode): Promise<boolean> {
  const client = await open(node);
  try {
    return client !== undefined && (await client.query('select 1')).rowCount === 1;
  } catch {
    return false;
  } finally {
    client?.end().catch(ignore);
  }
}

async function open(node: ApplicationNode): Promise<pg.Client | undefined> {
  try {
    return await connectTo(node, {connectMs: deadlineMs, complain: ignore});
  } catch {
    return undefined;
  }
}

function ignore(): void {
  // Only rows count here. Explaining why a write fails is pgaf's job.
}
