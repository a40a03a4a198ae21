import {expect} from 'vitest';
import {expectAccounts, failoverSeconds} from './cast/accounts.ts';
import {longestGap} from './cast/application.ts';
import {chapter} from './cast/chapter.ts';
import {lab, minutes} from './cast/person.ts';
import {ask, untilSettled} from './cast/servers.ts';

const kills = {
  PostgreSQL: 'docker exec "$0" pkill -KILL -x postgres',
  pg_autoctl: 'kill -KILL "$(docker inspect --format {{.State.Pid}} "$0")"',
};

for (const [program, kill] of Object.entries(kills))
  chapter(`${program} crashes on the primary, and writes stop no longer than in a failover`, async ({primary}) => {
    const since = Date.now();
    expect(await lab.exec(primary.host, ['sh', '-c', kill, primary.container])).toMatchObject({exitCode: 0});
    const hasRestarted = () => ask(primary, `select pg_postmaster_start_time() > to_timestamp(${since / 1000})`);
    await expect.poll(hasRestarted, {timeout: 3 * minutes, interval: 1000}).toBe('t');
    // The restarted primary may commit for a moment, although the monitor has begun a failover.
    await untilSettled();
    const gap = await longestGap(since);
    expect.soft(gap.seconds).toBeLessThan(failoverSeconds);
    await expectAccounts(gap);
  });
