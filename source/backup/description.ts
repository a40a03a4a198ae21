import * as z from 'zod';
import {bad, errorText, good, type Outcome} from '../outcome/outcome.ts';

/** The name of the file that describes a backup. It is in the backup's folder. */
export const descriptionFile = 'backup.json';

/**
 * The files of a backup in each format, in the order in which they are unpacked: PGDATA with its manifest, then the content of pg_wal. pgaf does not
 * touch a backup of a format that it does not know.
 */
export const filesOfFormat = {
  1: ['base.tar', 'pg_wal.tar'],
  2: ['base.tar.gz', 'pg_wal.tar.gz'],
  3: ['base.tar.zst', 'pg_wal.tar.zst'],
} as const;

export const storedFileNames = Object.values(filesOfFormat).flat();

/** `bytes` and `sha256` are those of the file as it is stored. */
const storedFile = z.object({
  name: z.enum(storedFileNames),
  bytes: z.number(),
  sha256: z.string(),
  /** The size of a compressed file after unpacking. Absent in format 1. */
  unpackedBytes: z.number().optional(),
});

const schema = z.object({
  format: z.literal([1, 2, 3]),
  cluster: z.string(),
  formation: z.string(),
  systemIdentifier: z.string(),
  /** The version of PostgreSQL: `15.18`. */
  version: z.string(),
  takenFrom: z.object({node: z.string(), host: z.string(), role: z.enum(['standby', 'primary'])}),
  startedAt: z.iso.datetime(),
  endedAt: z.iso.datetime(),
  /** The backup contains every commit that was acknowledged before this time. Null if the primary did not answer. */
  completeUntil: z.iso.datetime().nullable(),
  wal: z.object({timeline: z.number(), start: z.string(), end: z.string()}),
  /** The size of all databases. The files also have the WAL that was written during the backup. */
  databaseBytes: z.number().optional(),
  files: z.array(storedFile).length(2),
  /** When pg_verifybackup confirmed the backup; null if it was not run. */
  verifiedAt: z.iso.datetime().nullable(),
  /** The folder name under which the schedule stored the backup. pgaf deletes a backup only while its folder still has this name. */
  scheduledAs: z.string().optional(),
  /** When the timer of `pgaf backup fetch` copied it from the VMs. Only that copy has it. */
  fetchedAt: z.iso.datetime().optional(),
  /** The schedule took it between its times, because the WAL since the last one was about to go. */
  isExtra: z.boolean().optional(),
  /** A bootstrap took it of a cluster that was still empty. It is the start of an undo, and no copy of anybody's data. */
  isFirst: z.boolean().optional(),
  /** The nodes that it was not taken from, because their files are damaged. `at` is in milliseconds since 1970. */
  damagedNodes: z.array(z.object({node: z.string(), at: z.number(), reason: z.string()})).optional(),
});

/** The content of `backup.json`. Times are UTC. */
export type BackupDescription = z.infer<typeof schema>;
export type StoredFile = z.infer<typeof storedFile>;

export function parseDescription(text: string): Outcome<BackupDescription> {
  try {
    const parsed = schema.safeParse(JSON.parse(text));
    if (parsed.success) return good(parsed.data);
    const [issue] = parsed.error.issues;
    return bad('configuration', `${issue?.path.join('.') ?? descriptionFile}: ${issue?.message ?? 'not understood'}`);
  } catch (error) {
    return bad('configuration', errorText(error));
  }
}

export function descriptionText(description: BackupDescription): string {
  return `${JSON.stringify(description, null, 2)}\n`;
}

/** The size without compression. */
export function bytesOf({files}: Pick<BackupDescription, 'files'>): number {
  return files.reduce((sum, {bytes, unpackedBytes = bytes}) => sum + unpackedBytes, 0);
}

/** The same for the first file. The receiver of a backup needs it to separate the files. */
export function dataBytes({files}: Pick<BackupDescription, 'files'>): number {
  return bytesOf({files: files.slice(0, 1)});
}

export function storedBytesOf({files}: Pick<BackupDescription, 'files'>): number {
  return files.reduce((sum, {bytes}) => sum + bytes, 0);
}

export function databaseBytesOf(description: BackupDescription): number {
  return Math.min(description.databaseBytes ?? Number.POSITIVE_INFINITY, dataBytes(description));
}
