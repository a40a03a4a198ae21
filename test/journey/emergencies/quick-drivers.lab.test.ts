import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {assert, expect} from 'vitest';
import {frameworkNamed} from '../../../source/connect/frameworks.ts';
import {installDrivers, writers} from '../../connect/clients.ts';
import {must, plainEnvironment} from '../../lab/command.ts';
import {waitUntil} from '../../lab/wait.ts';
import {longestGap} from '../cast/application.ts';
import {chapter} from '../cast/chapter.ts';
import {sql} from '../cast/first-cluster.ts';
import {lab, minutes, onTerminal, printed} from '../cast/person.ts';
import {ask, power} from '../cast/servers.ts';

const names = ['python', 'java'] as const;
const tunedOf = (name: string) => frameworkNamed(name)?.tuned ?? assert.fail(name);

/** The laptop lends its network. It may have started before the drivers were installed. */
const onLaptop = (argv: readonly string[]) =>
  lab.argvInside('laptop', argv)?.filter(word => word !== '--mount' && word !== '--pid') ?? [];

chapter('psycopg and JDBC write again in the time of a failover, without a router', async ({primary, standby}) => {
  await installDrivers();
  const robot = onTerminal('connect java', {rows: 40});
  await robot.waitFor(/127\.0\.0\.1:\d+[\s\S]*tcp_retries2=5[\s\S]*connect --all/, minutes);
  console.log(robot.screen());
  await robot.exit;

  const login = JSON.parse(await printed('connect --json --show-password'));
  const {sysctls} = tunedOf('java');
  const before = await must(onLaptop(['sysctl', ...sysctls.map(each => each.replace(/=.*/, ''))]));
  await sql('create table beat (client text, server inet default inet_server_addr(), at timestamptz default now())');
  await must(onLaptop(['sysctl', '-w', ...sysctls]));
  const children = names.map(name => {
    // The first statement is silent for longer than a dead server may be.
    const statements = ['select pg_sleep(20)', `insert into beat values ('${name}')`];
    const [command = '', ...words] = onLaptop([...writers[name], tunedOf(name).setting(login), ...statements]);
    const child = spawn(command, words, {env: plainEnvironment, stdio: ['ignore', 'ignore', 'inherit']});
    return {child, closed: once(child, 'close')};
  });
  const untilWrittenOn = (servers: number) => {
    const clients = `select from beat group by client having count(distinct server) = ${servers}`;
    const haveBoth = async () => (await ask(standby, `select count(*) from (${clients}) clients`)) === '2';
    return waitUntil(`both write on ${servers} servers`, 2 * minutes, haveBoth, 1000);
  };
  try {
    await untilWrittenOn(1);
    const since = Date.now();
    await power('off', primary);
    const {seconds} = await longestGap(since);
    await untilWrittenOn(2);
    for (const name of names) {
      const gaps = `select at - lag(at) over (order by at) as gap from beat where client = '${name}'`;
      const gap = Number(await ask(standby, `select extract(epoch from max(gap)) from (${gaps}) gaps`));
      console.log(`  ${name}: ${gap} s without writes; the router: ${seconds} s`);
      expect.soft(gap).toBeLessThan(seconds + 5);
    }
  } finally {
    for (const {child} of children) child.kill();
    await Promise.all(children.map(({closed}) => closed));
    await must(onLaptop(['sysctl', '-w', ...before.replaceAll(' ', '').trim().split('\n')]));
    await sql('drop table beat');
  }
});
