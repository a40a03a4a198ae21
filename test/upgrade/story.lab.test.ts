import {existsSync, readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, beforeAll, expect, test} from 'vitest';
import {parseDocument} from 'yaml';
import {startServe} from '../serve/run-serve.ts';
import {type UpgradeLab, upgradeLab} from './upgrade-lab.ts';

// One story, in order.
const patience = 1_800_000;
let on: UpgradeLab;

beforeAll(async () => {
  on = await upgradeLab({rows: 1000});
}, patience);
afterAll(() => on.down());

/** Starts the night watch. The returned function gives its messages so far. */
async function watch() {
  const [file, sent] = [join(on.home, 'watch.yaml'), join(on.home, 'sent.jsonl')];
  const document = parseDocument(readFileSync(on.file, 'utf8'));
  document.setIn(['clusters', 0, 'notify'], [{command: ['sh', '-c', 'cat >>"$0"', sent]}]);
  writeFileSync(file, document.toString());
  await startServe(on.home, file, '--listen', 'off').says(/healthy/i);
  return () => (existsSync(sent) ? readFileSync(sent, 'utf8') : '');
}

test(
  'an upgrade keeps every row, pages nobody, holds up other actions, and records the command of each host',
  async () => {
    await on.done('upgrade', '--to', '17', '--rehearse');
    await on.done('backup');
    const [checksum, messages] = [await on.checksum(), await watch()];
    // This index cannot be rebuilt while the row exists.
    await on.sql(`create table broken (name text); create function fails(text) returns text immutable return $1;
      create index on broken (fails(name)); insert into broken values ('a');
      create or replace function fails(text) returns text immutable return $1::int::text`);
    await on.killAt('and is alone', '--to', '17');

    const {findings} = JSON.parse((await on.pgaf('status', '--json')).stdout);
    expect(findings).toMatchObject([{code: 'upgrade-under-way'}]);
    const started = await on.pgaf('container', 'restart', 'pg_node1', '--yes', '--force');
    expect(started).toMatchObject({exitCode: 4, stderr: expect.stringContaining('`pgaf upgrade` continues it')});

    const {exitCode, stderr} = await on.pgaf('upgrade', '--yes');
    expect([exitCode, stderr]).toEqual([
      1,
      expect.stringContaining('runs PostgreSQL 17, but its aftercare has failed'),
    ]);
    expect(stderr).not.toContain('--back');
    await on.sql('drop table broken');
    expect(await on.done('upgrade', '--yes')).toContain('pgaf upgrade --delete-old');
    await on.writer.untilItWrites();
    expect([await on.major(), await on.checksum(), await on.lostRows()]).toEqual(['17', checksum, []]);
    await expect.poll(messages, {timeout: patience}).toContain('planned action');
    expect(messages()).not.toMatch(/"urgent"|container start|cold start|compose up/);

    const lines = (await on.pgaf('audit', '--json', '-n', '50')).stdout.trim().split('\n');
    const steps = lines.map(line => JSON.parse(line)).flatMap(({action, steps}) => (action === 'upgrade' ? steps : []));
    const stops = steps.filter(({argv}) => /stop -t 600 pg_node/.test(argv.join(' ')));
    expect(new Set(stops.map(({host}) => host))).toEqual(new Set(['vm1', 'vm2', 'vm3']));
  },
  patience,
);

test(
  'the old data is deleted on every host',
  async () => {
    await on.done('upgrade', '--delete-old', '--yes');
    for (const {host, container} of [...on.lab.nodes, on.lab.monitor])
      expect((await on.lab.dockerExec(host, container, ['sh', '-c', 'ls ~'])).stdout).not.toContain('upgrade');
  },
  patience,
);
