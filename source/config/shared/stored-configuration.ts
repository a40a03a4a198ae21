import * as z from 'zod';
import {parseJsonObject} from '../../text/json.ts';
import {configurationSchema, hostNamePattern} from '../schema/configuration-schema.ts';
import {type SharedConfiguration, sharedConfiguration} from './shared-configuration.ts';

const revisionSchema = z.object({
  serial: z.int().min(1),
  author: z.string(),
  at: z.number(),
  keys: z.array(z.string()),
});

/** Who has changed which keys, and when. */

const storedSchema = z.object({
  format: z.number(),
  serial: z.int().min(1),
  /** The newest last. */
  revisions: z.array(revisionSchema),
  /** The values of the secrets that the shared part names by number. */
  secrets: z.array(z.string()),
  /** The time zone of the machine that has stored the first revision. The schedule of the backups keeps it. */
  timeZone: z.string(),
  /** Where that machine reaches each VM over SSH, and the account that owns the files there. */
  logins: z.array(
    z.object({host: z.string(), address: z.string().regex(hostNamePattern), port: z.int(), user: z.string()}),
  ),
  shared: z.looseObject({}),
});

/** The configuration as every VM keeps it. `shared` is undefined if it has keys that only a newer pgaf knows. */
export type StoredConfiguration = Omit<z.infer<typeof storedSchema>, 'format' | 'shared'> & {
  shared: SharedConfiguration | undefined;
};

export type ReadableConfiguration = StoredConfiguration & {shared: SharedConfiguration};

export function isReadable(stored: StoredConfiguration | undefined): stored is ReadableConfiguration {
  return stored?.shared !== undefined;
}

export function storedText(stored: ReadableConfiguration): string {
  return `${JSON.stringify({format: 1, ...stored})}\n`;
}

/** Undefined for a damaged text. The next `pgaf apply` replaces it. */
export function parseStored(text: string): StoredConfiguration | undefined {
  const parsed = storedSchema.safeParse(parseJsonObject(text.trim())).data;
  if (parsed === undefined) return undefined;
  const {
    format,
    shared: {heartbeat, ...cluster},
    ...stored
  } = parsed;
  const content = format === 1 ? configurationSchema.safeParse({heartbeat, clusters: [cluster]}).data : undefined;
  const entry = content?.clusters[0];
  return {...stored, shared: entry && sharedConfiguration({...entry, heartbeat: content?.heartbeat})};
}
