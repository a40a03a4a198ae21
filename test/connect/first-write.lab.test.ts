import {spawn} from 'node:child_process';
import {afterAll, beforeAll, expect, onTestFinished, test} from 'vitest';
import {confirmBootstrap, openPhone, personOn, pgaf} from '../bootstrap/watchers/first-user.ts';
import {plainEnvironment} from '../lab/command.ts';
import {repositoryDirectory} from '../lab/places.ts';
import {labOfShape} from '../lab/shared-lab.ts';
import {waitUntil} from '../lab/wait.ts';
import {closeRobotsAfterEach} from '../robot/driver/close-robots.ts';
import {confirm} from '../robot/driver/open-demo.ts';
import {answerQuestions} from '../robot/whole-way.ts';
import {installClients, writers} from './clients.ts';
import {firstCommands} from './examples.ts';

// docs/first-cluster.md from its first line to its last, and then real applications through a power cut.
const minutes = 60_000;
const timeout = 30 * minutes;
const vms = ['ubuntu24.04-1', 'ubuntu24.04-2', 'ubuntu24.04-3'] as const;
const lab = labOfShape('ubuntu');
const {typed, output, onTerminal} = personOn(lab);
let phone: Awaited<ReturnType<typeof openPhone>>;

closeRobotsAfterEach();
beforeAll(async () => {
  await installClients();
  await setRoute(false);
  phone = await openPhone(lab());
}, timeout);
afterAll(() => phone.close());

/** Runs a statement as the superuser of a node. */
async function sql(node: 0 | 1, statement: string, database = 'orders'): Promise<string> {
  const {stdout, stderr} = await lab().dockerExec(vms[node], `pg_node${node + 1}`, [
    'psql',
    '-XqAt',
    '-d',
    database,
    '-c',
    statement,
  ]);
  return `${stdout}${stderr}`.trim();
}

const onPage = (commands: string) => `set -e; pgaf() { ${pgaf} "$@"; }; ${commands}`;

/** Without a route, the laptop reaches only the SSH ports of the VMs. */
async function setRoute(hasRoute: boolean) {
  const rule = 'OUTPUT ! -o lo -p tcp --syn ! --dport 22 -j REJECT';
  await lab().exec('laptop', ['sh', '-c', `iptables -D ${rule}`]);
  if (!hasRoute) expect(await lab().exec('laptop', ['sh', '-c', `iptables -A ${rule}`])).toMatchObject({exitCode: 0});
}

test('the commands of "Create it" in the tutorial work', {timeout}, async () => {
  await answerQuestions(onTerminal('config init'), vms, screen => screen.includes('written to'), phone.url);
  const robot = onTerminal('bootstrap');
  await robot.waitFor('Type orders to start it', 5 * minutes);
  await confirmBootstrap(robot);
  expect(robot.screen()).toMatch(/^done after[\s\S]*The watchers run/m);
  expect(phone.got.map(({kind}) => kind)).toEqual(['test', 'test']);
});

test('the commands of "Connect the application" in the tutorial work', {timeout}, async () => {
  const robot = onTerminal('connect');
  await robot.waitFor('[psql]:');
  robot.type('Django');
  robot.press('enter');
  await robot.waitFor(/DATABASES[\s\S]*may\s+have happened/, 2 * minutes);
  await robot.exit;
});

test('the commands of "Try a switchover" in the tutorial work', {timeout}, async () => {
  const robot = onTerminal('');
  await robot.waitFor(/HEALTHY[\s\S]*pg_node1 +primary/, 2 * minutes);
  robot.press('S');
  await confirm(robot, 'pg_node1');
  await robot.waitFor(/✔ done/, 3 * minutes);
  await waitUntil('the message arrives', 5 * minutes, () => phone.got.some(({kind}) => kind === 'planned'));
  // Not the node beside the monitor, whose power cut would cause no failover.
  expect(await sql(1, 'select pg_is_in_recovery()')).toBe('f');
});

test('the commands of "Try an undo" in the tutorial work', {timeout}, async () => {
  await output(onPage(firstCommands('drop table trial')));
  const robot = onTerminal('', {columns: 120, rows: 35});
  await robot.waitFor('HEALTHY', 2 * minutes);
  robot.press('U');
  await robot.waitFor(/DROP +trial/, 3 * minutes);
  robot.press('enter');
  await robot.waitFor(/trial +1,?000/, 5 * minutes);
  robot.press('U');
  await robot.waitFor(/creates table trial[\s\S]*and press enter/, minutes);
  await confirm(robot, /Type (\S+) and press enter/.exec(robot.screen())?.[1] ?? '');
  await robot.waitFor(/rows are back in trial/, 5 * minutes);
  expect(await sql(1, 'select count(*) from trial')).toBe('1000');
});

test('the commands of "When something is wrong" in the tutorial work', {timeout}, async () => {
  expect((await typed(`${pgaf} triage`)).stdout).toContain('The application can write');
});

test('real clients run a statement of 30 s, and write again after a power cut of the primary', {timeout}, async () => {
  await setRoute(true);
  // The laptop reaches no mirror, so its router takes the image of the nodes.
  await output(`cd orders-router && echo 'FROM ${lab().image}' >Dockerfile`);
  await output('cd orders-router && docker-compose up -d --force-recreate && docker network create application');
  await sql(
    1,
    'set role orders; create table beat (client text, server inet default inet_server_addr(), at timestamptz default now())',
  );
  let errors = '';
  for (const [name, argv] of Object.entries(writers)) {
    const {stdout, stderr} = await typed(`${pgaf} connect ${name}`);
    const container = [
      'docker',
      'run',
      '--rm',
      '--network=application',
      '--user=root',
      '-v',
      `${repositoryDirectory}:${repositoryDirectory}:ro`,
      ...[...stdout.matchAll(/sslrootcert=([^&]+)/g)].flatMap(([, path]) => ['-v', `${path}:${path}:ro`]),
      lab().image,
    ];
    const client =
      name === 'node'
        ? [...container, ...argv, /container.*:\n(.*)/.exec(stderr)?.[1] ?? '']
        : [...argv, stdout.trim()];
    const [command = '', ...words] =
      lab().argvInside('laptop', [...client, 'select pg_sleep(30)', `insert into beat values ('${name}')`]) ?? [];
    const child = spawn(command, words, {env: plainEnvironment, stdio: ['ignore', 'ignore', 'pipe']});
    child.stderr.on('data', text => (errors += `${name}: ${text}`));
  }
  onTestFinished(() => lab().fault('poweroff', 'laptop'));
  const allHaveWrittenOn = async (servers: number) => {
    const done = `select count(*) from (select from beat group by client having count(distinct server) = ${servers}) each`;
    await waitUntil(
      `all clients have written on ${servers} servers`,
      5 * minutes,
      async () => errors !== '' || Number(await sql(0, done)) === Object.keys(writers).length,
      2000,
    );
    expect(errors).toBe('');
  };
  await allHaveWrittenOn(1);
  await lab().fault('poweroff', vms[1]);
  await allHaveWrittenOn(2);
  const gaps = 'select client, at - lag(at) over (partition by client order by at) as gap from beat';
  console.log(`without writes:\n${await sql(0, `select client, max(gap) from (${gaps}) gaps group by 1`)}`);
});

test('the nodes drop the sessions of the laptop, which has lost power', {timeout}, async () => {
  const address = lab()
    .hosts()
    .find(({name}) => name === 'laptop')?.address;
  const psql = [
    'psql',
    '-XAt',
    '-d',
    'orders',
    '-c',
    `select pid from pg_stat_activity where client_addr = '${address}'`,
  ];
  const sessions = async () => {
    const answers = await Promise.all([
      lab().dockerExec(vms[0], 'pg_node1', psql),
      lab().dockerExec(vms[2], 'pg_node3', psql),
    ]);
    return answers.map(({stdout, stderr}) => stdout + stderr).join('');
  };
  expect(await sessions()).toMatch(/^\d+$/m);
  await expect.poll(sessions, {timeout: 4 * minutes, interval: 3000}).toBe('');
});
