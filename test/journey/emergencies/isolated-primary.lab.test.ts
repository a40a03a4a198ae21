import {expect} from 'vitest';
import {waitUntil} from '../../lab/wait.ts';
import {commits, nextCommit} from '../cast/application.ts';
import {chapter} from '../cast/chapter.ts';
import {lab, minutes, pgaf, printed, status, typed} from '../cast/person.ts';
import {ask, untilSettled} from '../cast/servers.ts';

chapter('a primary that is isolated with its monitor refuses the retry of an unreplicated row', async roles => {
  const isolated = roles.besideMonitor;
  if (roles.primary !== isolated) await pgaf(`promote ${isolated.name} --yes`);
  await untilSettled();
  const pinned = (await printed('connect psql')).replace(/@[^/]+/, `@${isolated.host}`).replace('read-write', 'any');
  const save = () => typed(`psql -X '${pinned}' -c "insert into orders values ('${id}') on conflict do nothing"`);
  const id = crypto.randomUUID();
  for (const {host} of lab.nodes) if (host !== isolated.host) await lab.fault('partition', isolated.host, host);
  const isolatedAt = Date.now();

  expect(await save()).toMatchObject({exitCode: 2});
  expect(await save()).toMatchObject({exitCode: 1, stderr: expect.stringContaining('read-only transaction')});
  const {verdict, findings} = await status();
  console.log(`  ${verdict.summary}\n  ${findings[0].title}: ${findings[0].remedy}`);
  expect(verdict).toMatchObject({writable: false});
  expect(findings.map(({code}: {code: string}) => code)).not.toContain('read-only');
  expect(commits.filter(({sentAt}) => sentAt > isolatedAt)).toEqual([]);

  await lab.fault('heal');
  const healedAt = Date.now();
  console.log(`  writes again ${((await nextCommit()).at - healedAt) / 1000} s after the partition`);
  const hasRow = async () => (await ask(roles.standby, `select count(*) from orders where id = '${id}'`)) === '1';
  await waitUntil('a standby has the row', minutes, hasRow, 500);
  await pgaf('switchover --yes');
});
