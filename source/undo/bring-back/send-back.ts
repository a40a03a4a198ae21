import {pipeline} from 'node:stream/promises';
import type {NodePlace} from '../../backup/node-session.ts';
import {readLines} from '../../backup/program.ts';
import {bad, good, type Outcome, type Problem} from '../../outcome/outcome.ts';
import type {Present} from '../copy/look.ts';
import {ask, inDatabase, startProgram, type UndoWork} from '../undo-work.ts';
import type {StartCommand} from './primary-step.ts';
import type {ReturnPlan} from './return-plan.ts';
import {type Part, partsForPrimary, statementsForCopy} from './statements.ts';

/** For each table that got its missing rows, by OID: how many were missing, and how many of them fit. */
export type Inserted = ReadonlyMap<number, {inserted: number; missing: number}>;

/**
 * Streams the tables from the copy into one transaction on the primary. pgaf sends its `commit` only after psql has confirmed all the rest. So an
 * interruption, a lost connection or an error leaves nothing behind.
 */
export async function sendBack(
  work: UndoWork,
  copy: NodePlace,
  start: StartCommand,
  {database, plan, present}: {database: string; plan: ReturnPlan; present: Present},
): Promise<Outcome<Inserted>> {
  const prepared = await ask(copy, database, statementsForCopy(plan, present), work.signal);
  const started = prepared.ok ? await start(work.collector.host) : prepared;
  if (!started.ok) return unchanged(started.problem);
  const psql = started.value;
  const inserted = new Map<number, {inserted: number; missing: number}>();
  const ready = Promise.withResolvers<'ready'>();
  const ended = readLines(psql, line => {
    const [, oid, rows, missing] = /^rows (\d+) (\d+) (\d+)$/.exec(line) ?? [];
    if (oid !== undefined) inserted.set(Number(oid), {inserted: Number(rows), missing: Number(missing)});
    if (line === readyWord) ready.resolve('ready');
  });
  const over = new AbortController();
  void ended.then(() => over.abort());
  const reading = {...work, signal: AbortSignal.any([work.signal, over.signal])};
  const failures: Problem[] = [];
  const parts = [...partsForPrimary(plan, present), {text: `\\echo ${readyWord}\n`}];
  // If psql has ended, its own status says why.
  await pipeline(bytesOf(parts, reading, copy, database, failures), psql.stdin, {end: false}).catch(() => undefined);
  const [failure] = over.signal.aborted ? [] : failures;
  if (failure !== undefined) {
    psql.close();
    return unchanged(failure);
  }
  work.note('waiting for the primary to store the rows, and to build the indexes');
  const state = await Promise.race([ready.promise, ended]);
  if (state !== 'ready')
    return unchanged(state.ok ? {kind: 'command-failed', message: 'psql has ended early'} : state.problem);
  psql.stdin.end('commit;\n');
  const committed = await ended;
  if (committed.ok) return good(inserted);
  return bad(
    committed.problem.kind,
    `pgaf does not know whether the commit went through: ${committed.problem.message}`,
    {
      remedy: 'look with `pgaf psql`: either all has come back, or nothing',
    },
  );
}

const readyWord = 'pgaf_ready';

function unchanged(problem: Problem): {ok: false; problem: Problem} {
  return {ok: false, problem: {...problem, message: `${problem.message}; nothing was changed`}};
}

async function* bytesOf(
  parts: readonly Part[],
  {signal, transferred}: UndoWork,
  copy: NodePlace,
  database: string,
  failures: Problem[],
): AsyncGenerator<string | Buffer> {
  let bytes = 0;
  for (const part of parts) {
    if ('text' in part) {
      yield part.text;
      continue;
    }
    const program = await startProgram(copy, inDatabase(database, part.argv), signal);
    if (!program.ok) return void failures.push(program.problem);
    program.value.stdin.end();
    for await (const chunk of program.value.stdout) {
      bytes += chunk.length;
      transferred({what: 'sent to the primary', bytes, totalBytes: undefined});
      yield chunk;
    }
    const ended = await program.value.ended;
    if (!ended.ok) return void failures.push(ended.problem);
  }
}
