import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {expect, onTestFinished, test} from 'vitest';

const program = `
import {spawn} from 'node:child_process';
import {endWithChildren} from '${new URL('../scripts/end-with-children.ts', import.meta.url).href}';
endWithChildren();
spawn('sh', ['-c', 'echo waits; exec sleep 600'], {stdio: 'inherit'});`;

test.each([
  ['SIGTERM', 143],
  ['SIGHUP', 129],
] as const)('%s to the test run alone also ends what it has started', async (signal, status) => {
  const run = spawn(process.execPath, ['--input-type=module', '-e', program], {
    stdio: ['ignore', 'pipe', 'inherit'],
    detached: true,
  });
  onTestFinished(() => {
    try {
      if (run.pid !== undefined) process.kill(-run.pid, 'SIGKILL');
    } catch {
      // No process is left to kill.
    }
  });
  await once(run.stdout, 'data');
  run.kill(signal);
  // The output closes only when the last process that holds it has exited.
  expect(await once(run, 'close')).toEqual([status, null]);
});
