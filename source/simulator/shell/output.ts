import {PassThrough, Writable} from 'node:stream';
import {text as readText} from 'node:stream/consumers';
import type {ContainerProgram, ProgramContainer, SimulatedProcess} from '../model/machines/program.ts';

/** The print functions of a program. On a terminal, they add a carriage return to every line feed, as the terminal driver does. */
export type ProgramOutput = {out(text: string): Promise<void>; error(text: string): Promise<void>};

/** Returns the print functions of a program. They wait while the reader is not ready for more data. */
export function outputOf(process: SimulatedProcess): ProgramOutput {
  const translate = process.terminal === undefined ? (text: string) => text : withCarriageReturns;
  return {
    out: text => write(process.stdout, translate(text), process.signal),
    error: text => write(process.stderr, translate(text), process.signal),
  };
}

/** Builds a simulated program that only prints a text. */
export function print(text: (process: SimulatedProcess, place: ProgramContainer) => string): ContainerProgram {
  return async (process, place) => {
    await outputOf(process).out(text(process, place));
    return 0;
  };
}

/** Converts line feeds into CR LF for a terminal. */
function withCarriageReturns(text: string): string {
  return text.replaceAll(/\r?\n/g, '\r\n');
}

/** Runs a program, and returns what it has printed on its standard output. */
export async function capturedOutput(
  process: SimulatedProcess,
  run: (process: SimulatedProcess) => Promise<number>,
): Promise<string> {
  const stdout = new PassThrough();
  const [printed] = await Promise.all([readText(stdout), run({...process, stdout}).finally(() => stdout.end())]);
  return printed;
}

/** A stream that discards its data, like /dev/null. */
export function nowhere(): Writable {
  return new Writable({write: (_chunk, _encoding, done) => done()});
}

async function write(stream: Writable, text: string, signal: AbortSignal): Promise<void> {
  if (text === '' || !stream.writable || signal.aborted || stream.write(text)) return;
  const {promise, resolve} = Promise.withResolvers<void>();
  const done = () => resolve();
  stream.once('drain', done);
  stream.once('close', done);
  signal.addEventListener('abort', done, {once: true});
  await promise;
  stream.off('drain', done);
  stream.off('close', done);
  signal.removeEventListener('abort', done);
}
