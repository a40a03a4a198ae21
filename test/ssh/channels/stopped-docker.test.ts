import {spawn, spawnSync} from 'node:child_process';
import {once} from 'node:events';
import {existsSync, mkdirSync, writeFileSync} from 'node:fs';
import {createServer} from 'node:http';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {dockerExec} from '../../../source/docker/container-command.ts';
import {dockerProblem} from '../../../source/docker/docker-problem.ts';
import {identityOutside} from '../../../source/docker/pg-autoctl/identify.ts';
import {stoppedDockerGuard} from '../../../source/ssh/channels/stopped-docker.ts';
import {temporaryFolder} from '../../robot/driver/console-program.ts';
import {closeAfterTest, open} from '../hosts.ts';
import {startServer} from '../ssh-server.ts';

/** A host whose systemctl prints these states of docker.socket and docker.service. */
function hostWith(states: string, {hasSystemd = true, variables = {}} = {}) {
  const folder = temporaryFolder();
  if (hasSystemd) mkdirSync(join(folder, 'systemd/system'), {recursive: true});
  writeFileSync(join(folder, 'systemctl'), `#!/bin/sh\nprintf '%s\\n' ${states}; exit 3\n`, {mode: 0o755});
  return {folder, env: {PATH: `${folder}:/usr/bin:/bin`, DOCKER_CONFIG: folder, ...variables}};
}

function guarded(...host: Parameters<typeof hostWith>) {
  const {folder, env} = hostWith(...host);
  return spawnSync('sh', ['-c', `${stoppedDockerGuard(folder)}cat`], {env, input: 'ran', encoding: 'utf8'});
}

test.each(['inactive', 'deactivating', 'failed'])(
  'no command reaches docker.socket while docker.service is %s',
  state => {
    const {status, stdout, stderr} = guarded(`active ${state}`);
    expect(stdout).toBe('');
    expect(dockerProblem({exitCode: status, stderr, host: 'vm1', docker: ['docker']}).kind).toBe('docker-down');
  },
);

test.each([
  ['Docker runs', 'active active', {}],
  ['Docker starts', 'active activating', {}],
  ['there is no such socket, as with a snap', 'inactive inactive', {}],
  ['systemd gives no answer', '', {}],
  ['the host has no systemd', 'active inactive', {hasSystemd: false}],
  ['the user has another Docker', 'active inactive', {variables: {DOCKER_HOST: 'unix:///elsewhere'}}],
])('the command runs with its input if %s', (_, states, host) => {
  expect(guarded(states, host)).toMatchObject({status: 0, stdout: 'ran', stderr: ''});
});

/** Starts a script as sshd does, on a host whose Docker runs. It prints its DOCKER_HOST, and then waits for the end of its input. */
async function startBesideDocker(dockerConfig = '{}') {
  const {folder, env} = hostWith('active active');
  writeFileSync(join(folder, 'config.json'), dockerConfig);
  const daemon = createServer((_request, response) => response.end('OK')).listen(join(folder, 'docker.sock'));
  daemon.keepAliveTimeout = 0;
  const pinged = new Promise(resolve => daemon.on('request', (_request, response) => response.on('close', resolve)));
  await once(daemon, 'listening');
  const script = spawn('sh', ['-c', `${stoppedDockerGuard(folder)}echo "$DOCKER_HOST"; cat`], {env, detached: true});
  const closed = once(script, 'close');
  onTestFinished(async () => {
    script.stdin.end();
    await Promise.all([closed, new Promise(resolve => daemon.close(resolve))]);
  });
  const [printed] = await once(script.stdout, 'data');
  return {daemon, pinged, script, socket: String(printed).trim().replace('unix://', '')};
}

test('a running command loses its path to docker.socket when Docker begins to shut down', async () => {
  const {daemon, pinged, script, socket} = await startBesideDocker();
  await pinged;
  expect(existsSync(socket)).toBe(true);
  daemon.closeIdleConnections();
  await expect.poll(() => existsSync(socket)).toBe(false);
  expect(daemon.listening).toBe(true);
  expect(script.exitCode).toBe(null);
});

test('the connection that waits for the shutdown ends with the command', async () => {
  const {pinged, script, socket} = await startBesideDocker();
  await pinged;
  expect(existsSync(socket)).toBe(true);
  script.stdin.end();
  await expect.poll(() => existsSync(socket), {timeout: 30_000}).toBe(false);
});

test('a user who has chosen a Docker context keeps it', async () => {
  expect((await startBesideDocker('{"currentContext": "remote"}')).socket).toBe('');
});

test('every reading from Docker is guarded, and a command that starts Docker is not', async () => {
  const lines: string[] = [];
  const server = await startServer(
    context => context.accept(),
    connection =>
      connection.on('session', accept =>
        accept().on('exec', (run, _reject, {command}) => {
          lines.push(command.replaceAll("' '", ''));
          const channel = run();
          channel.exit(0);
          channel.end();
        }),
      ),
  );
  const host = open(closeAfterTest(server).settings);
  for (const argv of [
    ['docker', 'ps'],
    dockerExec(['sudo', '-n', '/usr/bin/docker'], 'pg_node1', ['true']),
    identityOutside(['docker'], 'pg_node1'),
    dockerExec(['podman'], 'pg_node1', ['true'], {owner: {user: 'docker'}}),
    ['sudo', 'systemctl', 'start', 'docker'],
  ])
    await host.run(argv, {deadlineMs: 60_000});
  expect(lines.map(line => line.includes('docker.socket'))).toEqual([true, true, true, false, false]);
});
