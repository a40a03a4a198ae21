import {expect, test} from 'vitest';
import {eldest} from './processes.ts';

const unshare = {pid: 32_000, parent: 31_900, start: 500};

test('a machine is found by its oldest process, also when a younger one without a parent has a lower number', () => {
  const shim = {pid: 412, parent: 409, start: 2900};
  expect(eldest([shim, unshare])).toBe(unshare.pid);
});

test('a machine is not found by a child that started in the same clock tick', () => {
  const bash = {pid: 301, parent: unshare.pid, start: unshare.start};
  expect(eldest([bash, unshare])).toBe(unshare.pid);
});

test('a machine without processes is not found', () => {
  expect(eldest([])).toBeUndefined();
});
