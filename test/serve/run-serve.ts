import {expect, vi} from 'vitest';
import {ended, startPgafAt} from '../commands/run-pgaf.ts';

/** Starts the built `pgaf serve`. The end of the test kills it. */
export function startServe(home: string, config: string, ...argv: string[]) {
  const child = startPgafAt(home, 'serve', '--config', config, ...argv);
  const end = ended(child);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream?.on('data', chunk => {
      output += String(chunk);
    });
  }
  return {
    ended: end,
    output: () => output,
    says: (pattern: RegExp | string) => vi.waitFor(() => expect(output).toMatch(pattern), {timeout: 120_000}),
    closeOutput: () => void child.stdout?.destroy(),
    hangUp: () => void child.kill('SIGHUP'),
    stop(signal: NodeJS.Signals = 'SIGTERM') {
      child.kill(signal);
      return end;
    },
  };
}
