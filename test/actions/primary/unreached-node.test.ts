import {expect, test} from 'vitest';
import {promotion} from '../../../source/actions/primary/promotion.ts';
import {switchover} from '../../../source/actions/primary/switchover.ts';
import {assess} from '../../../source/cluster/assess.ts';
import type {Snapshot} from '../../../source/cluster/snapshot.ts';
import {safetyRows} from '../../../source/console/safety/safety-rows.ts';
import {at, host, postgresReading, snapshot} from '../../snapshots/snapshot.ts';

const sample = <Value>(value: Value) => ({value, at, source: 'the test'});
const withRouters = (...routers: string[]) => ({
  seldom: sample({setupStamp: '', clients: {only: {}, routers, applicationRouters: routers}}),
});
const application = withRouters('10.0.5.7');
const withSecond = (more: Parameters<typeof host>[1]) =>
  snapshot({hosts: [host(1, application), host(2, more), host(3, application)]});
const situationOf = (seen: Snapshot) => ({snapshot: seen, assessment: assess(seen, at), now: at, docker: new Map()});
const failures = (seen: Snapshot) =>
  promotion
    .of({node: 'pg_node2'})
    .preflight(situationOf(seen))
    .flatMap(({result, fault}) => (result === 'fail' ? fault : []));

test("a standby without the application's router is a gap in Safety, is not promoted, and is passed over", () => {
  const seen = withSecond(withRouters());
  const fault = 'the router on 10.0.5.7 does not reach pg_node2';
  expect(failures(seen)).toEqual([fault]);
  const [row] = safetyRows({...situationOf(seen), earlierSizes: undefined, drift: undefined, timeline: undefined});
  expect(row).toMatchObject({level: 'gap', text: fault, task: 'apply'});
  expect(switchover.of({}).plan(situationOf(seen)).meaning[0]).toContain('; pg_node3 becomes the primary');
});

test('a port that is closed to the router of a VM fails the promotion', () => {
  const router = {container: 'router', port: 5000, readPort: 5001};
  const closedPorts = [{host: 'vm2', address: '10.0.0.12', port: 5432, from: 'vm3', fromAddress: '10.0.0.13'}];
  const seen = snapshot({hosts: [host(1), host(2), host(3, {router})], closedPorts});
  expect(failures(seen)).toEqual(['the router on vm3 does not reach pg_node2']);
});

test.each([
  ['no reading', {}],
  ['another source address', withRouters('192.168.0.7')],
  [
    'a start just now',
    {...withRouters(), postgres: sample(postgresReading(2, {serverTime: at, startedAt: at - 2000}))},
  ],
])('%s proves nothing about the routers', (_, more) => {
  expect(failures(withSecond(more)).join()).not.toContain('router');
});
