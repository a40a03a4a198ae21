import {mkdtempSync, readdirSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {fetchTimerRemoval, installFetchTimer} from '../../../source/commands/backup/fetch-timer.ts';
import type {ServiceMachine} from '../../../source/commands/serve/install-service.ts';

const orders = {name: 'orders', file: '/home/ann/R&D 100%/pgaf.yaml'};

/** Installs the timer on a machine whose programs print `outputs`, by a part of their command. The dry run fails if it prints something. */
async function install(more: Partial<ServiceMachine>, outputs: Readonly<Record<string, string>> = {}) {
  const home = mkdtempSync(join(tmpdir(), 'pgaf-timer-'));
  onTestFinished(() => rmSync(home, {recursive: true}));
  const ran: string[] = [];
  const variables = {PATH: '/bin', XDG_STATE_HOME: join(home, 'state'), SSH_AUTH_SOCK: '/run/agent', TOKEN: 'secret'};
  const machine: ServiceMachine = {
    ...{hasSystemd: true, user: 'ann', home, systemUnits: undefined, program: ['/bin/pgaf'], variables},
    async run(argv) {
      ran.push(argv.join(' '));
      const [, output = ''] = Object.entries(outputs).find(([part]) => argv.includes(part)) ?? [];
      return {isOk: output === '' || !argv.includes('--dry-run'), output};
    },
    ...more,
  };
  const outcome = await installFetchTimer(orders, machine);
  return {outcome, machine, ran, home, read: (file: string) => readFileSync(join(home, file), 'utf8')};
}

const unit = '.config/systemd/user/pgaf-fetch-orders';

test('systemd gets a timer that makes up for sleep and for a boot, and starts the first copy', async () => {
  const {outcome, ran, read} = await install({});
  expect(outcome.ok).toBe(true);
  expect(read(`${unit}.timer`)).toMatch(/^OnCalendar=hourly\nPersistent=true$/m);
  expect(read(`${unit}.service`)).toContain(
    'ExecStart=/bin/pgaf backup fetch --config "/home/ann/R&D 100%%/pgaf.yaml" --cluster orders --due\n',
  );
  expect(read(`${unit}.service`)).not.toContain('secret');
  expect(ran).toContain('systemctl --user enable --now pgaf-fetch-orders.timer');
  expect(ran).toContain('systemctl --user start --no-block pgaf-fetch-orders.service');
});

test("the unit names the shell's ssh-agent only if systemd does not know it", async () => {
  const [unknown, known] = [await install({}), await install({}, {'show-environment': 'SSH_AUTH_SOCK=/run/agent\n'})];
  expect(unknown.read(`${unit}.service`)).toContain('Environment="SSH_AUTH_SOCK=/run/agent"');
  expect(known.read(`${unit}.service`)).not.toContain('SSH_AUTH_SOCK');
});

test('launchd gets an agent with a calendar time', async () => {
  const {ran, home, read} = await install({hasSystemd: false, launchdDomain: 'gui/501'});
  const file = 'Library/LaunchAgents/pgaf-fetch-orders.plist';
  expect(read(file)).toMatch(/<string>\/home\/ann\/R&amp;D 100%\/pgaf.yaml<\/string>[\s\S]*StartCalendarInterval/);
  expect(ran.at(-1)).toBe(`launchctl bootstrap gui/501 ${join(home, file)}`);
});

test.each([
  ['the VMs cannot be reached without a terminal', {}, {'--dry-run': 'pgaf: vm1 refused the key'}, /refused the key/],
  ['the machine has no scheduler', {hasSystemd: false}, {}, /neither systemd nor launchd/],
])('nothing is installed if %s', async (_why, more, outputs, message) => {
  const {outcome, home} = await install(more, outputs);
  expect(outcome).toMatchObject({ok: false, problem: {message: expect.stringMatching(message)}});
  expect(readdirSync(home)).toEqual([]);
});

test.each([
  ['systemd', {}, '.config/systemd/user', 'systemctl --user disable --now pgaf-fetch-orders.timer'],
  ['launchd', {launchdDomain: 'gui/501'}, 'Library/LaunchAgents', 'launchctl bootout gui/501/pgaf-fetch-orders'],
])('a teardown removes the timer of %s, but not that of another configuration', async (_, more, folder, stop) => {
  const {machine, ran, home} = await install(more);
  expect(fetchTimerRemoval({...orders, file: '/home/ann/staging.yaml'}, machine)).toBeUndefined();
  expect(await fetchTimerRemoval(orders, machine)?.()).toMatchObject({ok: true});
  expect([ran.at(-1), readdirSync(join(home, folder))]).toEqual([stop, []]);
  expect(fetchTimerRemoval(orders, machine)).toBeUndefined();
});
