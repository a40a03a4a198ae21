import {join} from 'node:path';
import {afterAll, beforeAll, expect, test} from 'vitest';
import {labOfShape} from '../../lab/shared-lab.ts';
import {waitUntil} from '../../lab/wait.ts';
import {closeRobotsAfterEach} from '../../robot/driver/close-robots.ts';
import {confirm} from '../../robot/driver/open-demo.ts';
import {openRobot} from '../../robot/driver/robot.ts';
import {answerQuestions} from '../../robot/whole-way.ts';
import {settledStates} from '../bare-lab.ts';
import {openPhone, personOn, pgaf} from './first-user.ts';

const minutes = 60_000;
const timeout = 30 * minutes;
const vms = ['ubuntu24.04-1', 'ubuntu24.04-2', 'ubuntu24.04-3'] as const;
const lab = labOfShape('ubuntu');
const {typed, output, onTerminal} = personOn(lab);
const onVm = '.local/bin/pgaf';
let phone: Awaited<ReturnType<typeof openPhone>>;

closeRobotsAfterEach();
beforeAll(async () => {
  phone = await openPhone(lab());
});
afterAll(() => {
  phone.close();
  for (const {urgency, title, text} of phone.got) console.log(`${urgency}: ${title}\n${text}`);
});

const login = (host: string, command: string) =>
  openRobot({
    command: 'ssh',
    args: ['-F', join(lab().directory, 'ssh_config'), '-tt', host, `exec env LANG=C.UTF-8 ${command}`],
  });
const sql = (statements: string) => output(`psql -XqAt "$(${onVm} connect psql)" -c "${statements}"`, vms[2]);
const loseLaptop = () => output('find . -mindepth 1 -maxdepth 1 ! -name .ssh -exec rm -rf {} +');

async function fetchFrom(host: string, file = 'pgaf.yaml') {
  const wizard = onTerminal(`config init --config ${file}`);
  await answerQuestions(wizard, [host], screen => screen.includes('now every connection is tried'));
  await wizard.exit;
}

test('after a bootstrap with the defaults, the cluster needs no laptop', {timeout}, async () => {
  await answerQuestions(onTerminal('config init'), vms, screen => screen.includes('written to'), phone.url);
  expect(await output(`${pgaf} bootstrap --yes 2>&1`)).toContain('On any VM, `pgaf` opens the console.');
  await loseLaptop();
  await sql('create table orders (id int primary key); insert into orders select generate_series(1, 1000)');
});

test('the laptop reads from the primary, and logs in to each node, also in the other subnet', {timeout}, async () => {
  const {password, reads} = JSON.parse(await output(`${onVm} connect --json --show-password`, vms[2]));
  const ask = (url: string, query: string) => output(`psql -XqAt '${url}' -c '${query}'`);
  expect(await ask(reads, 'select pg_is_in_recovery()')).toBe('f');
  for (const {address} of lab().hosts().slice(0, 3))
    expect(await ask(`postgresql://orders:${password}@${address}/orders`, 'show server_encoding')).toBe('UTF8');
});

test('the alert about a power cut leads to triage on a VM that is up', {timeout}, async () => {
  await lab().fault('poweroff', vms[0]);
  const [, address, command = ''] = await waitUntil(
    'an alert names a VM',
    2 * minutes,
    () =>
      phone.got.flatMap(({kind, text}) =>
        kind === 'begin' ? [/ssh -t oncall@(\S+) (\S+)/.exec(text) ?? undefined] : [],
      )[0],
  );
  const host = lab()
    .hosts()
    .find(each => each.name === address || each.address === address);
  const robot = login(host?.name ?? '', command);
  await robot.waitFor(/can write +primary pg_node2/, 3 * minutes);
  robot.press('t');
  await robot.waitFor(/Triage[\s\S]*ubuntu24.04-1/);
  console.log(robot.screen());
  await lab().fault('poweron', vms[0]);
  await settledStates(lab());
});

test('a switchover from a VM ends although its SSH session is lost', {timeout}, async () => {
  const robot = login(vms[1], onVm);
  await robot.waitFor(/HEALTHY/, 3 * minutes);
  robot.press('S');
  await confirm(robot, 'pg_node2');
  await robot.waitFor(/draining|report_lsn/, minutes);
  await robot.close();
  await waitUntil('the primary has moved', 3 * minutes, async () =>
    /HEALTHY +pg_node1 accepts/.test((await typed(`${onVm} status`, vms[1])).stdout),
  );
});

test('an undo from a VM restores a table', {timeout}, async () => {
  const id = await sql('begin; drop table orders; select txid_current(); commit');
  await output(`${onVm} undo ${id} --yes`, vms[2]);
  expect(await sql('select count(*) from orders')).toBe('1000');
});

test('a new laptop gets an empty plan and the whole audit log from one name', {timeout}, async () => {
  await fetchFrom(vms[1]);
  expect(await output(`${pgaf} apply --plan`)).toContain('Nothing to do');
  expect(await output(`${pgaf} serve --test`)).toContain('has accepted');
  expect(await output(`${pgaf} audit`)).toMatch(
    /Bootstrap.* on laptop[\s\S]*Switchover.* on ubuntu24.04-2[\s\S]*Undo.* on ubuntu24.04-3/,
  );
});

test('a change from a VM is resumed after a lost session, and stops the stale file of the laptop', {
  timeout,
}, async () => {
  await output(
    "sed -i --follow-symlinks 's/urgentAfterSeconds: 30/urgentAfterSeconds: 45/' .config/pgaf/config.yaml",
    vms[0],
  );
  const robot = login(vms[0], `${onVm} apply --yes`);
  await robot.waitFor(/-2: admit the watchers' key/, 5 * minutes);
  await robot.close();
  await waitUntil(
    'pgaf has ended',
    minutes,
    async () => (await typed("pgrep -f 'cli.js [a]pply'", vms[0])).exitCode === 1,
  );
  await output(`${onVm} apply --yes`, vms[0]);

  const stale = await typed(`${pgaf} apply --yes`);
  console.log(stale.stderr);
  expect(stale).toMatchObject({
    exitCode: 4,
    stderr: expect.stringContaining('oncall@ubuntu24.04-1 changed urgentAfterSeconds'),
  });
  expect(await output(`mv pgaf.yaml.newer pgaf.yaml && ${pgaf} apply --plan`)).toContain('Nothing to do');
});

test("a colleague's account can watch and act, and is reported what needs the owner's", {timeout}, async () => {
  await fetchFrom(`operator@${vms[0]}`, 'colleague.yaml');
  const colleague = `XDG_STATE_HOME=$HOME/colleague ${pgaf} --config colleague.yaml`;
  await output(`${colleague} reload pg_node2 --yes`);
  expect(await output(`${onVm} audit -n 1 --json`, vms[2])).toContain('"user":"operator"');
  for (const words of ['apply --yes', 'teardown orders --yes']) {
    const refused = await typed(`${colleague} ${words}`);
    expect(refused.stderr).not.toContain('sudo');
    expect(refused).toMatchObject({exitCode: 4, stderr: expect.stringMatching(/(as|account) oncall/)});
  }
});

test('after all VMs have lost their power, an alert says when nobody watched', {timeout}, async () => {
  await Promise.all(vms.map(host => lab().fault('poweroff', host)));
  await Promise.all(vms.map(host => lab().fault('poweron', host)));
  await waitUntil('the alert arrives', 5 * minutes, () => phone.got.some(({kind}) => kind === 'missed'));
  await settledStates(lab());
});

test('a teardown removes pgaf, the watchers and their key from the VMs', {timeout}, async () => {
  await output(`${pgaf} teardown orders --yes`);
  for (const host of vms) {
    expect((await typed(`ls -d ${onVm} .local/lib/pgaf .config/pgaf`, host)).stdout).toBe('');
    expect(await output('docker ps --all --quiet; cat .ssh/authorized_keys', host)).not.toMatch(
      /^\w{12}$|pgaf-watchers/m,
    );
  }
});
