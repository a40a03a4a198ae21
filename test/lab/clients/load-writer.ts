import {renameSync, writeFileSync} from 'node:fs';
import {setTimeout as sleep} from 'node:timers/promises';
import type pg from 'pg';
import {waitUntil} from '../wait.ts';
import {connectTo, nodesIn} from './application-client.ts';

// The process behind `fault load`: load-writer.ts PROGRESS-FILE TPS CONNECTION-STRING. It runs until it is killed.
const [progressFile = '', rate = '1', connectionString = ''] = process.argv.slice(2);
const nodes = nodesIn(connectionString);
const perSecond = Number(rate);
// A commit that waits for a standby takes a few milliseconds, so one connection manages a hundred per second.
const writers = Math.max(1, Math.min(16, Math.ceil(perSecond / 100)));

const first = Date.now() * 1000;
let number = first;
/** Rows that were sent but never acknowledged. They may or may not exist. */
const doubtful: number[] = [];
let acknowledged = 0;
let highest = 0;
let at = Date.now();
let problem: string | null = null;

setInterval(keepProgress, 200);
await prepareTable();
await Promise.all(Array.from({length: writers}, () => write(perSecond / writers)));

async function prepareTable(): Promise<void> {
  const statement =
    'create table if not exists lab_load (id bigint primary key, written_at timestamptz not null default now())';
  await waitUntil('the table is there', Number.POSITIVE_INFINITY, async () => {
    const client = await writableNode();
    try {
      await client.query(statement);
      return true;
    } catch (error) {
      problem = String(error);
      return false;
    } finally {
      abandon(client);
    }
  });
}

async function write(ownRate: number): Promise<never> {
  for (;;) {
    const client = await writableNode();
    let asked: number | undefined;
    try {
      let next = performance.now();
      for (;;) {
        number += 1;
        const id = number;
        asked = id;
        await client.query('insert into lab_load (id) values ($1)', [id]);
        asked = undefined;
        acknowledged += 1;
        highest = Math.max(highest, id);
        at = Date.now();
        problem = null;
        next = Math.max(next + 1000 / ownRate, performance.now() - 1000);
        // This sleep only keeps the requested rate; it does not wait for an event.
        if (next > performance.now()) await sleep(next - performance.now());
      }
    } catch (error) {
      problem = String(error);
      if (asked !== undefined) doubtful.push(asked);
      abandon(client);
    }
  }
}

function writableNode(): Promise<pg.Client> {
  return waitUntil('a node takes writes', Number.POSITIVE_INFINITY, async () => {
    for (const node of nodes) {
      try {
        const client = await connectTo(node, {connectMs: 2000, queryMs: 10_000, complain});
        if (await takesWrites(client)) return client;
      } catch (error) {
        problem = String(error);
      }
    }
    return undefined;
  });
}

async function takesWrites(client: pg.Client): Promise<boolean> {
  try {
    const {rows} = await client.query(
      "select 1 where not pg_is_in_recovery() and current_setting('transaction_read_only') = 'off'",
    );
    if (rows.length === 1) return true;
  } catch (error) {
    problem = String(error);
  }
  abandon(client);
  return false;
}

function complain(error: unknown): void {
  problem ??= String(error);
}

// A connection that failed once may fail again while it is closed; what matters is why it failed first.
function abandon(client: pg.Client): void {
  client.end().catch(complain);
}

function keepProgress(): void {
  writeFileSync(`${progressFile}.new`, JSON.stringify({first, acknowledged, highest, doubtful, at, error: problem}));
  renameSync(`${progressFile}.new`, progressFile);
}
