import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {keptPane} from '../../../source/console/pane/kept-pane.ts';
import {usualPane} from '../../../source/console/pane/pane-choice.ts';
import {consoleOnSnapshots} from '../console-on-snapshots.ts';

function folder(): string {
  const path = mkdtempSync(join(tmpdir(), 'pgaf-pane-'));
  onTestFinished(() => rmSync(path, {recursive: true}));
  return path;
}

test('the next console opens the tab and the size that were chosen', () => {
  const path = folder();
  consoleOnSnapshots({pane: keptPane(path)}).press(']', 'z');
  expect(consoleOnSnapshots({pane: keptPane(path)}).state().pane).toEqual({tab: 'log', size: 'large'});
});

test.each(['', '\0\0', '[]', '{"tab": "of a later version"}'])('the file %j gives the usual pane', text => {
  const path = folder();
  writeFileSync(join(path, 'pane.json'), text);
  expect(keptPane(path).choice).toEqual(usualPane);
});
