import {z} from 'zod';
import {upgradeNoteName, upgradePhases} from '../../cluster/readings/notes/upgrade-note.ts';
import {failoverSchema} from '../../config/schema/failover-schema.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {parseJson} from '../../text/json.ts';
import {signature} from './compose-project.ts';

const version = z.object({
  major: z.number(),
  image: z.string(),
  /** The Compose file of each container's host, by container. */
  files: z.record(z.string(), z.string()),
});

const schema = z.object({
  format: z.literal(1),
  phase: z.enum(upgradePhases),
  round: z.number().optional(),
  isOver: z.literal(true).optional(),
  /** The cluster has lost a server since the Compose files below were noted. */
  hasLostServer: z.literal(true).optional(),
  /** The cluster is whole, and its data still has to be tended and backed up. */
  needsAftercare: z.literal(true).optional(),
  old: version,
  new: version,
  /** The node around whose data the cluster is created again. */
  first: z.string(),
  /** The old version has every commit until this time. */
  stoppedAt: z.iso.datetime(),
  /** What the old monitor knew. */
  numberSyncStandbys: z.number(),
  nodes: z.record(z.string(), z.object({candidatePriority: z.number(), replicationQuorum: z.boolean()})),
  failover: failoverSchema().exactOptional(),
});

export type UpgradeRecord = z.infer<typeof schema>;

/** The watchers find the fields of the note by their lines in this text. */
export function upgradeRecordText(record: UpgradeRecord): string {
  return `${JSON.stringify({note: `${signature} for \`pgaf upgrade\``, ...record}, null, 2)}\n`;
}

type HostFiles = {host: string; files: ReadonlyMap<string, string>};

/** The record of each host that has one. */
export function recordsOn(hosts: readonly HostFiles[]): Outcome<ReadonlyMap<string, UpgradeRecord>> {
  const records = new Map<string, UpgradeRecord>();
  for (const {host, files} of hosts) {
    const text = files.get(upgradeNoteName);
    if (text === undefined) continue;
    const parsed = schema.safeParse(parseJson(text));
    if (parsed.success) records.set(host, parsed.data);
    else
      return bad('configuration', `${upgradeNoteName} on ${host} is damaged, or a newer pgaf has written it`, {
        remedy: 'use that pgaf, or copy the file from another host',
      });
  }
  return good(records);
}
