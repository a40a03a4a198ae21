import {expect} from 'vitest';
import {planOf} from '../../lab/lab.ts';
import {answerQuestions, createCluster} from '../../robot/whole-way.ts';
import {backToTheTable, lab, output, phone, printed, theConsole, typed} from './person.ts';
import {ask, untilSettled} from './servers.ts';

/** Accepts the wizard's defaults and presses B, unless an earlier chapter has. */
export async function bootstrapOnce(): Promise<void> {
  if ((await typed('test -e pgaf.yaml')).exitCode === 0) return;
  const robot = theConsole();
  const hosts = lab.nodes.map(({host}) => host);
  await answerQuestions(robot, hosts, screen => screen.includes('Enter writes the file'), phone.url);
  if (planOf(lab.name).suite === 'trixie') {
    robot.type(`${/(\d+) {2}PostgreSQL /.exec(robot.screen())?.[1]}\r`);
    await robot.waitFor('or a custom image');
    robot.type('17\r');
    await robot.waitFor(/PostgreSQL +17,/);
  }
  await answerQuestions(robot, hosts, screen => screen.includes('press B'));
  await createCluster(robot);
  expect(robot.screen()).toContain('✔ done after');
  expect(String(robot.transcript())).not.toContain('DOWN');
  await backToTheTable();
}

const tables = `create table customer (id int primary key, name text);
  insert into customer select id, 'Müller ' || id from generate_series(1, 50000) id;
  create table coupon as select id, random() as discount from generate_series(1, 100) id;
  create table invoice (id int primary key, customer int, body text);
  insert into invoice select id, id % 50000, repeat(md5(id::text), 24) from generate_series(1, 250000) id;
  create table orders (id uuid primary key)`;

/** Runs SQL as the application's user. */
export async function sql(statements: string): Promise<string> {
  return output(`psql -XqAt '${await printed('connect psql')}' -c "${statements}"`);
}

/** Gives the database more than 200 MB, unless an earlier chapter has. */
export async function importOnce(): Promise<void> {
  const {primary} = await untilSettled();
  if ((await ask(primary, "select to_regclass('orders')")) === '') await sql(tables);
  expect(Number(await ask(primary, "select pg_database_size('orders')"))).toBeGreaterThan(200e6);
}
