import {execFile} from 'node:child_process';
import {randomUUID} from 'node:crypto';
import {globSync} from 'node:fs';
import {setTimeout as rest} from 'node:timers/promises';
import {promisify} from 'node:util';
import pg from 'pg';
import {expect} from 'vitest';
import {watchAcknowledgements} from '../lab/clients/acknowledgements.ts';
import {primaryOf} from '../lab/clients/witness.ts';
import {movePrimary} from '../lab/faults/move-primary.ts';
import type {Lab, LabServer} from '../lab/lab.ts';
import {waitUntil} from '../lab/wait.ts';
import type {RoutedLab} from './routed-lab.ts';

export type RouterFault = 'switchover' | 'poweroff' | 'partition';

/** The longest time between two acknowledged writes of each client, in seconds, and how many writes a read-only node refused. `margin`: the seconds from the old primary's last answer to the first commit of the new one. */
export type MeasuredOutage = {seconds: Record<string, number>; readOnly: number; margin?: number};

const insert = (id: string) =>
  `insert into rows values ('${id}') returning left(pg_walfile_name(pg_current_wal_lsn()), 8) as timeline`;

/** One psql for each write, with the settings of application.env. Debian's wrapper around psql would take most of a core. */
function psqlClient({user, database, password}: RoutedLab['login'], place: string) {
  const env = {
    PATH: [...globSync('/usr/lib/postgresql/*/bin'), process.env.PATH].join(':'),
    PGUSER: user,
    PGDATABASE: database,
    PGPASSWORD: password,
    PGSSLMODE: 'require',
    PGCONNECT_TIMEOUT: '3',
  };
  return {
    write: async (id: string) =>
      (
        await promisify(execFile)('psql', ['-XAtq', '-d', place, '-c', insert(id)], {
          env,
          timeout: 5000,
          killSignal: 'SIGKILL',
        })
      ).stdout.trim(),
    end: async () => undefined,
  };
}

/** A pool of node-postgres with one host. It has no timeout and no code for failovers. */
function poolClient(login: RoutedLab['login'], host: string) {
  const pool = new pg.Pool({...login, host, port: 5000, ssl: {rejectUnauthorized: false}}).on('error', () => undefined);
  return {write: async (id: string) => String((await pool.query(insert(id))).rows[0].timeline), end: () => pool.end()};
}

/** Resolves with the time, by `performance.now()`, of the last answer that a client in the container of a node got before that stopped. */
async function lastAnswerOf(lab: Lab, {host, container}: LabServer): Promise<number> {
  const ask = String.raw`printf '%s\n' 'select extract(epoch from clock_timestamp()) * 1000 \watch 0.1' | psql -XAtq -d postgres`;
  const {stdout} = await lab.dockerExec(host, container, ['sh', '-c', ask], {timeout: 300_000});
  return Number(stdout.trim().split('\n').at(-1)) - performance.timeOrigin;
}

/** Makes the primary fail under four clients, and checks that no acknowledged row is lost and that no two nodes acknowledge. */
export async function playOutage(lab: Lab, routed: RoutedLab, fault: RouterFault): Promise<MeasuredOutage> {
  // The monitor would fail together with a primary on vm3.
  if ((await primaryOf(lab)).host === 'vm3') await movePrimary(lab, 'pg_node1');
  const old = await primaryOf(lab);
  await routed.untilRoutersKnow(old.container);
  const survivor = routed.addressOf(old.host === 'vm1' ? 'vm2' : 'vm1');
  const all = lab.hosts().map(({address}) => address);
  const clients = Object.entries({
    'psql, list of hosts': psqlClient(routed.login, `host=${all.join(',')} target_session_attrs=read-write`),
    'psql, router': psqlClient(routed.login, `host=${survivor} port=5000`),
    'node-postgres, router': poolClient(routed.login, survivor),
    'node-postgres, router beside the monitor': poolClient(routed.login, routed.addressOf('vm3')),
  }).map(([name, client]) => ({name, ...client, written: [] as {id: string; at: number; timeline: string}[]}));
  const readOnly: number[] = [];
  let isOver = false;
  const writing = clients.map(async ({name, write, written}) => {
    for (; !isOver; await rest(250)) {
      const id = randomUUID();
      await write(id).then(
        timeline => written.push({id, timeline, at: performance.now()}),
        error =>
          name.includes('router') &&
          /read-only|recovery is in progress/.test(String(error)) &&
          readOnly.push(performance.now()),
      );
    }
  });
  const lastAnswer = fault === 'partition' ? lastAnswerOf(lab, old) : undefined;
  const acknowledgements = watchAcknowledgements(lab);
  /** The nodes that acknowledged commits, in order, with one entry for each change of node. */
  const turns = () =>
    acknowledgements.all
      .filter(({waited}) => waited)
      .map(({node}) => node)
      .filter((node, index, nodes) => node !== nodes[index - 1]);
  try {
    await waitUntil('every client writes', 120_000, () => clients.every(({written}) => written.length > 1));
    await waitUntil('the old primary acknowledges', 120_000, () => turns().length > 0);
    const before = clients[0]?.written[0]?.timeline;
    if (fault === 'switchover') {
      const {exitCode, stderr} = await routed.pgaf('switchover', '--yes');
      expect(exitCode, stderr).toBe(0);
      const {container} = await primaryOf(lab);
      for (const {name} of lab.hosts()) expect(await routed.sends(name)).toMatch(`${container}|`);
    } else await lab.fault(fault, old.host);
    await waitUntil('every client writes again', 180_000, () =>
      clients.every(({written}) => written.at(-1)?.timeline !== before),
    );
    await waitUntil('the new primary acknowledges', 120_000, () => turns().length > 1);
  } finally {
    await lab.restore();
    isOver = true;
    await Promise.all([...writing, acknowledgements.stop()]);
    await Promise.all(clients.map(({end}) => end()));
  }
  const kept = new Set((await routed.asSuperuser('select id from rows', routed.login.database)).split('\n'));
  expect(clients.flatMap(({written}) => written.filter(({id}) => !kept.has(id)))).toEqual([]);
  expect(turns()).toEqual([old.name, expect.not.stringMatching(old.name)]);
  expect((readOnly.at(-1) ?? 0) - (readOnly[0] ?? 0)).toBeLessThan(2000);
  const firstOfNew = acknowledgements.all.find(({node}) => node !== old.name)?.at ?? Number.NaN;
  const margin = lastAnswer && (firstOfNew - (await lastAnswer)) / 1000;
  if (margin !== undefined) expect(margin, 'the old primary has stopped first').toBeGreaterThan(0);
  const longestGap = (times: number[]) => Math.max(...times.map((at, index) => at - (times[index - 1] ?? at))) / 1000;
  return {
    seconds: Object.fromEntries(clients.map(({name, written}) => [name, longestGap(written.map(({at}) => at))])),
    readOnly: readOnly.length,
    ...(margin !== undefined && {margin}),
  };
}
