import {rename, rm} from 'node:fs/promises';
import {newMark} from '../exec/in-database.ts';
import type {ContainerProcess} from '../exec/program.ts';
import type {Outcome} from '../outcome/outcome.ts';
import {type WrittenFile, writeStream} from './write-stream.ts';

/** Stores what a program prints. The file gets its name only if the program has succeeded. */
export async function saveOutput(
  program: Omit<ContainerProcess, 'stdin'>,
  file: string,
): Promise<Outcome<WrittenFile>> {
  const partial = `${file}.${newMark()}.partial`;
  try {
    const written = await writeStream(program.stdout, partial);
    const ended = written.ok ? await program.ended : written;
    if (ended.ok) await rename(partial, file);
    return ended.ok ? written : ended;
  } finally {
    program.close();
    await rm(partial, {force: true});
  }
}
