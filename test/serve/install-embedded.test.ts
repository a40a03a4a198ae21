import {execFileSync, spawnSync} from 'node:child_process';
import {appendFileSync, existsSync, mkdirSync, readFileSync, statSync, writeFileSync} from 'node:fs';
import {dirname, join, relative} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {flagsOf, readCommandLine} from '../../source/commands/command-line/arguments.ts';
import {commands} from '../../source/commands/command-line/command-table.ts';
import {installService, runProgram, type ServiceMachine} from '../../source/commands/serve/install-service.ts';
import {claimCluster} from '../../source/serve/claim.ts';
import type {ProgramRunner} from '../../source/serve/start-unit.ts';
import {lastingPath, parseVariables, variablesText} from '../../source/serve/systemd-unit.ts';
import {askNobody} from '../../source/ssh/ask.ts';
import {consoleProgram, temporaryFolder, unreachableConfiguration} from '../robot/driver/console-program.ts';
import {manyClusters} from '../simulator/many-clusters.ts';
import {openPrivateReceiver, openProxy} from './private-network.ts';

const hasAnalyze = spawnSync('systemd-analyze', ['--version']).status === 0;
const secret = 'http://127.0.0.1:1/S3cret?a=$b"c';

/** A machine in a temporary folder, with fake systemctl and loginctl. The checks of the connections and the receivers pass, unless `check` or `send` runs them. */
function machineWith(
  more: Partial<ServiceMachine> & {
    check?: ProgramRunner;
    send?: ProgramRunner;
    mayLinger?: boolean;
    starts?: boolean;
  } = {},
) {
  const home = temporaryFolder();
  const passes: ProgramRunner = async () => ({isOk: true, output: ''});
  const {check = passes, send = passes, mayLinger = true, starts = true} = more;
  const ran: string[] = [];
  let lingers = false;
  const run: ProgramRunner = async (argv, variables, directory) => {
    if (argv.includes('check')) return check(argv, variables, directory);
    if (argv.includes('--test')) return send(argv, variables, directory);
    ran.push(argv.join(' '));
    lingers ||= mayLinger && argv.includes('enable-linger');
    if (starts && argv.includes('restart')) {
      const claim = await claimCluster(join(home, 'state/pgaf'), 'orders');
      if (claim.kind === 'held') onTestFinished(claim.release);
    }
    return {isOk: true, output: argv[0] === 'loginctl' ? `Linger=${lingers ? 'yes' : 'no'}\n` : `${process.pid}\n`};
  };
  const variables = {
    PATH: process.env.PATH,
    XDG_STATE_HOME: join(home, 'state'),
    SLACK: secret,
    SSH_AUTH_SOCK: join(home, 'agent'),
  };
  const machine: ServiceMachine = {
    ...{hasSystemd: true, user: 'ada', home, systemUnits: undefined, variables, run},
    program: [consoleProgram.node, consoleProgram.bundle],
    ...more,
  };
  // The name of this folder needs quotes in a unit.
  mkdirSync(join(home, 'my 100% $place'));
  const config = unreachableConfiguration(join(home, 'my 100% $place'));
  appendFileSync(config, 'notify: [{slack: {environment: SLACK}}]\n');
  return {
    ...{home, ran, variables, unit: join(machine.systemUnits ?? join(home, '.config/systemd/user'), 'pgaf.service')},
    async install(file = config, ...argv: string[]) {
      const line = readCommandLine(['serve', '--install', '--config', file, ...argv]);
      const flags = line.ok ? flagsOf(line.value, commands.serve) : line;
      if (!line.ok || !flags.ok) throw new Error('the command line is right');
      let output = '';
      const write = (text: string) => {
        output += text;
      };
      const io = {
        stdout: write,
        stderr: write,
        ask: askNobody,
        signal: new AbortController().signal,
        sleep: async () => {},
      };
      const status = await installService(flags.value, line.value.given, machine, io);
      return {status, output};
    },
  };
}

test('`serve --install` gives a user a lingering unit without secrets, and says how to see and remove it', async () => {
  const {install, ran, unit, home} = machineWith();
  const {status, output} = await install(undefined, '--cluster', 'orders');
  expect(status, output).toBe(0);
  expect(ran.filter(line => !line.includes(' show'))).toEqual([
    'loginctl --no-ask-password enable-linger ada',
    'systemctl --user daemon-reload',
    'systemctl --user enable pgaf.service',
    'systemctl --user restart pgaf.service',
  ]);
  expect(output).toMatch(/systemctl --user status pgaf[\s\S]*disable --now pgaf && rm .*\n.*not part of the cluster/);
  expect(readFileSync(unit, 'utf8')).toContain(
    ` serve --config "${home}/my 100%% $$place/unreachable.yaml" --cluster orders\n`,
  );
  expect(output + readFileSync(unit, 'utf8')).not.toContain('S3cret');
  const file = join(home, '.config/pgaf/serve.env');
  expect(statSync(file).mode & 0o777).toBe(0o600);
  expect(
    execFileSync('sh', ['-c', '. "$0"; printf %s "$SLACK$SSH_AUTH_SOCK"', file], {env: {}, encoding: 'utf8'}),
  ).toBe(secret);
});

test.skipIf(!hasAnalyze).each(['user', 'system'])('systemd-analyze accepts the unit of the %s', async scope => {
  const {install, unit, home} = machineWith(scope === 'system' ? {systemUnits: temporaryFolder()} : {});
  expect((await install()).status).toBe(0);
  const env = {PATH: process.env.PATH, HOME: home, XDG_RUNTIME_DIR: home};
  const verified = spawnSync('systemd-analyze', [`--${scope}`, 'verify', unit], {env, encoding: 'utf8'});
  expect(verified).toMatchObject({status: 0, stdout: '', stderr: ''});
});

test('a second installation keeps the secrets that this shell does not have', async () => {
  const {install, variables} = machineWith();
  await install();
  Reflect.deleteProperty(variables, 'SLACK');
  expect(await install()).toMatchObject({status: 0});
  const awkward = {A: 'a\\"\n$`b', B: ''};
  expect(parseVariables(`${variablesText(awkward)}C=c\n`)).toEqual({...awkward, C: 'c'});
});

test('a key with a passphrase and an unknown host key are found before anything is installed', async () => {
  const {config} = await manyClusters(2);
  appendFileSync(config, 'notify: []\n');
  const key = join(dirname(config), 'c01.key');
  execFileSync('ssh-keygen', ['-q', '-p', '-P', '', '-N', 'a passphrase', '-a', '1', '-f', key]);
  writeFileSync(join(dirname(config), 'c02.known_hosts'), '');
  const {install, ran, unit} = machineWith({check: runProgram});
  const {status, output} = await install(config);
  expect(output).toMatch(/cluster c01[\s\S]*passphrase[\s\S]*cluster c02[\s\S]*host key[\s\S]*nothing was installed/);
  expect({status, ran, isWritten: existsSync(unit)}).toEqual({status: 4, ran: [], isWritten: false});
});

test('`serve --install` does not report success without a secret, without lingering, or if the service does not monitor', async () => {
  expect(await machineWith({variables: {}}).install()).toMatchObject({
    status: 4,
    output: expect.stringContaining('the variable SLACK is not set'),
  });
  expect(await machineWith({mayLinger: false}).install()).toMatchObject({
    status: 4,
    output: expect.stringContaining('sudo loginctl enable-linger ada'),
  });
  expect(await machineWith({starts: false}).install()).toMatchObject({
    status: 1,
    output: expect.stringContaining('it has not begun monitoring'),
  });
});

test('`serve --install` keeps a foreign unit, and prints the command on a machine without systemd', async () => {
  const {install, unit} = machineWith({systemUnits: temporaryFolder()});
  writeFileSync(unit, '[Service]\n');
  expect(await install()).toMatchObject({status: 4, output: expect.stringContaining('was not written by pgaf')});
  const {status, output} = await machineWith({hasSystemd: false}).install();
  expect(status).toBe(1);
  expect(output).toMatch(
    /\n {2}\S+node \S+cli\.js serve --config '.*unreachable\.yaml'\nIt needs these variables: SLACK\n/,
  );
});

test('a unit survives the update of a pgaf that install-on has copied', () => {
  expect(lastingPath('/usr/local/lib/pgaf/0123456789abcdef/dist/cli.js')).toBe(
    '/usr/local/lib/pgaf/current/dist/cli.js',
  );
});

test.each([
  ['/usr/local/lib/pgaf/0123456789abcdef/node/libexec/node', '/usr/local/lib/pgaf/current/node/bin/node'],
  ['/snap/node/10653/bin/node', '/snap/node/current/bin/node'],
  ['/var/lib/snapd/snap/node/x1/bin/node', '/var/lib/snapd/snap/node/current/bin/node'],
  ['/home/linuxbrew/.linuxbrew/Cellar/node/24.1.0/bin/node', '/home/linuxbrew/.linuxbrew/opt/node/bin/node'],
  ['/home/ada/snap/node/12/pgaf/cli.js', '/home/ada/snap/node/12/pgaf/cli.js'],
])('a unit names %s by a path that lasts', (path, lasting) => {
  expect(lastingPath(path)).toBe(lasting);
});

test('the service gets the proxy and the private CA, and a receiver that it cannot reach stops the installation', async () => {
  const [receiver, proxy] = await Promise.all([openPrivateReceiver(), openProxy()]);
  const given = {SLACK: receiver.url, HTTPS_PROXY: proxy.url};
  const without = machineWith({send: runProgram});
  Object.assign(without.variables, given);
  const refused = await without.install();
  expect(refused).toMatchObject({status: 4, output: expect.stringContaining('set NODE_EXTRA_CA_CERTS')});
  expect(existsSync(without.unit)).toBe(false);

  const {install, variables, home} = machineWith({send: runProgram});
  Object.assign(variables, given, {NODE_EXTRA_CA_CERTS: relative(process.cwd(), receiver.authority)});
  const {status, output} = await install();
  expect(status, output).toBe(0);
  expect(receiver.got).toEqual([expect.stringContaining('this is a test of pgaf')]);
  expect(proxy.asked).toHaveLength(2);
  expect(parseVariables(readFileSync(join(home, '.config/pgaf/serve.env'), 'utf8'))).toMatchObject({
    HTTPS_PROXY: proxy.url,
    NODE_EXTRA_CA_CERTS: receiver.authority,
  });
});

test('a wrong address stops the installation, and is not printed', async () => {
  const {install, variables} = machineWith();
  variables.SLACK = `"${secret}"`;
  const {status, output} = await install();
  expect({status, output}).toMatchObject({status: 4, output: expect.stringContaining('SLACK has quotes')});
  expect(output).not.toContain('S3cret');
});

test.each(['a\nExecStartPre=touch x', 'a\r', 'a\\'])('the folder %j becomes no line of a unit', async name => {
  const {install, unit, home, ran} = machineWith();
  mkdirSync(join(home, name));
  const {status, output} = await install(unreachableConfiguration(join(home, name)), '--force');
  expect(output).toMatch(/^pgaf: systemd cannot use the path ".*", so nothing was installed\n/);
  expect({status, ran, isWritten: existsSync(unit)}).toEqual({status: 4, ran: [], isWritten: false});
});

test('the name of a user is quoted in the command to copy', async () => {
  const {output} = await machineWith({mayLinger: false, user: 'ada $(touch x)'}).install();
  expect(output).toContain("`sudo loginctl enable-linger 'ada $(touch x)'`");
});
