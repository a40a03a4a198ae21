import {expect} from 'vitest';
import {chapter} from '../cast/chapter.ts';
import {attempt, output, pgaf, printed} from '../cast/person.ts';

chapter("every command on the laptop takes the VMs' backup as the latest, and not its own empty one", async () => {
  const listed = async (): Promise<{name: string; folder: string; isFirst?: boolean; trial: unknown}[]> =>
    JSON.parse(await printed('backup list --json'));
  const backups = await listed();
  const [{name, folder} = {name: '', folder: ''}] = backups;
  console.log(await pgaf('backup list'));
  expect([folder, backups.at(-1)?.isFirst]).toEqual([expect.stringMatching(/^\S+:\/var\/lib\/postgres/), true]);

  expect(JSON.parse(await printed('connect --json')).lastBackup.place).toContain(name);
  expect((await attempt('restore latest --dry-run')).stdout).toContain(name);
  expect((await attempt('teardown orders --dry-run 2>&1')).stdout).toContain(name);
  const tried = JSON.parse(await printed('backup try --json'));
  expect(tried).toMatchObject({name, trial: {result: 'passed'}});
  expect((await listed()).find(each => each.name === name)?.trial).toEqual(tried.trial);

  expect(await attempt('backup restore latest')).toMatchObject({
    exitCode: 64,
    stderr: expect.stringContaining('pgaf restore latest'),
  });
  expect(await output('ls')).not.toContain('restore');
});
