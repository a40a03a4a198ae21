import {expect, test} from 'vitest';
import {alertProtection, backupProtection, routerProtection} from '../../../source/console/safety/protection-text.ts';
import {container, host, sample} from '../../cluster/example-cluster.ts';
import {archiving} from '../../snapshots/archiving.ts';
import {at, snapshot} from '../../snapshots/snapshot.ts';

test.each([
  ['unknown', 'not read'],
  ['down', '0 of 1'],
] as const)('the protection line for a router that is %s: %s', (state, text) => {
  const router = {host: 'vm1', container: 'router', port: 5000, readPort: 5001, state, writes: null, reads: []};
  expect(routerProtection([router])?.state.text).toBe(text);
});

test.each([
  ['on', 'not read'],
  ['off', 'none here'],
])('the protection line without a local backup, when archive_mode is %s: %s', (mode, text) => {
  expect(backupProtection({...archiving(mode), newestBackup: null}, at)?.state.text).toBe(text);
});

test.each([
  ['running', 'not read'],
  ['exited', 'no watcher leads'],
] as const)('the protection line for a watcher that is %s and has not answered: %s', (state, text) => {
  const hosts = [host(1, {watcher: 'watcher', containers: sample([container('watcher', {state})])})];
  const alerts = {receivers: ['webhook'], isServed: false};
  expect(alertProtection({...snapshot(), hosts, alerts})?.state.text).toBe(text);
});
