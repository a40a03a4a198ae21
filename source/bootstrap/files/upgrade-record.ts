import {z} from 'zod';
import {failoverSchema} from '../../config/schema/failover-schema.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {parseJson} from '../../text/json.ts';
import {signature} from './compose-project.ts';

/** The file beside the Compose file that says how far an upgrade is. Every host has it, from the first stop until `pgaf upgrade --confirm`. */
export const upgradeRecordName = 'upgrade.json';

/** The phases in their order. The data of the old version is complete on the primary only while it is `stopping`. */
const phases = ['stopping', 'switching', 'joining', 'upgraded', 'switching back', 'joining back', 'returned'] as const;

const version = z.object({
  major: z.number(),
  image: z.string(),
  /** The Compose file of each container's host, by container. */
  files: z.record(z.string(), z.string()),
});

const schema = z.object({
  format: z.literal(1),
  phase: z.enum(phases),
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

export function upgradeRecordText(record: UpgradeRecord): string {
  return `${JSON.stringify({note: `${signature} for \`pgaf upgrade\``, ...record}, null, 2)}\n`;
}

/** The record of the host that is furthest. No host acts on a phase before its record is written. */
export function furthestRecord(
  hosts: readonly {host: string; files: ReadonlyMap<string, string>}[],
): Outcome<UpgradeRecord | undefined> {
  const records: UpgradeRecord[] = [];
  for (const {host, files} of hosts) {
    const text = files.get(upgradeRecordName);
    if (text === undefined) continue;
    const parsed = schema.safeParse(parseJson(text));
    if (parsed.success) records.push(parsed.data);
    else
      return bad('configuration', `${upgradeRecordName} on ${host} is damaged, or a newer pgaf has written it`, {
        remedy: 'use that pgaf, or copy the file from another host',
      });
  }
  return good(records.toSorted((one, other) => phases.indexOf(other.phase) - phases.indexOf(one.phase))[0]);
}
