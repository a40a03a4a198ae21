import {describe, expect, test} from 'vitest';
import {assess} from '../../../source/cluster/assess.ts';
import {withSlotTrends} from '../../../source/cluster/readings/disk/slot-trend.ts';
import type {HostSnapshot} from '../../../source/cluster/snapshot.ts';
import {cluster, host, now, sample, serverTime, standbyReading} from '../example-cluster.ts';

const found = ({hosts}: {hosts: readonly HostSnapshot[]}, code: string) =>
  assess(cluster({hosts}), now).findings.find(finding => finding.code === code);

test('clocks that differ by less than 2 s raise no finding', () => {
  const hosts = [host(1), host(2, {postgres: sample(standbyReading({serverTime: serverTime + 1900}))}), host(3)];
  expect(found({hosts}, 'R51')).toBeUndefined();
});

test('a slow answer is not taken for clock skew', () => {
  const read = (tookMs: number) =>
    host(2, {postgres: {...sample(standbyReading({serverTime: serverTime - 4200})), tookMs}});
  expect(found({hosts: [host(1), read(100), host(3)]}, 'R51')?.title).toMatch(/differ by 4\.2 s/);
  expect(found({hosts: [host(1), read(4000), host(3)]}, 'R51')).toBeUndefined();
});

test('a slow answer of a node with a replication slot keeps its duration', () => {
  const slots = [{name: 'reports', nodeId: undefined, active: false, retainedBytes: 1_000_000}];
  const slow = {...sample(standbyReading({serverTime: serverTime - 2300, slots})), tookMs: 2400};
  expect(found({hosts: [host(1), host(2, {postgres: withSlotTrends(slow, slow)}), host(3)]}, 'R51')).toBeUndefined();
});

describe('the clocks of a simulated cluster that runs ten times as fast', () => {
  // The hosts are read one after the other, as in the console, so different readings of their clocks are no skew.
  const readAt = (id: number, ago: number, skew = 0) =>
    host(id, {
      postgres: sample(standbyReading({serverTime: serverTime - ago * 10 + skew}), {at: now - ago}),
    });
  const skewed = (hosts: readonly HostSnapshot[], steadySince = now - 60_000) => {
    const time = {at: now - 500, clock: serverTime - 5000, pace: 10, steadySince};
    const {findings: all} = assess(cluster({hosts, snapshot: {time}}), now);
    return all.find(finding => finding.code === 'R51')?.title;
  };

  test('are skewed only if they differ, not because they were read at different moments', () => {
    expect(skewed([readAt(1, 900), readAt(2, 100), readAt(3, 500)])).toBeUndefined();
    expect(skewed([readAt(1, 900), readAt(2, 100, 60_000), readAt(3, 500)])).toBe(
      'clocks differ by 60 s: ubuntu24.04-2 is ahead of ubuntu24.04-1',
    );
  });

  test('are not compared across a jump of the simulated time', () => {
    const hosts = [readAt(1, 900), readAt(2, 100, 60_000), readAt(3, 500)];
    expect(skewed(hosts, now - 200)).toBeUndefined();
  });
});
