import {expect, test, vi} from 'vitest';
import {failed} from '../../source/cluster/sample.ts';
import type {HostSnapshot} from '../../source/cluster/snapshot.ts';
import {dockerSilent} from '../../source/docker/docker-problem.ts';
import {lateHosts, rereadMonitor} from '../../source/watch/settled.ts';
import {at, host, snapshot} from '../snapshots/snapshot.ts';

const timeout = {kind: 'timeout', message: 'no answer'} as const;
const containers = failed(host(2).containers, dockerSilent('vm2', ['docker']), at, 'docker');
const withVm2 = (more: Partial<HostSnapshot>) => snapshot({hosts: [host(1), host(2, more), host(3)]});
const withMonitor = (kind: 'timeout' | 'monitor-refused') =>
  snapshot({monitor: failed(snapshot().monitor, {...timeout, kind}, at, 'monitor')});

test.each([
  ['all have answered', snapshot(), []],
  ['Docker has not answered yet', withVm2({containers: undefined}), ['vm2']],
  ['Docker has answered, and then timed out', withVm2({containers}), ['vm2']],
  ['the VM is unreachable', withVm2({containers, link: failed(undefined, timeout, at, 'ssh')}), []],
  ['the monitor has timed out', withMonitor('timeout'), ['vm3']],
  ['the monitor is down', withMonitor('monitor-refused'), []],
])('a command waits only for a host that may still answer: %s', (_, seen, hosts) => {
  expect(lateHosts(seen)).toEqual(hosts);
});

test.each([
  ['a reading', snapshot()],
  ['a refusal', withMonitor('monitor-refused')],
])('a monitor whose last read has failed is read again, until %s', async (_, last) => {
  const answers = [withMonitor('monitor-refused'), withMonitor('timeout'), last];
  const listeners = new Set<(urgent: boolean) => void>();
  const subscribe = (listener: (urgent: boolean) => void) => {
    listeners.add(listener);
    return () => void listeners.delete(listener);
  };
  const collector = {snapshot: () => answers[0] ?? last, subscribe, refresh: vi.fn()};
  const ended = vi.fn();
  const reading = rereadMonitor(collector).then(ended);
  expect(collector.refresh).toHaveBeenCalledOnce();
  while (answers.length > 1) {
    await new Promise(setImmediate);
    expect(ended).not.toHaveBeenCalled();
    answers.shift();
    for (const listener of listeners) listener(true);
  }
  await reading;
  expect(listeners.size).toBe(0);
});
