import {type Lsn, parseLsn} from '../../cluster/lsn.ts';
import {destroys, type LossList} from '../loss.ts';
import {linesOf} from './bursts.ts';
import type {CatalogTracker, RowChange} from './catalogs.ts';
import {changesOf, countedKinds, type RowWriteCount, schemaWorkOf} from './changes.ts';
import {collectSeries} from './commit-series.ts';
import type {RunningTransactions} from './history.ts';
import {parseRecord} from './record.ts';

/** Collects the losses from the lines of `scanScript`. */
export type LossReader = {
  read(line: string): void;
  found(): Pick<LossList, 'losses' | 'harmless' | 'tables' | 'history'>;
  /** The time of the first commit that it has read. */
  beganAt(): number | undefined;
  /** How many records of the catalogs it could not follow. */
  unread(): number;
  /** The position of the first checkpoint that has begun there or later. */
  checkpointFrom(start: Lsn): Lsn | undefined;
};

/** Commits before `from` are not listed. They keep the names current, and show what is usual. */
export function lossReader(catalogs: CatalogTracker, segmentBytes: number, from: Lsn): LossReader {
  const open = new Map<string, {lsn: Lsn; change: RowChange}[]>();
  const runs = collectSeries(from);
  const running: RunningTransactions[] = [];
  const schemaCommits: {database: string; lsn: Lsn}[] = [];
  let beganAt: number | undefined;
  let unread = 0;
  const checkpoints: Lsn[] = [];

  function readRecord(lsn: Lsn, hex: string): void {
    try {
      const record = parseRecord(Buffer.from(hex, 'hex'), lsn, segmentBytes);
      const change = catalogs.readRecord(record);
      if (change === undefined) return;
      open.getOrInsert(`${record.transaction}`, []).push({lsn, change});
    } catch {
      // The list says that it may lack something.
      unread += 1;
    }
  }

  function finish(transactions: string): readonly {lsn: Lsn; change: RowChange}[] {
    const changes = [...new Set(transactions.split(','))].flatMap(each => open.get(each) ?? []);
    for (const each of transactions.split(',')) open.delete(each);
    return changes.sort((one, other) => Number(one.lsn - other.lsn));
  }

  function commit(lsn: Lsn, [date, time, ids = '', ...words]: readonly string[]): void {
    const records = finish(ids);
    const rows = records.map(({change}) => change);
    const counts = words.map(countOf);
    const database = [...rows, ...counts].find(each => each.database !== 0)?.database ?? 0;
    const all = changesOf(catalogs, database, rows, counts);
    const [changes, additions] = [all.filter(destroys), all.filter(each => !destroys(each))];
    const schema = schemaWorkOf(rows, counts, changes);
    const at = Date.parse(`${date}T${time}Z`);
    beganAt ??= at;
    const dropped = changes.find(({kind}) => kind === 'DROP DATABASE');
    if (all.length > 0 || schema.kind !== undefined) {
      const whole = dropped === undefined ? lsn : (records[0]?.lsn ?? lsn);
      const name = catalogs.databaseName(dropped?.oid ?? database);
      if (schema.kind !== undefined) schemaCommits.push({database: name, lsn});
      runs.add({transactions: ids.split(',').map(Number), at, lsn, whole, database: name, changes, additions, schema});
    }
    for (const row of rows) catalogs.commit(row);
  }

  return {
    read(line) {
      const [word, first = '', ...rest] = line.split(' ');
      const lsn = parseLsn(first);
      if (word === 'abort') finish(first);
      else if (word === 'checkpoint' && lsn !== undefined && checkpoints.length < 8) checkpoints.push(lsn);
      else if (word === 'running' && lsn !== undefined)
        running.push({lsn, next: Number(rest[0]), oldest: Number(rest[1])});
      else if (word === 'record' && lsn !== undefined) readRecord(lsn, rest[0] ?? '');
      else if (word === 'commit' && lsn !== undefined) commit(lsn, rest);
    },
    found: () => ({
      ...linesOf(runs.sorted()),
      tables: catalogs.knownTables(),
      history: {running, schemaCommits, files: catalogs.tableFiles()},
    }),
    beganAt: () => beganAt,
    unread: () => unread,
    checkpointFrom: start => checkpoints.find(lsn => lsn >= start),
  };
}

function countOf(word: string): RowWriteCount {
  const [kind, database, file, rows] = word.split('/');
  return {
    kind: countedKinds.find(each => each === kind) ?? 'UPDATE',
    database: Number(database),
    file: Number(file),
    rows: Number(rows),
  };
}
