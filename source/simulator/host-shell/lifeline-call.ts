import {PassThrough, Readable} from 'node:stream';
import {type LifelineInput, withLifeline, withSession} from '../../ssh/channels/lifeline.ts';
import type {SimulatedProcess} from '../model/machines/program.ts';

/** A command that the console wrapped so that it ends with its SSH session. With the input kind `session`, it handles its own input. */
type LifelineCall = {argv: readonly string[]; input: LifelineInput | {kind: 'session'}};

/** Recognizes a command that the console has wrapped with `withLifeline` or `withSession`, by comparing the wrapper script. */
export function lifelineCall(argv: readonly string[]): LifelineCall | undefined {
  const [, option, script = '', , ...wrapped] = argv;
  if (option !== '-c' || wrapped.length === 0) return undefined;
  const inSession = wrapped.slice(1);
  const isSession = [true, false].some(terminal => {
    const sample = withSession(inSession, terminal, ['true']);
    return sample.ok && sample.value[2] === script;
  });
  if (isSession) return {argv: inSession, input: {kind: 'session'}};
  const count = /head -c (\d+)/.exec(script)?.[1];
  const inputs: LifelineInput[] = [
    {kind: 'nothing'},
    {kind: 'nothing', inBulk: true},
    {kind: 'stream'},
    ...(count === undefined ? [] : [{kind: 'bytes', count: Number(count)} as const]),
  ];
  const input = inputs.find(each => withLifeline(wrapped, each)[2] === script);
  return input === undefined ? undefined : {argv: wrapped, input};
}

/** How long a command that reads a stream may continue after the stream has ended. */
const graceMs = 5000;

/** Runs a wrapped command as the real script would: when the session's input ends, the command is ended, at once or after a grace period. */
export async function withinLifeline(
  process: SimulatedProcess,
  input: LifelineCall['input'],
  run: (process: SimulatedProcess) => Promise<number>,
): Promise<number> {
  if (input.kind === 'session') return run(process);
  const ended = new AbortController();
  let grace: NodeJS.Timeout | undefined;
  const onEnd = () => {
    if (input.kind === 'stream') grace ??= setTimeout(() => ended.abort(), graceMs);
    else ended.abort();
  };
  process.stdin.once('end', onEnd);
  process.stdin.once('close', onEnd);
  try {
    const signal = AbortSignal.any([process.signal, ended.signal]);
    const status = await run({...process, stdin: inputOf(process.stdin, input), signal});
    return ended.signal.aborted ? 143 : status;
  } finally {
    clearTimeout(grace);
    process.stdin.off('end', onEnd);
    process.stdin.off('close', onEnd);
  }
}

function inputOf(stdin: Readable, input: LifelineInput): Readable {
  switch (input.kind) {
    case 'nothing':
      // Consume standard input, so that its end is noticed.
      stdin.resume();
      return Readable.from([]);
    case 'stream': {
      const stream = new PassThrough();
      stdin.pipe(stream);
      return stream;
    }
    case 'bytes':
      return firstBytes(stdin, input.count);
  }
}

/** Passes on the first bytes of a stream, as `head -c` does. The rest is read and discarded. */
function firstBytes(stdin: Readable, count: number): Readable {
  const head = new PassThrough();
  let left = count;
  if (left === 0) head.end();
  stdin.on('data', (chunk: Buffer) => {
    if (left <= 0) return;
    const part = chunk.subarray(0, left);
    left -= part.length;
    head.write(part);
    if (left === 0) head.end();
  });
  return head;
}
