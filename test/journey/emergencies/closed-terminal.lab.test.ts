import {expect} from 'vitest';
import {pgaf as program} from '../../bootstrap/watchers/first-user.ts';
import {commits} from '../cast/application.ts';
import {chapter} from '../cast/chapter.ts';
import {replaceAllVms} from '../cast/empty-vms.ts';
import {attempt, minutes, output, pgaf, status, theConsole, typed} from '../cast/person.ts';
import {missingRows, untilSettled} from '../cast/servers.ts';

/** Kills a command of pgaf when it has printed a step, and expects that the console and the status name the unfinished work. */
async function killAt(words: string, step: string, verb: string): Promise<void> {
  const hasStep = `grep -qE '^ *[0-9.]+ s .*${step}' killed.log`;
  await typed(
    `: >killed.log; ${program} ${words} --yes >>killed.log 2>&1 & until ${hasStep} || ! kill -0 $!; do sleep 0.1; done; kill -9 $!`,
  );
  expect(await output('cat killed.log')).toMatch(new RegExp(` s .*${step}`));
  await theConsole().waitFor(`pgaf ${verb} is unfinished`, minutes);
  const {stdout} = await attempt('status');
  console.log(`${step}\n${theConsole().screen()}`);
  expect(stdout).toContain(`pgaf ${verb} is unfinished`);
  expect(stdout).not.toMatch(/compose|nothing is created/);
}

async function repair(): Promise<void> {
  await pgaf('repair --yes');
  expect((await status()).findings).not.toContainEqual(expect.objectContaining({code: 'unfinished-work'}));
}

chapter('pgaf repair continues a killed apply --rolling', async () => {
  await output("sed -i 's|^\\( *\\)bootstrap:$|&\\n\\1  parameters: {max_worker_processes: 10}|' pgaf.yaml");
  await killAt('apply --rolling', 'stop PostgreSQL of pg_node', 'apply');
  await repair();
  expect(await pgaf('apply --rolling --plan')).toContain('Nothing to do');
});

chapter(
  'after the loss of all VMs, the cluster is gone, and pgaf repair continues a killed restore',
  async () => {
    const promised = [...commits];
    await pgaf('backup');
    await replaceAllVms();
    // The restored cluster lacks the later rows, so the application's log begins again.
    commits.length = 0;
    await theConsole().waitFor('the cluster is gone', 2 * minutes);
    await killAt('restore latest --keep-password', 'restore', 'restore');
    await killAt('repair', 'start pg_monitor', 'restore');
    await killAt('repair', 'start pg_node2', 'restore');
    await killAt('repair', 'start orders_router', 'restore');
    await repair();
    expect(await missingRows((await untilSettled()).primary, promised)).toBe('0');
  },
  {testAlerts: 1},
);
