import {assert, expect, test} from 'vitest';
import {lsnAt} from '../../source/cluster/lsn.ts';
import {valueOrThrow} from '../../source/exec/psql-session.ts';
import {type LossList, lossOf, type ObjectChange} from '../../source/undo/loss.ts';
import {targetOfLine} from '../../source/undo/undo-target.ts';

test.each<[string, number, Pick<ObjectChange, 'kind' | 'rows'>, number[], true | undefined]>([
  ['many single updates', 12, {kind: 'UPDATE', rows: 1}, [], true],
  ['the same, if the user adds one of them', 12, {kind: 'UPDATE', rows: 1}, [100], undefined],
  ['a few updates', 3, {kind: 'UPDATE', rows: 1}, [], undefined],
  ['batches', 12, {kind: 'UPDATE', rows: 500}, [], undefined],
  ['deletes', 12, {kind: 'DELETE', rows: 1}, [], undefined],
])('undo looks for commits of the application only if needed, among %s', (_what, length, change, added, isRun) => {
  const commits = Array.from({length}, (_, index) => {
    const lsn = lsnAt(BigInt(1000 + index));
    assert(lsn);
    const changes = [{...change, oid: 1, name: 'tickets'}];
    return {transactions: [100 + index], at: index, lsn, whole: lsn, changes, additions: []};
  });
  const line = lossOf('shop', commits);
  assert(line);
  const history = {running: [], schemaCommits: [], files: []};
  const rest = {harmless: [], tables: [], history, doubt: undefined};
  const listed: LossList = {since: 0, listedSince: 0, losses: [line], ...rest};
  expect(valueOrThrow(targetOfLine(listed, {line, added, leftOut: []})).span?.isRun).toBe(isRun);
});
