import type {BackupNode} from '../backup/choose-source.ts';
import {listBackups} from '../backup/list-backups.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import {type NodeWal, parseNodeWal, type Way, walQuery, waysBack} from './reach.ts';
import {ask, nodesOf, placeOf, type UndoWork} from './undo-work.ts';

export type Ways = readonly [Way, ...Way[]];

/** Older servers write other WAL records, and their pg_waldump has no filter for several kinds. */
const leastMajor = 15;

const forNextTime = 'For the next time, type `pgaf backup`, or set `backup.schedule` and keep `pgaf serve` running';

/** Asks the nodes for their WAL, and compares it with the backups on this machine. Standbys come before the primary. */
export async function findWays(work: UndoWork): Promise<Outcome<Ways>> {
  const source = nodesOf(work);
  if (!source.ok) return source;
  const {from, others, primary} = source.value;
  const nodes = new Map([from, ...others, primary ?? from].map(node => [node.host, node]));
  const answers = await Promise.all([...nodes.values()].map(node => readWal(work, node)));
  const wals = answers.flatMap(answer => (answer.ok ? answer.value : []));
  const [first] = wals;
  if (first === undefined) return answers.find(answer => !answer.ok) ?? bad('postgres-down', 'no node answers');
  if (first.major < leastMajor) return bad('configuration', `undo needs PostgreSQL ${leastMajor} or newer`);
  const {backups, unread} = await listBackups(work.folder);
  const [way, ...more] = waysBack(backups, wals);
  if (way !== undefined) return good([way, ...more]);
  const newest = backups.find(({description}) => description.systemIdentifier === first.systemIdentifier);
  if (newest === undefined)
    return bad(
      'configuration',
      `undo needs a backup from before the mistake, and ${work.folder} has none of this cluster`,
      {
        remedy: `${unread[0] === undefined ? 'if another machine takes the backups, run `pgaf undo` there' : `pgaf cannot read ${unread[0]}`}. ${forNextTime}`,
      },
    );
  const why = newest.trial?.result === 'failed' ? 'it has failed its trial' : 'no node has all WAL since then';
  return bad('configuration', `undo cannot start from the newest backup, ${newest.name}: ${why}`, {
    remedy: `\`pgaf restore\` can create another cluster from a backup. ${forNextTime}`,
  });
}

async function readWal(work: UndoWork, node: BackupNode): Promise<Outcome<NodeWal>> {
  const place = await placeOf(work, node);
  const lines = place.ok ? await ask(place.value, 'postgres', walQuery, work.signal) : place;
  if (!lines.ok) return lines;
  const wal = parseNodeWal(node, lines.value.join('\n'));
  return wal === undefined ? bad('query', `${node.node} did not describe its WAL`) : good(wal);
}

export function reachOf([{backup}]: Ways): number {
  return Date.parse(backup.description.completeUntil ?? backup.description.endedAt);
}
