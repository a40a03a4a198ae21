import {type Lsn, parseLsn} from '../../cluster/lsn.ts';
import type {Change, Loss} from '../loss.ts';
import type {Catalogs, RowChange} from './catalogs.ts';
import {type Count, changesOf} from './changes.ts';
import {parseRecord} from './record.ts';
import {usualCount} from './scan-script.ts';

/** Collects the losses from the lines of `scanScript`. It keeps a few of each kind, so its memory does not grow with the WAL. */
export type LossReader = {
  read(line: string): void;
  losses(): readonly Loss[];
  /** How many records of the catalogs it could not follow. */
  unread(): number;
  /** The position of the first checkpoint that has begun there or later. */
  checkpointFrom(start: Lsn): Lsn | undefined;
};

type Kind = {count: number; newest: readonly Loss[]; isSingleRow: boolean};

/** Commits before `from` are not listed. They keep the names current, and show what is usual. */
export function lossReader(catalogs: Catalogs, segmentBytes: number, from: Lsn): LossReader {
  const open = new Map<string, {lsn: Lsn; change: RowChange}[]>();
  const kinds = new Map<string, Kind>();
  let unread = 0;
  const checkpoints: Lsn[] = [];

  function readRecord(lsn: Lsn, hex: string): void {
    try {
      const record = parseRecord(Buffer.from(hex, 'hex'), lsn, segmentBytes);
      const change = catalogs.readRecord(record);
      if (change === undefined) return;
      const changes = open.get(`${record.transaction}`) ?? [];
      changes.push({lsn, change});
      open.set(`${record.transaction}`, changes);
    } catch {
      // The list says that it may lack something.
      unread += 1;
    }
  }

  function finish(transactions: string): readonly RowChange[] {
    const changes = [...new Set(transactions.split(','))].flatMap(each => open.get(each) ?? []);
    for (const each of transactions.split(',')) open.delete(each);
    return changes.sort((one, other) => Number(one.lsn - other.lsn)).map(({change}) => change);
  }

  function commit(lsn: Lsn, [date, time, transactions = '', ...words]: readonly string[]): void {
    const rows = finish(transactions);
    const counts = words.map(countOf);
    const database = [...rows, ...counts].find(each => each.database !== 0)?.database ?? 0;
    const changes = changesOf(catalogs, database, rows, counts);
    const [worst] = changes;
    if (worst !== undefined) {
      const name = catalogs.databaseName(worst.kind === 'DROP DATABASE' ? worst.oid : database);
      const at = Date.parse(`${date}T${time}Z`);
      keep({transaction: Number.parseInt(transactions, 10), at, lsn, database: name, changes, alike: 0});
    }
    for (const row of rows) catalogs.commit(row);
  }

  function keep(loss: Loss): void {
    for (const change of loss.changes) {
      const key = kindOf(loss, change);
      const {count = 0, newest = []} = kinds.get(key) ?? {};
      const kept = count < usualCount ? newest : [];
      kinds.set(key, {count: count + 1, newest: [...kept, loss], isSingleRow: change.rows === 1});
    }
  }

  return {
    read(line) {
      const [word, first = '', ...rest] = line.split(' ');
      const lsn = parseLsn(first);
      if (word === 'abort') finish(first);
      else if (word === 'checkpoint' && lsn !== undefined && checkpoints.length < 8) checkpoints.push(lsn);
      else if (word === 'record' && lsn !== undefined) readRecord(lsn, rest[0] ?? '');
      else if (word === 'commit' && lsn !== undefined) commit(lsn, rest);
    },
    losses() {
      const listed = new Map<Loss, number>();
      for (const {count, newest, isSingleRow} of kinds.values())
        for (const loss of isSingleRow && count > usualCount ? [] : newest)
          if (loss.lsn >= from) listed.set(loss, Math.min(listed.get(loss) ?? count, count - newest.length));
      return [...listed].map(([loss, alike]) => ({...loss, alike})).sort((one, other) => Number(other.lsn - one.lsn));
    },
    unread: () => unread,
    checkpointFrom: start => checkpoints.find(lsn => lsn >= start),
  };
}

function countOf(word: string): Count {
  const [kind, database, file, rows] = word.split('/');
  return {
    kind: kind === 'DELETE' ? kind : 'UPDATE',
    database: Number(database),
    file: Number(file),
    rows: Number(rows),
  };
}

/** Two changes are of one kind if they do the same to one table, and their numbers of rows are between the same powers of four. */
function kindOf({database}: Loss, {kind, name, rows = 0}: Change): string {
  return JSON.stringify([database, kind, name, rows < 2 ? rows : 2 + Math.floor(Math.log2(rows) / 2)]);
}
