import {expect, test} from 'vitest';
import {lab, output} from './cast/person.ts';
import {power} from './cast/servers.ts';

test('a power cut in this lab loses what was not synced', async () => {
  const {host} = lab.monitor;
  await output('rm -f synced unsynced; echo synced >synced && sync synced . && echo unsynced >unsynced', host);
  await power('off', lab.monitor);
  await power('on', lab.monitor);
  expect(await output('cat *synced', host)).toBe('synced');
});
