import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {valueOrThrow} from '../../source/exec/psql-session.ts';
import {type CommittedTransaction, lossOf} from '../../source/undo/loss.ts';
import {wholeLine} from '../../source/undo/parts.ts';
import {targetOfLine} from '../../source/undo/undo-target.ts';
import {serverPrograms} from '../connect/postgres-pair.ts';
import {seedsOf} from '../effort.ts';
import {playBatches, playLargeObjects} from './invented/files-and-batches.ts';
import {type AccidentContext, playSeed} from './invented/play.ts';
import {type ReplayedServer, replayedServer} from './replayed-server.ts';

/** These have each found a fault. */
const known = {'one commit': [130, 140, 395, 468], interleaved: [85, 210]};
const programs = serverPrograms();

describe.skipIf(programs === undefined)('undo of a random accident matches the oracle', () => {
  let server: ReplayedServer;
  let backup: Awaited<ReturnType<ReplayedServer['begin']>>;
  beforeAll(async () => {
    server = await replayedServer(programs ?? '');
  }, 300_000);
  afterAll(() => server.close());

  const stage = (): AccidentContext => ({
    ...server,
    async prepare(schema) {
      await server.sql('postgres', 'drop database if exists oracle with (force)');
      backup = await server.begin(schema);
      await server.sql('postgres', 'create database oracle template live owner app strategy file_copy', 'admin');
    },
    commit: statements => server.sql('live', statements),
    async undo(ids, takesGuess) {
      const {listed, compare} = await backup.list();
      const isOwn = ({transactions: [id = 0]}: CommittedTransaction) => ids.includes(id);
      const own = lossOf(
        'live',
        [...listed.losses, ...listed.harmless].flatMap(({commits}) => commits.filter(isOwn)),
      );
      if (own === undefined) return {isComplete: true, isReordered: false, leftovers: [], told: 'the list has nothing'};
      const lines = listed.losses.filter(({commits}) => commits.some(isOwn));
      const shape = ({changes}: CommittedTransaction) => changes.map(({kind, name}) => `${kind} ${name}`);
      for (const line of lines) {
        const shapes = line.commits.filter(isOwn).flatMap(shape);
        expect(
          line.commits.filter(each => !isOwn(each) && !shape(each).some(one => shapes.includes(one))),
          'the application has joined a line',
        ).toEqual([]);
        const shown = valueOrThrow(targetOfLine(listed, wholeLine(line))).parts.flatMap(({commits}) => commits);
        expect(shown, 'the preview lacks a commit').toEqual(expect.arrayContaining([...own.commits, ...line.commits]));
      }
      const line = (takesGuess && lines.findLast(({commits}) => commits.every(isOwn))) || own;
      const {isComplete, tallies, leftovers, reordered} = await (
        await compare(valueOrThrow(targetOfLine(listed, wholeLine(line))))
      ).undo();
      return {
        ...{isComplete, isReordered: reordered.length > 0, isPart: line.commits.length < own.commits.length},
        leftovers: leftovers.map(({label}) => label),
        told: JSON.stringify({
          undone: line.commits.map(({transactions}) => ids.indexOf(transactions[0] ?? 0)),
          tallies,
          leftovers,
        }),
      };
    },
  });

  test.each([...new Set([...seedsOf({usual: 0, thorough: 30}), ...known['one commit']])])('one commit, seed %i', seed =>
    playSeed(seed, stage()),
  );
  test.each([...new Set([...seedsOf({usual: 1, thorough: 60}), ...known.interleaved])])('interleaved, seed %i', seed =>
    playSeed(seed, stage(), 'interleaved'),
  );
  test.each(seedsOf({usual: 1, thorough: 40}))('large objects, seed %i', seed => playLargeObjects(seed, server));
  test.each(seedsOf({usual: 1, thorough: 30}))('batches, seed %i', seed => playBatches(seed, server));
});
