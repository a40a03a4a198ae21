import {mkdtempSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test, vi} from 'vitest';
import {anEntry} from '../../logs/an-entry.ts';
import {at, host, postgresReading, snapshot} from '../../snapshots/snapshot.ts';
import {consoleOnSnapshots} from '../console-on-snapshots.ts';

const patience = {timeout: 60_000, interval: 10};

test('keys change what the log shows: 1 to 9, 0 and tab the sources, v the level, t the time, w the wrapping', () => {
  const cluster = consoleOnSnapshots();
  cluster.press('L');
  const shown = () => cluster.state().logPane?.sources.map(({isShown}) => isShown);
  const afterKeys = ['2', '3', '0', 'tab', 'tab'].map(key => {
    cluster.press(key);
    return shown();
  });
  expect(afterKeys).toEqual([
    [true, false, true],
    [true, false, false],
    [true, true, true],
    [true, false, false],
    [false, true, false],
  ]);
  const pane = () => cluster.state().logPane;
  const levels = [1, 2, 3].map(() => {
    cluster.press('v');
    return pane()?.level;
  });
  expect(levels).toEqual(['warning', 'error', undefined]);
  const times = [1, 2, 3].map(() => {
    cluster.press('t');
    return pane()?.time;
  });
  expect(new Set(times)).toEqual(new Set(['local', 'utc', 'relative']));
  const before = pane()?.wrap;
  cluster.press('w');
  expect(pane()?.wrap).toBe(before !== true);
});

test('space pauses the log; pressed again after a move, it stays at the same line and loses nothing', () => {
  const cluster = consoleOnSnapshots();
  cluster.press('l');
  const pane = cluster.running.logPane();
  const write = (from: number, to: number) => {
    for (let index = from; index < to; index++) pane?.add(anEntry(at + index, {message: `line ${index}`}), 0, false);
  };
  write(0, 50);
  cluster.press('space');
  write(50, 100);
  cluster.press('k', 'k', 'space');
  expect(cluster.state().logPane).toMatchObject({following: false, lines: 100});
  expect(pane?.current()?.message).toBe('line 47');
  cluster.press('f');
  expect([cluster.state().logPane?.following, pane?.current()?.message]).toEqual([true, 'line 99']);
});

test('times of a host whose clock is wrong are corrected, unless :clocks off is typed', async () => {
  const postgres = {value: postgresReading(2, {serverTime: at + 90_000}), at: at - 400, source: 'psql pg_node2@vm2'};
  const cluster = consoleOnSnapshots({snapshot: snapshot({hosts: [host(1), host(2, {postgres}), host(3)]})});
  cluster.press('L');
  const entries = () => cluster.running.logPane()?.window(100).entries ?? [];
  const remarks = () => entries().flatMap(({component, message}) => (component === 'pgaf' ? [message] : []));
  expect(remarks()).toEqual([expect.stringMatching(/the clock of vm2 is 90 s ahead of the others.*:clocks off/)]);

  /** All three containers write the same line at the same time by their own clocks. Returns how many seconds apart the lines are shown. */
  const apart = async (readings: number, second: number) => {
    const reads = () => cluster.executed.filter(({argv}) => argv.includes('logs'));
    await vi.waitFor(() => expect(reads()).toHaveLength(readings), patience);
    await cluster.says(`2026-01-15T03:12:${second}.000000000Z 03:12:${second} 1 INFO  line ${second}`);
    const found = () => entries().filter(({message}) => message === `line ${second}`);
    await vi.waitFor(() => {
      // Every key moves the clock of the console.
      cluster.press('t');
      expect(new Set(found().map(({source}) => source)).size).toBe(3);
    }, patience);
    const times = new Map(found().map(({source, order}) => [source, order]));
    return [0, 1, 2].map(source => ((times.get(source) ?? 0) - (times.get(0) ?? 0)) / 1000);
  };
  expect(await apart(3, 41)).toEqual([0, -90, 0]);
  cluster.press(':', ...'clocks off', 'enter');
  await vi.waitFor(() => expect(remarks().at(-1)).toContain('show as they were written'), patience);
  expect(await apart(6, 45)).toEqual([0, 0, 0]);
});

test(':save all also writes hidden lines, without passwords, and shows its progress', async () => {
  const cluster = consoleOnSnapshots();
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-save-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  cluster.press('l');
  const pane = cluster.running.logPane();
  for (let index = 0; index < 5000; index++)
    pane?.add(anEntry(at + index, {message: `line ${index} password=hunter2`}), 0, false);
  cluster.press('&', ...'line 7', 'enter');
  const notices = new Set<string | undefined>();
  cluster.running.store.subscribe(({notice}) => notices.add(notice?.text));
  const file = join(folder, 'all.log');
  cluster.press(':', ...`save all ${file}`, 'enter');
  await vi.waitFor(() => expect(cluster.state().notice?.text).toBe(`saved to ${file}`), patience);
  const text = readFileSync(file, 'utf8');
  expect(text.trimEnd().split('\n')).toHaveLength(5000);
  expect(text).not.toContain('hunter2');
  expect([...notices]).toContain(`saving to ${file}: 60 %`);
});
