import type {CountersReading} from '../../cluster/load/load-readings.ts';
import {countedMark, countersStatement} from '../../postgres/load/counters-query.ts';
import type {ProgramContainer, SimulatedProcess} from '../model/machines/program.ts';
import {countersOf} from '../model/postgres/statements.ts';
import {inputLines} from '../shell/input.ts';
import {outputOf} from '../shell/output.ts';

/** Simulates the script that reads the counters: each question is a line with a database, and a line with a statement. */
export async function answerCounters(
  process: SimulatedProcess,
  {world, host, container}: ProgramContainer,
): Promise<number> {
  const output = outputOf(process);
  for await (const line of inputLines(process)) {
    if (!line.startsWith('select ')) continue;
    const found = world.postgres(host, container);
    const counters = found.ok && !found.value.hangs ? countersOf(found.value) : undefined;
    const rows =
      counters === undefined ? [] : line.trim() === countersStatement ? counterRows(counters) : textRows(counters);
    await output.out(
      `${rows.map(row => `${JSON.stringify(row)}\n`).join('')}${countedMark} ${counters?.cores ?? ''}\n`,
    );
  }
  return 0;
}

function counterRows({time, server, statements = new Map(), reloadedAt}: CountersReading): readonly unknown[] {
  const work = [{ms: server.activeMs, transactions: server.transactions}];
  return [
    {databases: ['postgres'], work, time, reloaded: reloadedAt, clients: [{role: 'shop', application: 'orders-api'}]},
    ...[...statements].map(([id, each]) => [
      id,
      each.role,
      each.database,
      false,
      each.calls,
      each.milliseconds,
      each.blocks,
      each.walBytes,
    ]),
  ];
}

function textRows({texts}: CountersReading): readonly unknown[] {
  return [...texts].map(([id, text]) => [id, Buffer.from(text).toString('base64')]);
}
