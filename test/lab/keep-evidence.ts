import {writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {beforeEach} from 'vitest';
import {evidenceOf} from './evidence.ts';
import {beforeRestore, openedLabs} from './lab.ts';
import {repositoryDirectory} from './places.ts';

// Runs with each file that has a lab. The lab is removed at the end, so a test that fails saves what the cluster has logged in its time.

beforeEach(({task}) => {
  const since = new Date().toISOString();
  let saving: Promise<void> | undefined;
  const saveIfFailed = async () => {
    if (task.result?.state !== 'fail') return;
    saving ??= save(task.fullName, since);
    await saving;
  };
  beforeRestore.add(saveIfFailed);
  return async () => {
    beforeRestore.delete(saveIfFailed);
    await saveIfFailed();
  };
});

async function save(title: string, since: string): Promise<void> {
  for (const lab of openedLabs()) {
    const file = join(repositoryDirectory, `failed-${lab.name}-${Date.now()}.log`);
    writeFileSync(file, `${title}\n\n${await evidenceOf(lab, since)}`);
    console.error(`The events and logs of lab ${lab.name} are in ${file}`);
  }
}
