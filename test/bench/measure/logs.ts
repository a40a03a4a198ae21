import {EntryRing} from '../../../source/logs/buffer/entry-ring.ts';
import {LineDecoder} from '../../../source/logs/encoding/line-decoder.ts';
import {LogMerge} from '../../../source/logs/log-merge.ts';
import {EntryReader} from '../../../source/logs/parsing/entry-reader.ts';

/**
 * How many lines a second are read, merged and kept on one core: `node test/bench/measure/logs.ts`. Lines have 144 bytes and come from three hosts.
 */
const linesPerLog = 200_000;
const runs = 5;
const chunkBytes = 64 * 1024;
const startAt = Date.UTC(2026, 0, 15);

const formats: Readonly<Record<string, (time: string, pid: number) => string>> = {
  'PostgreSQL, %m [%p]': (time, pid) => `${time} UTC [${pid}] LOG:  `,
  'PostgreSQL, %t [%p]: [%l-1] user=%u,db=%d': (time, pid) =>
    `${time.slice(0, 19)} UTC [${pid}]: [7-1] user=app,db=orders LOG:  `,
  pg_autoctl: (time, pid) => `${time.slice(11, 19)} ${pid} INFO  `,
};

function logOf(heading: (time: string, pid: number) => string, host: number): Buffer {
  const lines = Array.from({length: linesPerLog}, (_, index) => {
    const time = new Date(startAt + index * 3 + host).toISOString().slice(0, 23).replace('T', ' ');
    return `${heading(time, 1000 + (index % 40))}duration: 12.345 ms  statement: select * from orders where id = 4711 and note = '`.padEnd(
      142,
      'x',
    );
  });
  return Buffer.from(`${lines.join("'\n")}'\n`);
}

function linesPerSecond(logs: readonly Buffer[]): number {
  const ring = new EntryRing(32 * 1024 * 1024);
  const merge = new LogMerge({patienceMs: 1000, disorderMs: 50}, (...merged) => ring.push(...merged));
  const now = () => startAt;
  const inputs = logs.map(bytes => {
    const source = merge.open();
    const reader = new EntryReader({now}, entry => merge.push(source, entry, 0));
    const decoder = new LineDecoder((lines, isPlain) => {
      for (const line of lines) reader.line(line, isPlain);
    });
    return {bytes, reader, decoder};
  });
  const before = process.cpuUsage();
  for (let from = 0; from < Math.max(...logs.map(({length}) => length)); from += chunkBytes) {
    for (const {bytes, decoder} of inputs) decoder.push(bytes.subarray(from, from + chunkBytes));
    merge.release(0);
  }
  for (const {reader} of inputs) reader.flush();
  merge.end();
  const {user, system} = process.cpuUsage(before);
  return ring.seen / ((user + system) / 1_000_000);
}

for (const [name, heading] of Object.entries(formats)) {
  const logs = [0, 1, 2].map(host => logOf(heading, host));
  const rates = Array.from({length: runs}, () => linesPerSecond(logs)).sort((a, b) => a - b);
  const median = Math.round((rates[runs >> 1] ?? 0) / 1000) * 1000;
  process.stdout.write(`${name}: ${median.toLocaleString('en')} lines a second\n`);
}
