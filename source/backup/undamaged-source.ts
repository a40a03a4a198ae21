import type {DamagedNode} from '../cluster/readings/backups/backup-readings.ts';
import {latest} from '../cluster/sample.ts';
import type {Snapshot} from '../cluster/snapshot.ts';
import type {ServingNode} from '../exec/node-session.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import {foundByTestRestore} from './check/read-data.ts';
import type {BackupSource} from './choose-source.ts';
import type {BackupDescription} from './description.ts';
import type {StoredBackup} from './stored-backup.ts';

/** The result of a copy from one node. `damage` is PostgreSQL's report of a wrong checksum. */
export type NodeCopyResult<T> = Outcome<T> & {damage?: string};

/** The damage that the newest backup and its test restore know of, without the nodes that were recloned since. */
export function knownDamage(
  newest: StoredBackup | undefined,
  {hosts}: Pick<Snapshot, 'hosts'>,
): readonly DamagedNode[] {
  if (newest === undefined) return [];
  const {description, trial} = newest;
  const {damagedNodes: earlier = [], takenFrom, startedAt} = description;
  const isOfSource = trial?.result === 'failed' && trial.isOfSource === true;
  const isOfTestRestore = ({reason}: DamagedNode) => reason.startsWith(foundByTestRestore);
  // What pg_amcheck finds in the copies of two nodes has probably been replicated, so neither is to blame.
  const all = !isOfSource
    ? earlier
    : earlier.some(isOfTestRestore)
      ? earlier.filter(each => !isOfTestRestore(each))
      : [...earlier, {node: takenFrom.node, at: Date.parse(startedAt), reason: trial.reason}];
  const isRenewed = ({node, at}: DamagedNode) =>
    hosts.some(host => host.node?.container === node && (latest(host.nodeSetup)?.value.server?.dataSince ?? 0) > at);
  return all.filter(each => !isRenewed(each));
}

/**
 * Copies from one node after the other, until one has no page with a wrong checksum. Any other problem ends the backup. The primary comes after the sound
 * standbys, and the nodes that are known to be damaged come last.
 */
export async function fromUndamagedNode(
  {from, others, primary, damaged: assessed = []}: BackupSource,
  known: readonly DamagedNode[],
  copy: (node: ServingNode) => Promise<NodeCopyResult<BackupDescription>>,
  {note, now}: {note(line: string): void; now(): number},
): Promise<Outcome<BackupDescription>> {
  const damaged = new Map(known.map(each => [each.node, each]));
  const isDamaged = ({node}: ServingNode) => Number(damaged.has(node) || assessed.includes(node));
  const nodes = [...new Set([from, ...others, primary ?? from])].sort(
    (one, other) => isDamaged(one) - isDamaged(other),
  );
  for (const node of nodes) {
    const copied = await copy(node);
    // A copy verifies every checksum, but not what pg_amcheck does.
    if (copied.ok && damaged.get(node.node)?.reason.startsWith(foundByTestRestore) === false) damaged.delete(node.node);
    if (copied.ok) return good({...copied.value, ...(damaged.size > 0 && {damagedNodes: [...damaged.values()]})});
    if (copied.damage === undefined) return copied;
    note(`warning: the files of ${node.node} are damaged: ${copied.damage}`);
    damaged.set(node.node, {node: node.node, at: now(), reason: copied.damage});
  }
  const reasons = nodes.map(({node}) => `${node}: ${damaged.get(node)?.reason}`);
  return bad('command-failed', `the files of every node that answers are damaged. ${reasons.join('; ')}`, {
    remedy: 'keep all files as they are, and see whether an older backup is sound: `pgaf backup try`',
  });
}
