import {expect, onTestFinished} from 'vitest';
import type {LabServer} from '../../lab/lab.ts';
import {waitUntil} from '../../lab/wait.ts';
import {commits} from './application.ts';
import {chapter} from './chapter.ts';
import {lab, minutes} from './person.ts';
import {ask, type Roles} from './servers.ts';

// Faults that hold an election at one step, so that no test depends on timing.

type Undo = () => Promise<void>;

let pending: Undo[] = [];

/** A chapter that ends its own faults also if it fails, and prints what the monitor has decided. */
export function electionChapter(title: string, play: (roles: Roles) => Promise<void>): void {
  chapter(title, async roles => {
    const last = await ask(lab.monitor, 'select max(eventid) from pgautofailover.event');
    const events = `select to_char(eventtime, 'HH24:MI:SS.FF1 ') || regexp_replace(description, 'node \\d+ "(\\w+)" \\([^)]*\\)', '\\1', 'gi')
      from pgautofailover.event where eventid > ${last} and description ~ '^(Setting goal|pgaf guard)' order by eventid`;
    onTestFinished(async () => console.log(await ask(lab.monitor, events)));
    try {
      await play(roles);
    } finally {
      await Promise.allSettled(pending.map(undo => undo()));
    }
  });
}

function undoneLater(undo: Undo): Undo {
  const once = async () => {
    await undo();
    pending = pending.filter(each => each !== once);
  };
  pending.push(once);
  return once;
}

export async function inContainer({host, container}: LabServer, script: string): Promise<void> {
  expect(await lab.dockerExec(host, container, ['sh', '-c', script])).toMatchObject({exitCode: 0});
}

async function untilMonitor(what: string, query: string): Promise<void> {
  await waitUntil(`the monitor ${what}`, 4 * minutes, async () => (await ask(lab.monitor, query)) === 't', 300);
}

/** Waits until the monitor's row of a node meets a condition in SQL. */
export function untilRow({name}: LabServer, condition: string): Promise<void> {
  const query = `select ${condition} from pgautofailover.node where nodename = '${name}'`;
  return untilMonitor(`says of ${name}: ${condition}`, query);
}

/** `docker logs` ends where a power cut has damaged the log, so this reads the file. */
export async function untilLogged({host, container}: LabServer, text: string, since: number): Promise<void> {
  const script = `grep -aF "$1" "$(docker inspect --format '{{.LogPath}}' "$0")"`;
  const isLogged = async () => {
    const {stdout} = await lab.exec(host, ['sh', '-c', script, container, JSON.stringify(text).slice(1, -1)]);
    return [...stdout.matchAll(/"time":"([^"]+)"/g)].some(([, time = '']) => Date.parse(time) >= since);
  };
  await waitUntil(`${container} logs "${text}"`, 2 * minutes, isLogged, 1000);
}

/** Adds a first line to pg_hba.conf or a last one to postgresql.auto.conf. Its removal works also while PostgreSQL is down. */
async function addLine(node: LabServer, file: string, command: string): Promise<Undo> {
  const edit = (script: string) =>
    inContainer(node, `sed -i "${script}" "$PGDATA/${file}" && sync -f "$PGDATA" && { pg_ctl reload || true; }`);
  await edit(`${command} # A fault.`);
  return undoneLater(() => edit('/# A fault.$/d'));
}

/** Unlike a partition, this does not cut the monitor on the same VM from anyone. */
export function rejectReplication(node: LabServer): Promise<Undo> {
  return addLine(node, 'pg_hba.conf', '1i host replication all all reject');
}

/** The node still reports. The monitor would take a refused login for a sign of health. */
export async function rejectHealthChecks({host, port}: LabServer): Promise<Undo> {
  const from = lab.hosts().find(({name}) => name === lab.monitor.host)?.address;
  const change = async (option: string) => {
    const rule = `iptables ${option} INPUT -p tcp -s ${from} --dport ${port} --syn -j REJECT`;
    expect(await lab.exec(host, ['sh', '-c', rule])).toMatchObject({exitCode: 0});
  };
  await change('-I');
  return undoneLater(() => change('-D'));
}

export function setParameter(node: LabServer, name: string, value: string): Promise<Undo> {
  return addLine(node, 'postgresql.auto.conf', `\\$a ${name} = '${value}'`);
}

/** Cuts a standby from the primary, until the application has committed rows that it lacks. */
export async function leaveBehind(primary: LabServer, standby: LabServer): Promise<void> {
  await lab.fault('partition', primary.host, standby.host);
  const id = await ask(lab.monitor, `select nodeid from pgautofailover.node where nodename = '${standby.name}'`);
  const sender = `pg_stat_replication where application_name = 'pgautofailover_standby_${id}'`;
  expect(await ask(primary, `select pg_terminate_backend(pid) from ${sender}`)).toBe('t');
  const before = commits.length;
  await waitUntil('the application commits 20 rows', minutes, () => commits.length >= before + 20, 50);
}

/** A standby that is left behind replays what it has at every start, and stops at the first commit that it fetches. */
export async function holdUpFetch(standby: LabServer): Promise<Undo> {
  await ask(standby, 'checkpoint; checkpoint');
  return setParameter(standby, 'recovery_min_apply_delay', '1h');
}
