import {join} from 'node:path';
import * as z from 'zod';
import {replaceFile, textOfFile} from '../../config/state-files.ts';
import {parseJson} from '../../text/json.ts';

const schema = z.array(
  z.object({
    at: z.number(),
    /** The bytes of each table, and the used bytes of each host's disk, by name. */
    tables: z.array(z.tuple([z.string(), z.number()])),
    disks: z.array(z.tuple([z.string(), z.number()])),
  }),
);

/** The sizes at one time. Growth is the difference to such a record. */
export type SizeRecord = z.infer<typeof schema>[number];

/** The records of earlier consoles, oldest first, and the function that saves them. */
export type SizeHistory = {read(): readonly SizeRecord[]; keep(records: readonly SizeRecord[]): void};

const weekMs = 7 * 86_400_000;
const apartMs = 6 * 3_600_000;

/** Adds a record, unless the last one is recent. Of those that are older than a week, only the newest stays. */
export function withRecord(records: readonly SizeRecord[], record: SizeRecord): readonly SizeRecord[] {
  const past = records.filter(({at}) => at <= record.at);
  const kept = past.slice(
    Math.max(
      0,
      past.findLastIndex(({at}) => record.at - at > weekMs),
    ),
  );
  return record.at - (kept.at(-1)?.at ?? Number.NEGATIVE_INFINITY) < apartMs ? kept : [...kept, record];
}

/** Keeps the records in a cluster's folder of recordings. If the file cannot be read, growth counts from now on. */
export function savedSizes(folder: string): SizeHistory {
  const file = join(folder, 'sizes.json');
  return {
    read: () => schema.safeParse(parseJson(textOfFile(file))).data ?? [],
    keep: records => void replaceFile(file, `${JSON.stringify(records)}\n`),
  };
}
