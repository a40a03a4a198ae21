import {expect} from 'vitest';
import type {LabServer} from '../../lab/lab.ts';
import {waitUntil} from '../../lab/wait.ts';
import {chapter} from '../cast/chapter.ts';
import {lab, minutes, pgaf, status, theConsole} from '../cast/person.ts';
import {ask} from '../cast/servers.ts';

type Status = {findings: readonly {title: string; remedy: string}[]; nodes: readonly {reportAgeSeconds: number}[]};

const inVm = ({host}: LabServer, script: string) => lab.exec(host, ['sh', '-ec', script], {timeout: 2 * minutes});

/** Reads the status until `isOver`, and expects that nothing advises a restart. Returns the titles of all findings. */
async function titlesUntil(isOver: (seen: Status) => boolean | Promise<boolean>): Promise<readonly string[]> {
  const titles: string[] = [];
  const look = async () => {
    const seen: Status = await status();
    const {findings} = seen;
    for (const {title, remedy} of findings) expect.soft(`${title}. ${remedy}`).not.toMatch(/hangs|container restart/);
    titles.push(...findings.map(({title}) => title));
    return isOver(seen);
  };
  await waitUntil('the slow part is over', 8 * minutes, look, 10_000);
  console.log([...new Set(titles)].map(title => `  ${title}`).join('\n'));
  return titles;
}

chapter('a clone over a slow link shows its progress, and ends as done', async ({primary, standby}) => {
  await lab.fault('throttle', standby.host, '11');
  let hasEnded = false;
  const command = pgaf(`reclone ${standby.name} --yes`).finally(() => {
    hasEnded = true;
  });
  const hasten = "select 'checkpoint' from pg_stat_progress_basebackup where backup_total is null \\gexec";
  const [printed, titles] = await Promise.all([
    command,
    titlesUntil(() => ask(primary, hasten).then(() => hasEnded)),
    theConsole().waitFor(new RegExp(`${standby.name} .* copy \\d+ %`), 3 * minutes),
  ]);
  console.log(printed);
  const progress = new RegExp(`${standby.name} copies the data: \\d+ % of \\d+ MB, about \\d+ (s|min) left`);
  expect(printed).toMatch(progress);
  expect(titles.join('\n')).toMatch(progress);
});

/** A control group of version 1 or 2 that gets 1 ms of CPU in 200 ms. */
const group = 'cd /sys/fs/cgroup/cpu 2>/dev/null || cd /sys/fs/cgroup; mkdir -p slow-replay; cd slow-replay';
const slowDown = `${group}
  if [ -e cpu.max ]; then echo 1000 200000 >cpu.max; else echo 200000 >cpu.cfs_period_us; echo 1000 >cpu.cfs_quota_us; fi
  until pgrep -f '^postgres: .*startu[p]' >cgroup.procs; do sleep 0.02; done`;
const speedUp = `${group}; for pid in $(cat cgroup.procs); do echo "$pid" >../cgroup.procs; done; cd ..; rmdir slow-replay`;

chapter('a crash recovery outlasts the budget of a start, and ends as done', async ({primary, standby}) => {
  const untilReplayed = async () => {
    const end = await ask(primary, 'select pg_current_wal_lsn()');
    await waitUntil('the standby has the WAL', 2 * minutes, async () => {
      return (await ask(standby, `select pg_last_wal_replay_lsn() >= '${end}'`)) === 't';
    });
  };
  await ask(primary, 'checkpoint');
  await untilReplayed();
  await ask(standby, 'checkpoint');
  // A standby that has replayed a DROP must replay that far again before it opens.
  await ask(
    primary,
    'create table filler (id int); insert into filler select generate_series(1, 2500000); drop table filler',
  );
  await untilReplayed();
  await inVm(standby, `docker kill ${standby.container}`);
  const slowed = inVm(standby, slowDown);
  const command = pgaf(`container start ${standby.name} --yes`);
  const slowPart = async () => {
    expect(await slowed).toMatchObject({exitCode: 0});
    return titlesUntil(({nodes}) => nodes.some(({reportAgeSeconds}) => reportAgeSeconds > 180));
  };
  const [printed, titles] = await Promise.all([command, slowPart().finally(() => inVm(standby, speedUp))]);
  console.log(printed);
  const progress = new RegExp(`${standby.name} replays its WAL: \\d+ % of \\d+ MB, about \\d+ (s|min) left`);
  expect(printed).toMatch(progress);
  expect(printed).not.toContain('taking longer');
  expect(titles.join('\n')).toMatch(progress);
});
