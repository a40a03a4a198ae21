import {setImmediate} from 'node:timers/promises';
import {expect, test} from 'vitest';
import {afterFrames} from '../../../source/commands/console/after-frames.ts';
import {consoleOnSnapshots} from '../../console/console-on-snapshots.ts';

function start() {
  const {store} = consoleOnSnapshots().running;
  const changes = afterFrames(store);
  const heard: string[] = [];
  changes.subscribe((state, before) => {
    if (state.selectedNode !== before.selectedNode) heard.push(`${before.selectedNode} to ${state.selectedNode}`);
  });
  return {changes, heard, select: (selectedNode: string) => store.setState({selectedNode})};
}

test('the log and the recording hear every change in order, after the frame', async () => {
  const {heard, select} = start();
  select('one');
  select('two');
  await new Promise(resolve => process.nextTick(resolve));
  expect(heard).toEqual([]);
  await setImmediate();
  expect(heard).toEqual(['undefined to one', 'one to two']);
});

test('a console that closes passes on its last change once, and no later one', async () => {
  const {changes, heard, select} = start();
  select('one');
  changes.end();
  expect(heard).toEqual(['undefined to one']);
  select('two');
  await setImmediate();
  expect(heard).toHaveLength(1);
});
