import {readFile} from 'node:fs/promises';
import {join} from 'node:path';
import {z} from 'zod';

/** The file in a backup's folder with the result of its last trial. It is a separate file, because `backup.json` never changes. */
export const trialFile = 'trial.json';

const schema = z.discriminatedUnion('result', [
  z.object({
    result: z.literal('passed'),
    triedAt: z.iso.datetime(),
    host: z.string(),
    /** The duration of the trial, from the first byte that was sent to the last answer of PostgreSQL. */
    seconds: z.number(),
    databases: z.number(),
    tables: z.number(),
  }),
  z.object({result: z.literal('failed'), triedAt: z.iso.datetime(), reason: z.string()}),
]);

export type Trial = z.infer<typeof schema>;

/** The last trial of the backup in a folder; undefined if none is recorded. */
export async function readTrial(folder: string): Promise<Trial | undefined> {
  try {
    return schema.parse(JSON.parse(await readFile(join(folder, trialFile), 'utf8')));
  } catch {
    return undefined;
  }
}
