import {PassThrough} from 'node:stream';
import {setImmediate} from 'node:timers/promises';
import {containerProgram} from '../../../source/simulator/container-programs/container-program.ts';
import {runOnHost} from '../../../source/simulator/host-shell/host.ts';
import type {World} from '../../../source/simulator/model/world.ts';
import {until} from '../../ssh/until.ts';

/** A command line that runs on a simulated host. */
type RunningProgram = {
  ended: Promise<{stdout: string; stderr: string; status: number}>;
  /** Writes to the program's standard input; null closes it. */
  write(text: string | null): void;
  /** Both outputs so far. */
  output(): string;
  /** Waits until the output holds that text. */
  has(text: string): Promise<void>;
  /** Waits until the program has had time to start. */
  ready(): Promise<void>;
  /** Stops reading the program's output until `read` is called. */
  hold(): void;
  read(): void;
  /** Bytes that were written and not read. */
  waiting(): number;
  end(): void;
};

const running = new Set<RunningProgram>();

/** Ends what still runs; for afterEach. */
export async function endPrograms(): Promise<void> {
  for (const each of running) each.end();
  await Promise.all([...running].map(each => each.ended));
}

/** Runs a command line. */
export function program(world: World, host: string, line: string): RunningProgram {
  const stdin = new PassThrough();
  const stdout = new PassThrough();
  const stderr = new PassThrough();
  const end = new AbortController();
  let all = '';
  const texts = [stdout, stderr].map(stream => {
    let text = '';
    stream.on('data', chunk => {
      text += String(chunk);
      all += String(chunk);
    });
    return () => text;
  });
  const process = {argv: [], environment: {}, stdin, stdout, stderr, signal: end.signal};
  const status = runOnHost({world, host, programs: containerProgram}, line, process);
  const ended = status.then(async code => {
    stdout.end();
    stderr.end();
    await until(() => stdout.readableEnded && stderr.readableEnded);
    running.delete(started);
    return {stdout: texts[0]?.() ?? '', stderr: texts[1]?.() ?? '', status: code};
  });
  const started: RunningProgram = {
    ended,
    write: text => void (text === null ? stdin.end() : stdin.write(text)),
    output: () => all,
    has: text => until(() => all.includes(text)),
    async ready() {
      for (let round = 0; round < 20; round += 1) await setImmediate();
    },
    hold() {
      for (const stream of [stdout, stderr]) stream.pause();
    },
    read() {
      for (const stream of [stdout, stderr]) stream.resume();
    },
    waiting: () => stdout.readableLength + stdout.writableLength + stderr.readableLength + stderr.writableLength,
    end: () => end.abort(),
  };
  running.add(started);
  return started;
}
