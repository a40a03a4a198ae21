import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, afterEach, beforeEach, expect, it} from 'vitest';
import {ended, spawnPgaf} from '../commands/run-pgaf.ts';
import {expectToSettle} from '../lab/expect-to-settle.ts';
import type {Lab} from '../lab/lab.ts';

/** The monitor has other rules for two data nodes than for three. */
export function maintainsTwoNodes(lab: () => Lab): void {
  const home = mkdtempSync(join(tmpdir(), 'pgaf-two-nodes-'));
  let primary = '';
  let standby = '';

  beforeEach(async () => {
    primary = await nodeIn('primary');
    standby = await nodeIn('secondary');
  });
  afterEach(() => expectToSettle(lab()));
  afterAll(() => rmSync(home, {recursive: true, force: true}));

  it('maintenance of the primary ends when the other node accepts writes, and leaves no lock', async () => {
    expect(await done('maintenance', 'on', primary, '--allow-failover')).toContain(`:maintenance off ${primary}`);
    expect(await nodeIn('wait_primary')).toBe(standby);
    expect(await done('maintenance', 'off', primary)).toContain('secondary');
  });

  it('the standby is stopped only from maintenance, so that no commit waits', async () => {
    expect(await refused('container', 'stop', standby)).toContain(`pgaf maintenance on ${standby} first`);
    await done('maintenance', 'on', standby);
    await done('container', 'stop', standby);
    await done('container', 'start', standby);
    await done('maintenance', 'off', standby);
  });

  it('a stop of the primary’s container ends when the other node accepts writes', async () => {
    expect(await done('container', 'stop', primary)).toContain(`:container start ${primary}`);
    expect(await nodeIn('wait_primary')).toBe(standby);
    await done('container', 'start', primary);
  });

  async function nodeIn(state: string): Promise<string> {
    const nodes = await lab().waitFor(
      rows => rows.some(row => row.current_group_state === state && row.assigned_group_state === state),
      60_000,
    );
    return nodes.find(row => row.current_group_state === state)?.nodename ?? '';
  }

  /** Expects exit status 0 and returns the message. */
  async function done(...words: readonly string[]): Promise<string> {
    const run = await pgaf(words);
    expect(run.exitCode, run.stderr).toBe(0);
    return JSON.parse(run.stdout).message;
  }

  async function refused(...words: readonly string[]): Promise<string> {
    const {exitCode, stderr} = await pgaf(words);
    expect(exitCode, stderr).toBe(4);
    return stderr;
  }

  function pgaf(words: readonly string[]) {
    return ended(spawnPgaf(home, ...words, '--yes', '--json', '--config', lab().configFile));
  }
}
