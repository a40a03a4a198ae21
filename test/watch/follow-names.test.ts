import {afterEach, beforeEach, expect, test} from 'vitest';
import type {Container} from '../../source/cluster/snapshot.ts';
import {followNames} from '../../source/watch/host/follow-names.ts';
import {type FakeDocker, fakeDocker} from '../docker/fake-docker.ts';
import {type LocalHost, openLocalHost} from '../docker/local-host.ts';

let host: LocalHost;
let fake: FakeDocker;

beforeEach(() => {
  host = openLocalHost('vm1');
  fake = fakeDocker('cat "$folder/names"');
});

afterEach(async () => {
  await host.close();
  fake.remove();
});

function container(name: string, state: Container['state'] = 'running'): Container {
  const times = {startedAt: 1, finishedAt: undefined, exitCode: undefined};
  return {...times, id: name, name, image: 'orders', state, restarts: 0, outOfMemory: false, health: undefined};
}

test('a container that was replaced by one of another name is followed; while it runs, nobody is asked', async () => {
  const place = {container: 'orders_pg1.1.a07', pattern: 'orders_pg1.*'};
  const renamed: string[] = [];
  const names = followNames(host, fake.docker, [place], () => renamed.push(place.container));
  fake.write('names', 'orders_pg1.1.x81|Up 2 seconds\norders_pg1.1.a07|Exited (0) 3 seconds ago\n');
  await names.see([container('orders_pg1.1.a07')]);
  expect(renamed).toEqual([]);
  await names.see([container('orders_pg1.1.a07', 'exited'), container('orders_pg1.1.x81')]);
  expect(renamed).toEqual(['orders_pg1.1.x81']);
});

test('a container without a successor keeps its name, and so does one that the configuration names', async () => {
  fake.write('names', 'orders_pg1.1.a07|Exited (0) 3 seconds ago\n');
  const places = [{container: 'orders_pg1.1.a07', pattern: 'orders_pg1.*'}, {container: 'pg_monitor'}];
  const names = followNames(host, fake.docker, places, () => expect.unreachable('nothing has another name'));
  await names.see([container('orders_pg1.1.a07', 'exited')]);
  expect(places.map(each => each.container)).toEqual(['orders_pg1.1.a07', 'pg_monitor']);
});
