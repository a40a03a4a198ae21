import {expect, test} from 'vitest';
import {loadConfiguredCluster} from '../../source/config/load-cluster.ts';
import {runPgaf} from '../commands/run-pgaf.ts';
import {sharedLab} from '../lab/shared-lab.ts';
import {closeRobotsAfterEach} from './driver/close-robots.ts';
import {openConsole, temporaryFolder} from './driver/console-program.ts';
import {remoteProcesses, untilNoRemoteProcess} from './driver/remote-processes.ts';
import type {Robot} from './driver/robot.ts';

// Closing an SSH channel does not end its command. Whatever the console starts on a host has to end by other means, even if the console cannot clean up.

closeRobotsAfterEach();

const ofTheLog = /docker.* logs /;
const ofTheConsole = /docker.* (logs|events|exec) |psql/;

async function hosts() {
  const cluster = await loadConfiguredCluster({config: (await sharedLab()).configFile});
  if (!cluster.ok) throw new Error(cluster.problem.message);
  return cluster.value.hosts;
}

/** A console with the log of the first node open, and its `docker logs` seen on the host. */
async function openLogPane(): Promise<Robot> {
  const robot = openConsole({
    configuration: (await sharedLab()).configFile,
    home: temporaryFolder(),
    columns: 120,
    rows: 35,
  });
  await robot.waitFor(/pg_node1[\s\S]*pg_node2[\s\S]*pg_node3/, 20_000);
  robot.press('l');
  await robot.waitFor(/pg_node1@vm1|pg_node1.*vm1/, 20_000);
  await robot.waitFor(/following/i, 20_000);
  const [first] = await hosts();
  await expect.poll(() => first && remoteProcesses(first.ssh, ofTheLog), {timeout: 20_000}).not.toEqual([]);
  return robot;
}

test('leaving a log pane ends its docker logs, and nothing else', async () => {
  const robot = await openLogPane();
  robot.press('esc');
  for (const host of await hosts()) await untilNoRemoteProcess(host.ssh, ofTheLog);
  const [first] = await hosts();
  expect(first && (await remoteProcesses(first.ssh, ofTheConsole))).not.toEqual([]);
});

test('quitting ends everything on every host', async () => {
  const robot = await openLogPane();
  robot.press('ctrl-c', 'ctrl-c');
  await robot.exit;
  for (const host of await hosts()) await untilNoRemoteProcess(host.ssh, ofTheConsole);
});

test('kill -9 ends everything on every host', async () => {
  const robot = await openLogPane();
  robot.kill('SIGKILL');
  await robot.exit;
  for (const host of await hosts()) await untilNoRemoteProcess(host.ssh, ofTheConsole);
});

/** pg_autoctl is the first process of its container, and so the parent of everything whose own parent has ended. */
async function inheritedProcesses(): Promise<string[]> {
  const lab = await sharedLab();
  const containers: [string, string][] = (await lab.showState()).map(({nodename}) => [
    nodename.replace('pg_node', 'vm'),
    nodename,
  ]);
  const count = async ([host, container]: [string, string]) => {
    const {stdout} = await lab.exec(host, ['sh', '-c', `docker logs ${container} 2>&1`]);
    return `${container}: ${stdout.split('Unknown subprocess died').length - 1}`;
  };
  return Promise.all([...containers, ['vm3', 'pg_monitor'] satisfies [string, string]].map(count));
}

test('reading logs and triage leaves no process behind for which pg_autoctl logs an error', async () => {
  const before = await inheritedProcesses();
  const {configFile} = await sharedLab();
  expect((await runPgaf('logs', '--tail', '5', '--config', configFile)).stdout).toContain('pg_node1');
  expect((await runPgaf('triage', '--config', configFile)).stdout).toContain('pg_node1');
  const robot = await openLogPane();
  robot.press('ctrl-c', 'ctrl-c');
  await robot.exit;
  for (const host of await hosts()) await untilNoRemoteProcess(host.ssh, ofTheConsole);
  expect(await inheritedProcesses()).toEqual(before);
});
