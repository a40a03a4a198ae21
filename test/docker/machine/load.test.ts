import {execFileSync} from 'node:child_process';
import {totalmem} from 'node:os';
import {expect, test} from 'vitest';
import {machineOf} from '../../../source/cluster/analysis/hosts/machines.ts';
import {assess} from '../../../source/cluster/assess.ts';
import {type MachineReading, withBusyPart} from '../../../source/cluster/readings/machine/machine-reading.ts';
import {current, type Sample} from '../../../source/cluster/sample.ts';
import type {HostSnapshot} from '../../../source/cluster/snapshot.ts';
import {machineLine, parseMachine, watchMachine} from '../../../source/docker/machine/load.ts';
import {cluster, deadHost, host, now, sample} from '../../cluster/example-cluster.ts';
import {openLocalHost} from '../local-host.ts';

const memory = {totalBytes: 1000, availableBytes: 590};
const read = (total: number, busy: number, at: number, source = 'host') => ({
  value: {ticks: {total, busy}, memory},
  at,
  source,
});

test('the script reads memory and CPU ticks without starting a program', () => {
  const output = execFileSync('/bin/sh', ['-c', machineLine], {env: {PATH: '/nowhere'}, encoding: 'utf8'});
  const reading = parseMachine(output.trimEnd());
  expect(reading?.memory.totalBytes).toBe(totalmem());
  expect(reading?.ticks.busy).toBeGreaterThan(0);
});

test('I/O wait and guest time do not count as busy CPU', () => {
  expect(parseMachine('pgaf_machine 8 5 10 1 4 70 12 1 1 1 9 0')?.ticks).toEqual({total: 100, busy: 18});
});

test.each(['pgaf_machine 8 5', 'pgaf_machine  5 1 2 3 4 5', 'pgaf_machine 8 5 1 2 x 4', 'pgaf_space 1 2 3 4 5 6'])(
  '"%s" is refused as a reading of CPU and memory',
  line => expect(parseMachine(line)).toBeUndefined(),
);

test.each([
  ['4 s later', read(1400, 200, 4000), 0.25],
  ['after a boot', read(400, 20, 4000), undefined],
  ['after a long silence', read(90_000, 200, 900_000), undefined],
  ['from another source', read(1400, 200, 4000, 'container'), undefined],
])('the CPU usage of a reading %s', (_when, after, part) => {
  expect(current(withBusyPart(read(1000, 100, 0), after))?.busyPart).toBe(part);
});

test('one command on the host measures its CPU', async () => {
  const local = openLocalHost();
  let last: Sample<MachineReading> | undefined;
  const watch = watchMachine(local, {now: Date.now, random: Math.random}, each => {
    last = each;
  });
  await watch.read();
  watch.close();
  await local.close();
  expect(current(last)?.busyPart).toBeGreaterThanOrEqual(0);
});

test('the figures of a VM are unknown when they are old, or when its host is lost', () => {
  const load = {ticks: {total: 9, busy: 1}, memory, busyPart: 0.23};
  const figures = (first: HostSnapshot) =>
    machineOf(assess(cluster({hosts: [first, host(2), host(3)]}), now), first.name);
  expect(figures(host(1, {machine: sample(load)}))).toMatchObject({cpuPercent: 23, memoryPercent: 41});
  const unknown = {cpuPercent: null, memoryPercent: null};
  expect(figures(host(1, {machine: sample(load, {at: now - 30_000})}))).toMatchObject(unknown);
  expect(figures({...deadHost(1), machine: sample(load)})).toEqual({...unknown, diskPercent: null});
});
