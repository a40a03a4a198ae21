import {expect, test} from 'vitest';
import type {Snapshot} from '../../../source/cluster/snapshot.ts';
import {alertProtection} from '../../../source/console/safety/protection-text.ts';
import {consoleOnSnapshots} from '../../console/console-on-snapshots.ts';
import {withRouters} from '../../snapshots/routers.ts';
import {at, snapshot} from '../../snapshots/snapshot.ts';
import {showRunning} from '../fixtures/show.tsx';

const hour = 3_600_000;
const checkedAt = at - 5 * hour;
const testRestoreOf = (takenAt: number) => ({takenAt, at: takenAt + hour, seconds: 41});
const backedUp = (tried?: ReturnType<typeof testRestoreOf>) => ({
  newestBackup: checkedAt,
  localBackups: {checkedAt, ...(tried && {tried})},
});
const ntfy = {receivers: ['ntfy'], isServed: true};

test.each<[Partial<Snapshot>, string]>([
  [backedUp(), 'backup 5 h ago, not tested'],
  [backedUp(testRestoreOf(checkedAt)), 'backup 5 h ago, tested: restored in 41 s'],
  [backedUp(testRestoreOf(at - 72 * hour)), 'backup 5 h ago, tested one from 3 d ago: restored in 41 s'],
  [{newestBackup: null}, 'backup none here'],
  [{hasNoReceiver: true}, 'alerts none'],
  [{alerts: ntfy}, 'alerts ntfy'],
  [{alerts: {...ntfy, isServed: false}}, 'alerts ntfy, no pgaf serve here'],
  [{alerts: ntfy, failingReceivers: [{name: 'ntfy', why: 'ntfy refuses'}]}, 'alerts fail'],
])('one line says what protects the cluster (%#)', async (more, words) => {
  const {running} = consoleOnSnapshots({snapshot: {...snapshot(), ...more}});
  await showRunning(running).shows(words);
});

test('in 80 columns, the line still has the routers, the backup and the alerts', async () => {
  const seen = withRouters({})({...snapshot(), ...backedUp(testRestoreOf(at - 72 * hour)), alerts: ntfy});
  const {running} = consoleOnSnapshots({snapshot: seen});
  await showRunning(running).shows(/routers \d of 3 +backup 5 h ago +alerts on/);
});

test('a permanent note is only counted, until tab goes to the findings', async () => {
  const {running, press} = consoleOnSnapshots();
  const window = showRunning(running);
  await window.shows('1 note (tab)');
  expect(window.text()).not.toContain('R19');
  press('tab');
  await window.shows('R19');
});

test.each([
  [true, 'not tested'],
  [undefined, 'on'],
])('with watchers whose test alert is outstanding (%s), alerts are "%s"', (isUntested, brief) => {
  const lead = {since: at, wasAlone: false, hasVerdict: true, failingReceivers: [], isUntested};
  const hosts = snapshot().hosts.map(each => ({...each, watching: {value: {lead, ageSeconds: 0}, at, source: 'test'}}));
  expect(alertProtection({...snapshot(), hosts, alerts: ntfy})).toMatchObject({brief});
});
