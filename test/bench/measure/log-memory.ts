import {spawn} from 'node:child_process';
import {writeSync} from 'node:fs';
import {PassThrough} from 'node:stream';
import {setTimeout as delay} from 'node:timers/promises';
import {fileURLToPath} from 'node:url';
import {feedLogs} from '../../../source/console/log/log-feed.ts';
import {LogPane} from '../../../source/console/log/log-pane.ts';
import {bad, good} from '../../../source/outcome/outcome.ts';
import type {HostConnection} from '../../../source/ssh/host-connection.ts';

/**
 * Memory of the log screen while a container writes 50,000 lines a second: `node test/bench/measure/log-memory.ts [LINES]`. Needs no cluster: another
 * process of this file writes what `docker logs` would. No screen is drawn, and nothing comes through SSH.
 */
const perSecond = 50_000;
const [, , first = '10000000', role] = process.argv;
const lines = Number(first);

if (role === 'write') writeLines();
else await measure();

async function measure(): Promise<void> {
  const names = {node: 'pg_node1', host: 'vm1', container: 'pg_node1', sources: ['pg_autoctl', 'PostgreSQL', 'Docker']};
  const pane = new LogPane({...names, showsNames: false}, () => undefined);
  const container = {host: writingHost(), docker: ['docker'], container: 'pg_node1', offsetMs: 0};
  const feed = feedLogs([container], pane, {now: Date.now, random: Math.random});
  for (let next = lines / 10; next <= lines;) {
    await delay(30);
    // Drawing reads the visible lines back from their block.
    pane.window(50);
    const {seen, dropped} = pane.state();
    if (seen < next) continue;
    const {rss, heapTotal} = process.memoryUsage();
    const megabytes = (bytes: number) => `${Math.round(bytes / 1e6)} MB`;
    process.stdout.write(
      `${seen} lines, ${dropped} dropped: ${megabytes(rss)} resident, ${megabytes(heapTotal)} of it heap\n`,
    );
    next += lines / 10;
  }
  feed.close();
}

/** A host on which `docker logs` writes, and every other program is silent. */
function writingHost(): HostConnection {
  const refused = () => Promise.resolve(bad('not-connected', 'nothing is connected in this measurement'));
  return {
    ...{name: 'vm1', link: () => undefined, subscribe: () => () => undefined, retryNow: () => undefined},
    ...{run: refused, session: refused, forward: refused, close: () => Promise.resolve()},
    stream(argv) {
      const silent = {stdout: new PassThrough(), stderr: new PassThrough()};
      const program = [fileURLToPath(import.meta.url), String(lines), 'write'];
      const child = argv.includes('logs')
        ? spawn(process.execPath, program, {stdio: ['ignore', 'pipe', 'inherit']})
        : undefined;
      return Promise.resolve(
        good({
          ...{stdout: child?.stdout ?? silent.stdout, stderr: silent.stderr, write: () => undefined},
          ...{ended: new Promise<never>(() => undefined), close: () => void child?.kill()},
        }),
      );
    },
  };
}

function writeLines(): void {
  const startedAt = Date.now();
  const clock = new Int32Array(new SharedArrayBuffer(4));
  const text = 'duration: 12.345 ms  statement: select * from orders where id = 4711 and note = '.padEnd(110, 'x');
  for (let line = 0; line < lines; line += 500) {
    const time = new Date(startedAt + (line * 1000) / perSecond).toISOString().replace('Z', '');
    const part = Array.from(
      {length: 500},
      (_, index) => `${time}${String(index).padStart(6, '0')}Z line ${String(line + index).padStart(9, '0')} ${text}\n`,
    );
    write(Buffer.from(part.join('')));
    const early = startedAt + (line * 1000) / perSecond - Date.now();
    if (early > 0) Atomics.wait(clock, 0, 0, early);
  }
  // The reading process ends this one.
  Atomics.wait(clock, 0, 0);
}

/** The reader may be slower. */
function write(bytes: Buffer): void {
  const clock = new Int32Array(new SharedArrayBuffer(4));
  for (let done = 0; done < bytes.length;) {
    try {
      done += writeSync(1, bytes, done);
    } catch (error) {
      if (!(error instanceof Error) || !('code' in error) || error.code !== 'EAGAIN') throw error;
      Atomics.wait(clock, 0, 0, 2);
    }
  }
}
