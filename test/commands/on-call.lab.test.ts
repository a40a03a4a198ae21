import {join} from 'node:path';
import {afterEach, expect, test} from 'vitest';
import {primaryOf} from '../lab/clients/witness.ts';
import {sharedLab} from '../lab/shared-lab.ts';
import {closeRobotsAfterEach} from '../robot/driver/close-robots.ts';
import {isHealthy} from '../robot/driver/cluster-table.ts';
import {openConsole, temporaryFolder} from '../robot/driver/console-program.ts';
import {ended, startPgafAt} from './run-pgaf.ts';

// The commands that no other file of `npm run test:all` runs on a real cluster.
const lab = await sharedLab();

afterEach(() => lab.restore());
closeRobotsAfterEach();

async function done(home: string, ...words: readonly string[]): Promise<string> {
  const {exitCode, stdout, stderr} = await ended(startPgafAt(home, '--config', lab.configFile, ...words));
  expect(exitCode, stdout + stderr).toBe(0);
  return stdout;
}

test('autoctl and shell run in the container that was named', async () => {
  const home = temporaryFolder();
  expect(await done(home, 'autoctl', 'pg_node2', '--', 'config', 'get', 'pg_autoctl.name')).toBe('pg_node2\n');
  const robot = openConsole({configuration: lab.configFile, home, args: ['shell', 'pg_node2']});
  await robot.waitFor(/\$ *$/m);
  robot.type('pg_autoctl config get pg_autoctl.name\r');
  await robot.waitFor(/^pg_node2$/m);
  robot.type('exit 5\r');
  expect((await robot.exit).code).toBe(5);
});

test('a backup is listed, and passes its test restore', async () => {
  const home = temporaryFolder();
  const folder = (await done(home, 'backup', join(home, 'backups'))).trim();
  expect(JSON.parse(await done(home, 'backup', 'list', join(home, 'backups'), '--json'))).toMatchObject([{folder}]);
  expect(JSON.parse(await done(home, 'backup', 'try', folder, '--json')).trial).toMatchObject({result: 'passed'});
});

test('install-on gives a VM this version', async () => {
  const home = temporaryFolder();
  await done(home, 'install-on', 'vm1');
  const {stdout} = await lab.exec('vm1', ['su', '-', 'oncall', '-c', '.local/bin/pgaf --version']);
  expect(stdout).toBe(await done(home, '--version'));
});

test('replay shows what a console has seen', async () => {
  const options = {configuration: lab.configFile, home: temporaryFolder()};
  const robot = openConsole(options);
  await robot.waitFor(isHealthy);
  robot.press('q');
  await robot.exit;
  await openConsole({...options, args: ['replay']}).waitFor(/pg_node1 +primary/);
});

test('the events and the report have a switchover', async () => {
  const home = temporaryFolder();
  const {endedAt} = JSON.parse(await done(home, 'switchover', '--yes', '--json'));
  const {name} = await primaryOf(lab);
  const [newest] = await lab.monitorQuery('select eventid, nodename from pgautofailover.event order by 1 desc limit 1');
  const events = (await done(home, 'events', '-n', '50', '--json')).trim().split('\n');
  expect(events.map(line => JSON.parse(line))).toContainEqual(expect.objectContaining(newest));
  expect(await done(home, 'report', '--at', endedAt)).toContain(
    `a switchover from pg_node1 began, and ${name} took over`,
  );
});

test('repair starts a container that somebody has stopped', async () => {
  await lab.fault('stop', 'pg_node3');
  await lab.waitFor(rows => rows.some(({health}) => health === 0), 60_000);
  await done(temporaryFolder(), 'repair', '--yes');
  const {stdout} = await lab.exec('vm3', ['docker', 'inspect', '--format', '{{.State.Running}}', 'pg_node3']);
  expect(stdout).toBe('true\n');
});
