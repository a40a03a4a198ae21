import {expect} from 'vitest';
import type {Lab} from './lab.ts';

/** The lines of the monitor's PostgreSQL log that report a crashed backend. A crash shows nowhere else. */
export async function endedBySignal(lab: Lab): Promise<readonly string[]> {
  const {host, container} = lab.monitor;
  const {exitCode, stdout, stderr} = await lab.dockerExec(host, container, ['sh', '-c', 'cat "$PGDATA"/log/*.log']);
  if (exitCode !== 0) throw new Error(stderr);
  expect(stdout).toContain('Setting goal state');
  return stdout.split('\n').filter(line => /was terminated by signal/.test(line));
}
