import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {Readable} from 'node:stream';
import {expect, onTestFinished, test, vi} from 'vitest';
import {openSavedLogs} from '../../../source/console/log/saved-logs.ts';
import {fileEndInput, fileInput, streamInput} from '../../../source/logs/saved/saved-log.ts';
import {healthy} from '../../screens/fixtures/assessments.ts';
import {frameText} from '../../screens/fixtures/frame-text.tsx';
import {seenWithEvents} from '../../screens/fixtures/snapshots.ts';
import {consoleState} from '../../screens/fixtures/states.ts';

test('a long saved log shows its end at once, then all of it, at the same place', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-saved-'));
  onTestFinished(() => rmSync(folder, {recursive: true, force: true}));
  const path = join(folder, 'long.log');
  const count = 40_000;
  const line = (index: number) => {
    const time = new Date(Date.UTC(2026, 0, 15) + index * 1000).toISOString().replace('T', ' ').replace('Z', ' UTC');
    return `${time} [42] LOG:  line ${index} password=hunter2\n`;
  };
  writeFileSync(path, Array.from({length: count}, (_, index) => line(index)).join(''));
  const counts: number[] = [];
  let hasMoved = false;
  const saved = {
    ...{inputs: [fileInput(path, Date.now, false)], end: fileEndInput(path, Date.now), follow: false, secrets: false},
    ...{passes: () => true, level: undefined, filter: undefined},
  };
  const {pane, feed} = openSavedLogs(saved, {now: Date.now, random: Math.random}, of => {
    const {lines} = of.state();
    if (lines > 0 && of.state().following && !hasMoved) {
      hasMoved = true;
      of.window(10);
      of.scroll(-5);
    }
    counts.push(lines);
  });
  await vi.waitFor(() => expect(pane.state().lines).toBe(count), {timeout: 60_000});
  expect(counts.find(lines => lines > 0)).toBeLessThan(count);
  expect(pane.state().following).toBe(false);
  pane.follow();
  expect(pane.current()?.message).toBe(`line ${count - 1} password=***`);
  pane.toTop();
  expect(pane.current()?.message).toBe('line 0 password=***');
  feed.close();
  pane.close();
});

test('a saved log without a line waits for no host', () => {
  const saved = {
    ...{inputs: [streamInput(Readable.from([]), Date.now)], end: undefined, follow: true, secrets: false},
    ...{passes: () => true, level: undefined, filter: undefined},
  };
  const {pane, feed} = openSavedLogs(saved, {now: Date.now, random: Math.random}, () => undefined);
  const state = consoleState(seenWithEvents, healthy, {screens: [{name: 'log'}], logPane: pane.state()});
  const frame = frameText(state, {columns: 100, rows: 24}, {log: pane});
  expect(frame).toContain('following');
  expect(frame).not.toContain('host');
  feed.close();
  pane.close();
});
