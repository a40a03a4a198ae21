import {spawnSync} from 'node:child_process';
import {setTimeout as sleep} from 'node:timers/promises';
import {primaryOf} from '../../lab/clients/witness.ts';
import type {Lab} from '../../lab/lab.ts';
import {openShop, type Shop} from '../../lab/truth/shop.ts';
import {inContainer, sql} from '../../lab/truth/trouble.ts';
import {waitUntil} from '../../lab/wait.ts';
import {isFirstScreen} from '../../robot/driver/cluster-table.ts';
import {openRobot, type Robot} from '../../robot/driver/robot.ts';
import {cpuSeconds} from '../process-usage.ts';
import type {Measure} from '../report.ts';
import {showsWholeTable} from '../screen-marks.ts';
import {type Subject, whileOpen} from '../subject.ts';
import {measureKeys} from './keys.ts';

const [sessions, waiting] = [1000, 500];
const measuredSeconds = 20;
const patience = 120_000;

/** Measures the sessions screen with 1,000 sessions of which 500 wait, and pg_activity if it is installed. Restarts every node of the lab. */
export async function measureSessions(lab: Lab, consoleProgram: Subject): Promise<Measure[]> {
  await allowConnections(lab, sessions + 100);
  const shop = await openShop(lab, await primaryOf(lab));
  try {
    await pileUp(shop);
    const ours = await whileOpen(consoleProgram, 120, 35, robot => ofConsole(robot, shop));
    const theirs = spawnSync('pg_activity', ['--version']).status === 0 ? await ofPgActivity(shop) : undefined;
    const note = `${sessions} sessions, ${waiting} wait; ${theirs === undefined ? 'pg_activity is not installed' : 'budget: pg_activity'}`;
    const beside = (budget: number | undefined) => ({note, ...(budget === undefined ? {} : {budget})});
    return [
      {
        what: 'sessions: from the key a to the first list',
        unit: 'ms',
        console: ours.afterKey,
        ...beside(theirs?.first),
      },
      {what: 'sessions: from the start to the first list', unit: 'ms', console: ours.first, ...beside(theirs?.first)},
      {
        what: 'sessions: CPU on the server for the screen',
        unit: '%',
        console: ours.open - ours.closed,
        ...beside(theirs?.cpu),
      },
      {
        what: 'sessions: CPU on the server for the screen and the verdict',
        unit: '%',
        console: ours.open,
        ...beside(theirs?.cpu),
      },
      {what: 'sessions: key to paint, median', unit: 'ms', isKey: true, console: ours.keys.median},
    ];
  } finally {
    await shop.closeAll();
  }
}

/** The standbys first: one with a lower value than its primary stops replaying. pg_autoctl starts PostgreSQL again. */
async function allowConnections(lab: Lab, count: number): Promise<void> {
  const {name} = await primaryOf(lab);
  for (const node of lab.nodes.toSorted((one, other) => Number(one.name === name) - Number(other.name === name))) {
    await sql(lab, node, `alter system set max_connections = ${count}`);
    await inContainer(lab, node, 'pg_ctl', 'stop', '--mode', 'fast', '--no-wait');
    await waitUntil(
      'PostgreSQL is back',
      patience,
      async () => (await sql(lab, node, 'show max_connections').catch(String)) === `${count}`,
    );
  }
  await lab.restore();
}

async function pileUp(shop: Shop): Promise<void> {
  await shop.inData(
    "sed -i '1i host till till all trust' pg_hba.conf && sed -i '1i host postgres till all trust' pg_hba.conf && pg_ctl -s reload",
  );
  await shop.admin('postgres', 'alter role till superuser');
  await (await shop.open()).query('begin; table till');
  for (let count = 1; count < sessions; count += 1) {
    const statement =
      count === 1 ? 'alter table till add more int' : count <= waiting ? 'insert into till default values' : 'select 1';
    void (await shop.open()).query(statement).catch(() => undefined);
  }
}

async function ofConsole(robot: Robot, shop: Shop) {
  const startedAt = performance.now();
  await robot.waitFor(showsWholeTable(shop.lab.nodes.map(({name}) => name)), patience);
  robot.press('a');
  const first = (await robot.waitFor('insert into till', patience)) - startedAt;
  robot.press('esc');
  await robot.waitFor(isFirstScreen);
  const closed = await serverCpu(shop, 'pgaf');
  const pressedAt = performance.now();
  robot.press('a');
  const afterKey = (await robot.waitFor('insert into till', patience)) - pressedAt;
  const open = await serverCpu(shop, 'pgaf');
  const keys = await measureKeys(robot, ['j'], each => /^▶\S+ +[└ ]*\d+/m.exec(each.screen())?.[0] ?? '', 40);
  return {first, afterKey, closed, open, keys};
}

/** Measures pg_activity in its first view, which lists the running queries but not who blocks them. */
async function ofPgActivity(shop: Shop): Promise<{first: number; cpu: number}> {
  const address = shop.lab.hosts().find(({name}) => name === shop.primary.host)?.address ?? '';
  const startedAt = performance.now();
  const robot = openRobot({
    command: 'pg_activity',
    args: ['-h', address, '-p', `${shop.primary.port}`, '-U', 'till'],
    columns: 160,
    rows: 35,
  });
  try {
    const first = (await robot.waitFor(/insert into|alter table/, patience)) - startedAt;
    return {first, cpu: await serverCpu(shop, 'pg_activity')};
  } finally {
    await robot.close();
  }
}

/** The CPU use of an application's oldest server process, relative to one core. */
async function serverCpu(shop: Shop, application: string): Promise<number> {
  const pid = await shop.admin(
    'postgres',
    `select pid from pg_stat_activity where application_name = '${application}' order by backend_start limit 1`,
  );
  const used = async () => ({seconds: cpuSeconds(await shop.inData(`cat /proc/${pid}/stat`)), at: performance.now()});
  const before = await used();
  await sleep(measuredSeconds * 1000);
  const after = await used();
  return ((after.seconds - before.seconds) / ((after.at - before.at) / 1000)) * 100;
}
