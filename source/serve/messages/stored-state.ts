import {readFileSync} from 'node:fs';
import * as z from 'zod';
import {errorText, isMissing} from '../../cluster/problem.ts';
import {replaceFile} from '../../config/own-files.ts';
import {afterPause, emptyMemory, memorySchema} from './memory.ts';
import {outboxSchema} from './outbox.ts';

const stateSchema = z.object({
  memory: memorySchema,
  outbox: outboxSchema,
  /** The verdict that was last delivered to the `onChange` receiver. */
  lastChange: z.string().optional(),
});

const fileSchema = stateSchema.extend({
  format: z.literal(1),
  /** When the file was written, by the steady clock and by the clock of the machine. */
  savedAt: z.object({steady: z.number(), machine: z.number()}),
});

export type MessageState = z.infer<typeof stateSchema>;

/** `now` is the machine's clock. `elapsed` is monotonic: it never jumps, but its starting point is arbitrary. */
export type MessageClocks = {now(): number; elapsed(): number};

type StateFile = {
  /** The state from before the restart. */
  initial: MessageState;
  /** A clock that never jumps, and that continues after a restart. */
  steady(): number;
  /** Writes the state if it differs from the file. */
  save(state: MessageState): void;
};

/** Keeps the state of the messages of one cluster. If the file cannot be written, the messages continue from memory. */
export function openStateFile(file: string, {now, elapsed}: MessageClocks, log: (line: string) => void): StateFile {
  const stored = readState(file, log);
  const start = stored === undefined ? now() : stored.savedAt.steady + Math.max(0, now() - stored.savedAt.machine);
  const offset = start - elapsed();
  const steady = () => Math.round(offset + elapsed());
  let saved: string | undefined;
  let failed = false;
  /** The difference between the machine's clock and the steady clock, as last saved in the file. */
  let savedSkew = 0;
  return {
    initial: {
      memory: afterPause(stored?.memory ?? emptyMemory),
      outbox: stored?.outbox ?? [],
      lastChange: stored?.lastChange,
    },
    steady,
    save(state) {
      const [text, savedAt] = [JSON.stringify(state), {steady: steady(), machine: now()}];
      const skew = savedAt.machine - savedAt.steady;
      if (text === saved && Math.abs(skew - savedSkew) < 5000) return;
      const why = replaceFile(file, `${JSON.stringify({format: 1, savedAt, ...state})}\n`);
      if (why === undefined) [saved, savedSkew] = [text, skew];
      if (why !== undefined && !failed)
        log(`${file} cannot be written, so a restart may repeat or lose a message: ${why}`);
      failed = why !== undefined;
    },
  };
}

function readState(file: string, log: (line: string) => void): z.infer<typeof fileSchema> | undefined {
  try {
    return fileSchema.parse(JSON.parse(readFileSync(file, 'utf8')));
  } catch (error) {
    const why = error instanceof z.ZodError || error instanceof SyntaxError ? 'it is damaged' : errorText(error);
    if (!isMissing(error)) log(`${file} cannot be read, so a message may be repeated: ${why}`);
    return undefined;
  }
}
