import {createHash} from 'node:crypto';
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {runTestRestore} from '../../source/backup/check/run-test-restore.ts';
import {description} from './description.ts';
import {type Answer, mockHost} from './mock-host.ts';

/** Tries a backup on a host whose test restore ends as given. */
async function tried(end: Answer, {availableMb = 4096, data = 'data'} = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-backup-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const sha256 = createHash('sha256').update('data').digest('hex');
  const files = description.files.map(({name}) => ({name, bytes: 4, sha256}));
  for (const {name} of files) writeFileSync(join(folder, name), data);
  const host = mockHost('vm2', command => {
    if (command.includes('--name pgaf-trial')) return end;
    if (command.includes('stat -c %u')) return {stdout: '0 999 /data\n'};
    if (command.includes('meminfo')) return {stdout: `MemAvailable:   ${availableMb * 1024} kB\n`};
    if (command.includes('--entrypoint df')) return {stdout: 'overlay 1000000 1 900000 1% /\n'};
    return {stdout: command.includes('current_user') ? 'postgres\n' : 'sha256:1\n'};
  });
  const node = {node: 'pg_node2', host: 'vm2', container: 'pg_node2', port: 5432, role: 'standby'} as const;
  let seconds = 0;
  const outcome = await runTestRestore({name: 'one', folder, description: {...description, files}}, [node], {
    ...{host: () => host.connection, docker: () => ['docker'], mark: 'abc', signal: new AbortController().signal},
    ...{bytesPerSecond: undefined, progress: () => undefined, now: () => new Date(1000 * seconds++)},
  });
  return {outcome, last: host.commands.at(-1)};
}

test('a test restore runs as the owner of the data, without a network, and with half of the available memory', async () => {
  const {outcome, last} = await tried({stdout: '', stderr: 'answered 2 12\n'}, {availableMb: 600});
  expect(outcome).toMatchObject({value: {result: 'passed', host: 'vm2', seconds: 1, databases: 2, tables: 12}});
  expect(last).toMatch(/^docker run --rm -i --network none .*--memory 314572800 .*--user 999 /);
  expect(last).toMatch(/ 15 7000000000000000001 postgres$/);
});

test('a host that is short of memory gets no test restore', async () => {
  const {outcome, last} = await tried({stdout: ''}, {availableMb: 500});
  expect(outcome).toMatchObject({
    problem: {message: 'vm2 has 500 MB of memory available, and a temporary container needs 512 MB'},
  });
  expect(last).toBe('cat /proc/meminfo');
});

test('a backup fails if PostgreSQL does not start on it', async () => {
  const {outcome} = await tried({stdout: '', exitCode: 10, stderr: 'a warning\nPostgreSQL did not start'});
  expect(outcome).toMatchObject({value: {result: 'failed', reason: 'PostgreSQL did not start'}});
});

test('a backup fails if a file has changed, and its container is removed', async () => {
  const {outcome, last} = await tried({stdout: ''}, {data: 'dada'});
  expect(outcome).toMatchObject({value: {result: 'failed', reason: expect.stringContaining('base.tar has changed')}});
  expect(last).toBe('docker rm --force --volumes pgaf-trial-abc');
});

test.each<[string, Answer]>([
  ['a full disk', {stdout: '', exitCode: 1, stderr: 'stopped, because the disk is nearly full'}],
  ['a killed container', {stdout: '', exitCode: 137}],
  ['a lost connection', {stdout: '', lost: {kind: 'closed', message: 'vm2 is gone'}}],
  ['an end without an answer', {stdout: ''}],
])('a test restore that ends with %s does not count against the backup', async (_what, end) => {
  expect((await tried(end)).outcome.ok).toBe(false);
});
