import {loadavg} from 'node:os';
import {setTimeout as sleep} from 'node:timers/promises';
import {expect, test} from 'vitest';
import {type Acknowledgement, watchAcknowledgements} from '../../lab/clients/acknowledgements.ts';
import {primaryOf, witness} from '../../lab/clients/witness.ts';
import {plainEnvironment, run} from '../../lab/command.ts';
import {movePrimary} from '../../lab/faults/move-primary.ts';
import type {Lab, LabServer} from '../../lab/lab.ts';
import {builtProgram} from '../../lab/program/built-program.ts';
import {waitUntil} from '../../lab/wait.ts';

const minutes = 60_000;

/** How a primary is lost. The application still reaches a primary that is cut off, so it can see what that one acknowledges. */
export const losses = {
  'a power cut': (lab: Lab, {host}: LabServer) => lab.fault('poweroff', host),
  'a partition': async (lab: Lab, {host}: LabServer) => {
    for (const {name} of lab.hosts().toReversed()) if (name !== host) await lab.fault('partition', host, name);
  },
  'a partition from the monitor alone': (lab: Lab, {host}: LabServer) => lab.fault('partition', host, lab.monitor.host),
};

export function failsOver(lab: () => Lab): void {
  test.each(Object.entries(losses))('accept writes again after %s, and never on two nodes', async (name, lose) => {
    if ((await primaryOf(lab())).host === lab().monitor.host) await movePrimary(lab(), 'pg_node1');
    const seen = await witness(lab(), async () => {
      const {lastOfOld, lastSynchronous, firstOfNew} = await failover(lab(), lose);
      const outage = firstOfNew - lastSynchronous;
      console.log(
        `${name}: no commit for ${outage.toFixed(1)} s; the old primary stopped ${(firstOfNew - lastOfOld).toFixed(1)} s before the new one began; load ${loadavg()[0]}`,
      );
      expect(lastOfOld).toBeLessThan(firstOfNew);
      // A slow machine may miss the 20 s that are usual. It still has to be quicker than the standard timeouts alone.
      expect(outage).toBeLessThan(50);
    });
    expect(seen.lostRows).toBe(0);
  });
}

export function outlastsItsMonitor(lab: () => Lab): void {
  test('keep their primary when the monitor restarts, and when its VM does', async () => {
    await movePrimary(lab(), 'pg_node1');
    const since = await lastEvent(lab());
    const {host, name} = lab().monitor;
    const seen = await witness(lab(), async () => {
      for (const [away, back, what] of [
        ['stop', 'start', name],
        ['poweroff', 'poweron', host],
      ] as const) {
        await lab().fault(away, what);
        // Longer than all timeouts together.
        await sleep(20_000);
        await lab().fault(back, what);
        await waitUntil('the grace period of the monitor is over', 2 * minutes, async () => {
          const isOver = "select where pg_postmaster_start_time() < now() - interval '15 s'";
          return (
            (
              await lab()
                .monitorQuery(isOver)
                .catch(() => [])
            ).length > 0
          );
        });
      }
    });
    expect((await changesSince(lab(), since)).filter(change => change.startsWith('pg_node1'))).toEqual([]);
    expect(seen.lostRows).toBe(0);
  });
}

/** Makes the primary fail, and returns the seconds at which the nodes acknowledged commits. */
export async function failover(lab: Lab, lose: (lab: Lab, primary: LabServer) => Promise<void>) {
  const old = await primaryOf(lab);
  const watch = watchAcknowledgements(lab);
  const ofOld = () => watch.all.filter(({node}) => node === old.name);
  const ofNew = () => watch.all.filter(({node}) => node !== old.name);
  try {
    await waitUntil('the primary acknowledges', minutes, () => new Set(ofOld().map(({waited}) => waited)).size === 2);
    await lose(lab, old);
    await waitUntil('another node acknowledges', 2 * minutes, () => ofNew().length > 10);
  } finally {
    await watch.stop();
  }
  const seconds = (each: Acknowledgement | undefined) => (each?.at ?? Number.NaN) / 1000;
  return {
    lastOfOld: seconds(ofOld().at(-1)),
    lastSynchronous: seconds(ofOld().findLast(({waited}) => waited)),
    firstOfNew: seconds(ofNew()[0]),
  };
}

export async function breakNetwork(lab: Lab, host: string): Promise<void> {
  await lab.fault('partition', host);
  await sleep(3000);
  await lab.fault('heal');
}

export function secondsAfter(began: number, acknowledgement: Acknowledgement | undefined): string {
  return (((acknowledgement?.at ?? Number.NaN) - began) / 1000).toFixed(1);
}

/** Waits until pg_autoctl of pg_node1 logs this text. */
export async function keeperLogs(lab: Lab, text: string): Promise<void> {
  const since = new Date().toISOString();
  await waitUntil(`pg_node1 logs "${text}"`, 2 * minutes, async () => {
    const {stderr} = await lab.exec('vm1', ['docker', 'logs', '--since', since, 'pg_node1']);
    return stderr.includes(text);
  });
}

export async function lastEvent(lab: Lab): Promise<number> {
  const [row] = await lab.monitorQuery('select max(eventid) as id from pgautofailover.event');
  return Number(row?.id);
}

export async function changesSince(lab: Lab, event: number): Promise<readonly string[]> {
  const sql = `select nodename, description from pgautofailover.event where eventid > ${event} and goalstate <> reportedstate`;
  return (await lab.monitorQuery(sql)).map(({nodename, description}) => `${nodename}: ${description}`);
}

export async function ask(lab: Lab, {host, container, port}: LabServer, sql: string): Promise<string> {
  const {stdout} = await lab.dockerExec(host, container, [
    'psql',
    '-XAt',
    '-p',
    String(port),
    '-d',
    'postgres',
    '-c',
    sql,
  ]);
  return stdout.trim();
}

export function startTimes(lab: Lab): Promise<readonly string[]> {
  return Promise.all([lab.monitor, ...lab.nodes].map(server => ask(lab, server, 'select pg_postmaster_start_time()')));
}

export async function expectTimeouts(lab: Lab, preset: 'quick' | 'standard'): Promise<void> {
  const [demote, sender, partition] = preset === 'quick' ? ['7s', '8s', '2'] : ['30s', '30s', '20'];
  expect(await ask(lab, lab.monitor, 'show pgautofailover.primary_demote_timeout')).toBe(demote);
  for (const node of lab.nodes) {
    const get = ['pg_autoctl', 'config', 'get', 'timeout.network_partition_timeout'];
    expect((await lab.dockerExec(node.host, node.container, get)).stdout.trim()).toBe(partition);
    expect(await ask(lab, node, 'show wal_sender_timeout')).toBe(sender);
  }
}

/** Runs the built pgaf on the lab, and returns its messages. */
export async function pgaf(lab: Lab, ...words: readonly string[]): Promise<string> {
  const argv = [process.execPath, await builtProgram(() => undefined), ...words, '--config', lab.configFile];
  const {exitCode, stderr} = await run(argv, {env: {...plainEnvironment, HOME: lab.directory}, timeout: 5 * minutes});
  expect(exitCode, stderr).toBe(0);
  return stderr;
}
