import type {ContainerProgram} from '../model/machines/program.ts';

/** On a terminal, Ctrl-C ends the program with the exit status of an interrupt. */
export function interruptible(program: ContainerProgram): ContainerProgram {
  return async (process, place) => {
    if (process.terminal === undefined) return program(process, place);
    const interrupt = new AbortController();
    const onData = (chunk: Buffer) => {
      if (!chunk.includes(3)) return;
      process.stdout.write('^C\r\n');
      interrupt.abort();
    };
    process.stdin.on('data', onData);
    try {
      const status = await program({...process, signal: AbortSignal.any([process.signal, interrupt.signal])}, place);
      return interrupt.signal.aborted ? 130 : status;
    } finally {
      process.stdin.off('data', onData).pause();
    }
  };
}
