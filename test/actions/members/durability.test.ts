import {describe, expect, test} from 'vitest';
import type {ActionKind} from '../../../source/actions/action.ts';
import {drop} from '../../../source/actions/members/drop.ts';
import {reclone} from '../../../source/actions/members/reclone.ts';
import {rejoin} from '../../../source/actions/members/rejoin.ts';
import {withLoweredDurability} from '../../../source/actions/run/lowered-durability.ts';
import {type DroppedNode, parseClusterNote} from '../../../source/cluster/readings/notes/cluster-note.ts';
import type {MonitorNode} from '../../../source/cluster/servers/monitor-reading.ts';
import {withNote} from '../../snapshots/note.ts';
import {at, monitorNode, monitorReading} from '../../snapshots/snapshot.ts';
import {cluster, situationOf} from '../situation.ts';

/** A cluster in which the monitor has these nodes beside the primary and pg_node2. */
function having(others: readonly MonitorNode[], numberSyncStandbys: number, dropped: readonly DroppedNode[] = []) {
  const formation = {name: 'default', kind: 'pgsql', databaseName: 'postgres', numberSyncStandbys} as const;
  const value = monitorReading([monitorNode(1), monitorNode(2), ...others], {formation});
  return situationOf(withNote({dropped})({...cluster(), monitor: {value, at, source: 'monitor'}}));
}

const [third, fourth] = [monitorNode(3), monitorNode(4)];

describe('an action that has failed', () => {
  const added = (now: ReturnType<typeof having>, kind: 'failed' | 'done' = 'failed') =>
    withLoweredDurability({kind, message: 'why'}, having([third], 1), now).message.split('\n')[1];

  test('says what is lower now, and how to restore it', () => {
    expect(added(having([], 0))).toMatch(
      /pg_node3 is dropped; number_sync_standbys is 0 instead of 1.*: :rejoin pg_node3$/,
    );
    expect(added(having([{...third, replicationQuorum: false}], 0))).toMatch(
      /:set pg_node3 quorum on, then :set sync-standbys 1$/,
    );
    expect(added(having([{...third, reportedState: 'wait_standby'}], 1))).toMatch(/no standby yet.*:reclone pg_node3$/);
  });

  test('says nothing if durability is as it was, and neither does one that is done', () => {
    expect([added(having([third], 1)), added(having([], 0), 'done')]).toEqual([undefined, undefined]);
  });
});

describe('number_sync_standbys and the quorum', () => {
  const lines = (kind: ActionKind, situation: ReturnType<typeof having>) =>
    kind
      .of({node: 'pg_node3'})
      .plan(situation)
      .steps.flatMap(({argv = []}) => argv);
  const notes = (...given: Parameters<typeof lines>) =>
    lines(...given).flatMap(line => parseClusterNote(/^alter system set pgaf.note = '(.*)'$/.exec(line)?.[1]) ?? []);
  const calls = (...given: Parameters<typeof lines>) =>
    lines(...given).flatMap(line => /_(standbys|quorum)\(.*, (\w+)\)$/.exec(line)?.slice(1).join(' ') ?? []);
  const two = {node: 'pg_node3', wasInQuorum: true, syncStandbys: 2};

  test('are noted before a drop, unless the monitor restores them', () => {
    expect(notes(drop, having([third, fourth], 2))[0]?.dropped).toEqual([two]);
    expect(notes(drop, having([third], 1))).toEqual([]);
    const [first, ...later] = notes(reclone, having([third, fourth], 2));
    expect(first?.dropped).toEqual([two]);
    expect(later.at(-1)).toEqual({...first, serial: (first?.serial ?? 0) + 1, dropped: undefined});
  });

  test.each([rejoin, reclone])('are restored by a later $id, unless somebody has chosen another number', kind => {
    expect(calls(kind, having([fourth], 1, [two]))).toEqual(['quorum true', 'standbys 2']);
    expect(calls(kind, having([fourth], 0, [two]))).toEqual(['quorum true', 'standbys 0']);
  });

  test('keep a 0 only if the standby was healthy', () => {
    expect(calls(reclone, having([third], 0))).toContain('standbys 0');
    expect(calls(reclone, having([{...third, assignedState: 'catchingup'}], 0))).toContain('standbys 1');
  });

  test('are restored in the order that the monitor accepts', () => {
    expect(calls(reclone, having([{...third, replicationQuorum: false}], 0))).toEqual(['standbys 0', 'quorum false']);
  });
});
