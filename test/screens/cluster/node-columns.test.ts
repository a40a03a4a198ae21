import {expect, test} from 'vitest';
import type {Problem} from '../../../source/cluster/problem.ts';
import type {HostSnapshot} from '../../../source/cluster/snapshot.ts';
import {type NodeRow, nodeColumns} from '../../../source/screens/cluster/node-columns.ts';
import {at, host} from '../../snapshots/snapshot.ts';
import {node} from '../fixtures/assessments.ts';

const rowWith = (more: Partial<NodeRow>): NodeRow => ({
  ...{node: node(2), host: host(2), primaryTimeline: 5, now: at},
  ...{isPrimary: false, startsGroup: false, changes: new Map<string, number>()},
  ...more,
});

test('ssh is not blamed where PostgreSQL does not answer', () => {
  const error: Problem = {kind: 'timeout', message: 'does not answer'};
  const connection = (more: Partial<HostSnapshot>) =>
    nodeColumns.connection.value(rowWith({node: node(2, {error}), host: host(2, more)})).text;
  expect(connection({postgres: {error, at, source: 'psql'}})).toBe('no answer');
  expect(connection({link: {error, at, source: 'ssh'}})).toBe('ssh timeout');
});

test('a row says when its container has not said yet which node it is', () => {
  const connection = (identified: boolean) => nodeColumns.connection.value(rowWith({node: node(2, {identified})})).text;
  expect(connection(true)).toBe('ok');
  expect(connection(false)).toBe('which node?');
});
