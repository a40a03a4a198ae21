import {expect, test} from 'vitest';
import type {Outage} from '../../../source/cluster/writes/outage.ts';
import {eventTimelineOf} from '../../../source/triage/timeline/event-timeline.ts';
import {namedRestarts, withRestarts} from '../../../source/triage/timeline/restart-facts.ts';
import {play} from '../../cluster/play.ts';
import {type RestartTimes, withRestartOfVm1} from '../../cluster/restarted-host.ts';

const [second] = play([], 1);
if (second === undefined) throw new Error('there is a second');
const {snapshot, nodes, now} = second;
const reboot = {finishedAt: now + 1000, at: now + 20_000, dockerAt: now + 25_000};
const guess = 'vm1 is gone: power or network';
const outage: Outage = {
  ...{from: now, until: now + 30_000, bound: 'about'},
  ...{oldPrimary: 'pg_node1', newPrimary: 'pg_node1', why: guess},
};

function timelineOf(times: readonly RestartTimes[], gap = outage) {
  const snapshots = times.map(each => withRestartOfVm1(snapshot, each));
  const restarts = namedRestarts(snapshots.reduce(withRestarts, []), snapshot, nodes);
  return eventTimelineOf({events: [], gaps: [gap], restarts});
}

test.each([
  ['a reboot', reboot, 'vm1 was rebooted'],
  ['a restart of Docker', {...reboot, at: now - 86_400_000}, 'Docker on vm1 was restarted'],
  ['a long stop of Docker', {...reboot, at: now - 86_400_000, dockerAt: now + 300_000}, 'Docker on vm1 was stopped'],
  ['a power cut', {...reboot, finishedAt: reboot.dockerAt + 200}, guess],
  ['a reboot a minute later', {finishedAt: now + 60_000, at: now + 80_000, dockerAt: now + 85_000}, guess],
])('after %s, the cause of an outage is what the evidence shows', (_, times, why) => {
  expect(timelineOf([times]).stops).toMatchObject([{why}]);
});

test("a failover is explained by the reboot of the old primary's VM, and not by that of another VM", () => {
  const reasonOf = (oldPrimary: string) =>
    timelineOf([reboot], {...outage, oldPrimary, newPrimary: 'pg_node3'}).failovers[0]?.reason;
  expect([reasonOf('pg_node1'), reasonOf('pg_node2')]).toEqual(['vm1 was rebooted', null]);
});

test('the timeline keeps a reboot, once, after a restart of Docker has replaced its evidence', () => {
  const later = {...reboot, finishedAt: now + 100_000, dockerAt: now + 105_000};
  const {lines} = timelineOf([reboot, reboot, {...reboot, finishedAt: now + 50_000}, later]);
  expect(lines.filter(({source}) => source === 'docker')).toMatchObject([
    {text: 'vm1 was rebooted', at: reboot.finishedAt, times: 1},
    {text: 'vm1 boots', at: reboot.at, times: 1},
    {text: 'Docker on vm1 was restarted', at: later.finishedAt},
    {text: 'Docker on vm1 starts', at: later.dockerAt},
  ]);
});

test('the boots of db-1 and db-2 are two lines', () => {
  const restarts = ['db-1', 'db-2'].map(host => ({host, node: null, kind: 'boot', from: now, until: now}) as const);
  expect(eventTimelineOf({events: [], restarts}).lines).toHaveLength(2);
});
