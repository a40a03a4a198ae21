import {expect, test} from 'vitest';
import {furthestRecord, upgradeRecordName} from '../../../source/bootstrap/files/upgrade-record.ts';

/** Format 1, as it is on the hosts. */
const stored = (phase: string) => ({
  note: 'written by `pgaf bootstrap` for `pgaf upgrade`',
  format: 1,
  phase,
  old: {major: 15, image: 'pgaf-postgres:15', files: {pg_node1: 'services: {}'}},
  new: {major: 17, image: 'pgaf-postgres:17', files: {pg_node1: 'services: {}'}},
  first: 'pg_node1',
  stoppedAt: '2026-12-29T03:00:00.000Z',
  numberSyncStandbys: 1,
  nodes: {pg_node1: {candidatePriority: 50, replicationQuorum: true}},
  failover: 'quick',
});

const hostsWith = (...records: (object | undefined)[]) =>
  records.map((record, index) => ({
    host: `vm${index + 1}`,
    files: new Map(record ? [[upgradeRecordName, JSON.stringify(record)]] : []),
  }));

test('the host that is furthest decides', () => {
  expect(furthestRecord(hostsWith(stored('stopping'), undefined, stored('switching')))).toMatchObject({
    value: {phase: 'switching'},
  });
  expect(furthestRecord(hostsWith(stored('switching back'), stored('upgraded')))).toMatchObject({
    value: {phase: 'switching back'},
  });
  expect(furthestRecord(hostsWith(undefined))).toEqual({ok: true, value: undefined});
});

test('one record that cannot be read stops everything, because it may be the furthest', () => {
  const read = furthestRecord(hostsWith(stored('stopping'), {...stored('switching'), format: 2}));
  expect(read).toMatchObject({ok: false, problem: {message: expect.stringContaining('on vm2')}});
});
