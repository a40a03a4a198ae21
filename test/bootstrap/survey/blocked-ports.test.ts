import {spawn, spawnSync} from 'node:child_process';
import {writeFileSync} from 'node:fs';
import {createServer} from 'node:net';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {portsCheck} from '../../../source/bootstrap/checks/port-checks.ts';
import {survivorPortChecks} from '../../../source/bootstrap/recovery/takeover-checks.ts';
import {blockedHosts} from '../../../source/bootstrap/survey/host/blocked-ports.ts';
import {withNeighbours} from '../../../source/bootstrap/survey/host/neighbours.ts';
import {closedPorts} from '../../../source/docker/machine/closed-ports.ts';
import {good} from '../../../source/outcome/outcome.ts';
import type {CommandResult, HostConnection} from '../../../source/ssh/host-connection.ts';
import {freePort} from '../../free-port.ts';
import {temporaryFolder} from '../../robot/driver/console-program.ts';
import {bareHost, madeHost, orders} from '../fixtures.ts';

/** This machine as a host. With `firewall`, each connection from it gets that answer. */
function host(name: string, firewall?: Partial<CommandResult>): Pick<HostConnection, 'name' | 'run' | 'stream'> {
  return {
    name,
    async run([program = '', ...words]) {
      const {status, stdout, stderr} = spawnSync(program, words, {encoding: 'utf8'});
      return good({exitCode: status, signal: null, stdout, stderr, ...firewall});
    },
    async stream([program = '', ...words]) {
      const child = spawn(program, words);
      const {promise: ended, resolve} = Promise.withResolvers<{exitCode: number | null; signal: string | null}>();
      child.on('close', (exitCode, signal) => resolve({exitCode, signal}));
      child.stdin.on('error', () => undefined);
      const {stdout, stderr} = child;
      return good({stdout, stderr, ended, write: text => void child.stdin.write(text), close: () => void child.kill()});
    },
  };
}

const answering = (words: string) => ({exitCode: 1, stderr: `bash: connect: ${words}\n`});
const hosts = [
  host('vm1'),
  host('open'),
  host('reset', answering('Connection refused')),
  host('prohibited', answering('No route to host')),
  host('drop', {exitCode: 124, stderr: ''}),
  host('no-bash', {exitCode: 127, stderr: 'env: bash: No such file or directory'}),
];
const blocked = async (port: number, mayListen: boolean) =>
  Object.fromEntries(await blockedHosts({host: 'vm1', address: '127.0.0.1', port}, hosts, mayListen));
const all = {drop: 'dropped', prohibited: 'rejected', reset: 'rejected'};

async function serve(port: number): Promise<void> {
  const server = createServer(socket => socket.destroy());
  await new Promise<void>((resolve, reject) => void server.on('error', reject).listen(port, '127.0.0.1', resolve));
  onTestFinished(() => new Promise<void>(resolve => void server.close(() => resolve())));
}

test('a firewall that rejects is found before the server exists, and the port is free afterwards', async () => {
  const port = await freePort();
  expect(await blocked(port, true)).toEqual(all);
  await serve(port);
});

test('a firewall is also found in front of a running server', async () => {
  const port = await freePort();
  await serve(port);
  expect(await blocked(port, false)).toEqual(all);
});

test('the refused connection of a stopped server is not taken for a firewall', async () => {
  expect(await blocked(await freePort(), false)).toEqual({drop: 'dropped', prohibited: 'rejected'});
});

type Ports = {monitor: number; router: number; node: number};

/** A cluster on loopback, with a firewall that rejects the packets from vm1 to the ports of vm2 that `closed` selects. */
async function behindFirewall(closed: (ports: Ports) => readonly number[]) {
  const [monitor, router, readPort, node] = [await freePort(), await freePort(), await freePort(), await freePort()];
  const cluster = {
    ...orders,
    nodes: orders.nodes.map((each, index) => ({...each, address: `127.0.0.${index + 1}`, port: node})),
    monitor: {...orders.monitor, address: '127.0.0.3', port: monitor},
    settings: {...orders.settings, router: {port: router, readPort}},
  };
  const rules = closed({monitor, router, node}).map(port => `*" 127.0.0.2 ${port}") ${rejection} ;;`);
  const hostOf = (name: string) => hostWithRules(name, name === 'vm1' ? rules : []);
  return {cluster, hostOf, monitor, router};
}

const rejection = 'echo "bash: connect: No route to host" >&2; exit 1';

/** This machine as a host whose `timeout` ends in the way of the first rule that matches its arguments. */
function hostWithRules(name: string, rules: readonly string[]): ReturnType<typeof host> {
  const folder = temporaryFolder();
  const script = `#!/bin/sh\ncase $* in ${rules.join(' ')} *) exec /usr/bin/timeout "$@" ;; esac\n`;
  writeFileSync(join(folder, 'timeout'), script, {mode: 0o755});
  return {
    ...host(name),
    run: (argv, options) => host(name).run(['env', `PATH=${folder}:/usr/bin:/bin`, ...argv], options),
  };
}

test('a port counts as closed if packets are dropped, or refused although its own VM finds a server', async () => {
  const [served, unused] = [await freePort(), await freePort()];
  await serve(served);
  const once = join(temporaryFolder(), 'lost');
  const vms = Object.entries({
    vm1: [],
    open: [],
    drop: ['*/dev/tcp/*) exit 124 ;;', '*) exit 0 ;;'],
    'no-cpu': ['*) exit 124 ;;'],
    reset: ['*) echo "bash: connect: Connection refused" >&2; exit 1 ;;'],
    'lost-one-packet': [`*" ${served}") ! mkdir ${once} 2>/dev/null || exit 124 ;;`],
    'no-bash': ['*) exit 127 ;;'],
  }).map(([name, rules]) => ({connection: hostWithRules(name, rules), address: name}));
  const closedOn = async (host: string) => {
    const ports = [served, unused].map(port => ({host, address: '127.0.0.1', port}));
    return (await closedPorts(ports, vms)).map(({from, port}) => `${from} ${port}`);
  };
  expect(await closedOn('vm1')).toEqual([`drop ${served}`, `reset ${served}`, `drop ${unused}`]);
  expect(await closedOn('drop'), 'a VM that does not reach itself has a wrong address').toEqual([]);
});

test('the port of a router that runs is tried before a change, also on a VM that has only the monitor', async () => {
  const {cluster: three, hostOf, router} = await behindFirewall(ports => [ports.router]);
  const monitor = {...three.monitor, host: 'vm2', address: '127.0.0.2'};
  const cluster = {...three, monitor, nodes: three.nodes.filter(node => node.host !== 'vm2')};
  const running = ['vm1', 'vm2', 'vm3'].map(name => ({...madeHost(name), listeningPorts: [router]}));
  const surveys = await withNeighbours(cluster, cluster, {surveys: running, monitor: undefined}, hostOf);
  expect(surveys.map(each => each.closedSparePorts)).toEqual([[`127.0.0.2:${router}`], [], []]);
});

test('a closed port of a router or of a later monitor stops a new cluster, and is a warning afterwards', async () => {
  const {cluster, hostOf, monitor, router} = await behindFirewall(ports => [ports.monitor, ports.router]);
  for (const [surveyOf, result] of [
    [bareHost, 'fail'],
    [madeHost, 'warn'],
  ] as const) {
    const found = {surveys: cluster.nodes.map(node => surveyOf(node.host)), monitor: undefined};
    const surveys = await withNeighbours(cluster, cluster, found, hostOf);
    expect(surveys.map(survey => portsCheck(cluster, survey, surveys))).toMatchObject([
      {result, fault: expect.stringContaining(`closes 127.0.0.2:${monitor}, 127.0.0.2:${router},`)},
      {result: 'pass'},
      {result: 'pass'},
    ]);
  }
});

test.each([
  ['is refused', 'monitor', 'monitor-port', 'fail'],
  ['is refused', 'node', 'node-ports', 'fail'],
  ['warns', 'router', 'router-ports', 'warn'],
] as const)(
  '`recover` %s if a survivor does not reach the port of the %s on another one',
  async (_, of, id, result) => {
    const {cluster, hostOf} = await behindFirewall(ports => [ports[of]]);
    const {checks} = await survivorPortChecks(cluster, [{host: 'vm3'}], hostOf);
    expect(checks.filter(each => each.result !== 'pass')).toMatchObject([
      {
        id,
        result,
        fault: expect.stringContaining('from vm1 do not reach 127.0.0.2:'),
        remedy: expect.stringContaining('ufw allow'),
      },
    ]);
  },
);
