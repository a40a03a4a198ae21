import {expect} from 'vitest';
import {commits} from '../cast/application.ts';
import {chapter} from '../cast/chapter.ts';
import {pgaf, printed} from '../cast/person.ts';
import {missingRows, untilSettled} from '../cast/servers.ts';

chapter(
  'a restore ends with a working application and a new backup on the VMs',
  async () => {
    const promised = [...commits];
    await pgaf('backup');
    await pgaf('teardown orders --yes');
    const since = Date.now();
    // The restored cluster lacks the later rows, so the application's log begins again.
    commits.length = 0;
    expect(await pgaf('restore latest --keep-password --yes')).toContain('A new backup is on');
    const [{folder, startedAt}] = JSON.parse(await printed('backup list --json'));
    expect(folder).toMatch(/^\S+:\/var\/lib\/postgres/);
    expect(Date.parse(startedAt)).toBeGreaterThan(since);
    expect(await missingRows((await untilSettled()).primary, promised)).toBe('0');
  },
  {testAlerts: 1},
);
