import {fileURLToPath} from 'node:url';
import {afterAll, beforeAll, expect, test} from 'vitest';
import {median} from '../../bench/statistics.ts';
import type {LabServer} from '../../lab/lab.ts';
import {loadImage} from '../../lab/load-image.ts';
import {prepareDebian13Image} from '../../lab/machines/image.ts';
import {waitUntil} from '../../lab/wait.ts';
import {closeRobots} from '../../robot/driver/robot.ts';
import {commits, longestGap, nextCommit, startRoutedWriter} from '../cast/application.ts';
import {bootstrapOnce} from '../cast/first-cluster.ts';
import {lab, minutes, printed} from '../cast/person.ts';
import {ask, missingRows, power, untilSettled} from '../cast/servers.ts';

// Patroni takes the place of the default cluster: on the same VMs and ports, with its certificate and login, behind the same router and writer.

const image = 'pgaf-bench-patroni:4';
const members = lab.nodes.map(node => ({...node, container: 'patroni'}));
const addressOf = ({host}: LabServer) => lab.hosts().find(({name}) => name === host)?.address;
const stopped = new Map<string, string[]>();

async function onVm({host}: LabServer, ...argv: string[]): Promise<string> {
  const {exitCode, stdout, stderr} = await lab.exec(host, argv, {timeout: 2 * minutes});
  expect(exitCode, stderr).toBe(0);
  return stdout.trim();
}

const patronictl = (member: LabServer, ...words: string[]) =>
  onVm(member, 'docker', 'exec', 'patroni', 'patronictl', '-c', 'patroni.yml', ...words);

function configurationOf(member: LabServer) {
  const [address, login] = [addressOf(member), {username: 'postgres', password: 'bench'}];
  const tls = {ssl: 'on', ssl_cert_file: '../server.pem', ssl_key_file: '../server.pem'};
  return {
    scope: 'bench',
    name: member.name,
    restapi: {listen: `${address}:8008`, connect_address: `${address}:8008`},
    etcd3: {hosts: members.map(each => `${addressOf(each)}:2379`)},
    bootstrap: {
      dcs: {synchronous_mode: 'quorum', postgresql: {use_pg_rewind: true}},
      initdb: ['data-checksums'],
    },
    postgresql: {
      listen: `0.0.0.0:${member.port}`,
      connect_address: `${address}:${member.port}`,
      data_dir: '/var/lib/postgresql/data',
      authentication: {superuser: login, replication: {...login, username: 'replicator'}},
      parameters: tls,
      pg_hba: ['local all all trust', ...['all', 'replication'].map(each => `host ${each} all all scram-sha-256`)],
    },
  };
}

async function startMember(member: LabServer, certificate: string): Promise<void> {
  const run = (name: string, ...words: string[]) =>
    onVm(member, 'docker', 'run', '--detach', '--name', name, '--network=host', '--restart=always', image, ...words);
  const url = (each: LabServer, port: number) => `http://${addressOf(each)}:${port}`;
  await run(
    'etcd',
    ...['etcd', `--name=${member.name}`, `--initial-cluster=${members.map(each => `${each.name}=${url(each, 2380)}`)}`],
    ...[`--listen-peer-urls=${url(member, 2380)}`, `--initial-advertise-peer-urls=${url(member, 2380)}`],
    ...[`--listen-client-urls=${url(member, 2379)}`, `--advertise-client-urls=${url(member, 2379)}`],
  );
  const start =
    'umask 077; [ -s server.pem ] || { echo "$1" >patroni.yml; echo "$2" >server.pem; sync; }; exec patroni patroni.yml';
  await run('patroni', 'sh', '-c', start, 'start', JSON.stringify(configurationOf(member)), certificate);
}

function untilPatroniSettles(): Promise<LabServer> {
  const streaming = "select count(*) from pg_stat_replication where state = 'streaming' and sync_state = 'quorum'";
  const primary = async () => {
    const answers = await Promise.all(
      members.map(({host, port}) => lab.dockerExec(host, 'patroni', ['psql', '-XAt', `-p${port}`, '-c', streaming])),
    );
    return members.find((_, index) => answers[index]?.stdout.trim() === '2');
  };
  return waitUntil('Patroni has two synchronous standbys', 5 * minutes, primary, 1000);
}

beforeAll(async () => {
  const dockerfile = fileURLToPath(new URL('patroni.Dockerfile', import.meta.url));
  const file = await prepareDebian13Image(image, dockerfile, console.log);
  await bootstrapOnce();
  await closeRobots();
  const {primary} = await untilSettled();
  const certificate = await ask(primary, "select pg_read_file('server.crt') || pg_read_file('server.key')");
  const verifier = await ask(primary, "select rolpassword from pg_authid where rolname = 'orders'");
  const setting = await printed('connect node');
  await loadImage(
    lab,
    file,
    lab.nodes.map(({host}) => host),
  );
  for (const node of lab.nodes) stopped.set(node.host, (await onVm(node, 'docker', 'ps', '--quiet')).split('\n'));
  await Promise.all(lab.nodes.map(node => onVm(node, 'docker', 'stop', ...(stopped.get(node.host) ?? []))));
  await Promise.all(members.map(member => startMember(member, certificate)));
  const statements = [
    `create role orders login password '${verifier}'`,
    'create database orders owner orders',
    '\\connect orders orders',
    'create table orders (id uuid primary key)',
  ];
  const psql = [
    'psql',
    '-X',
    '-v',
    'ON_ERROR_STOP=1',
    `-p${primary.port}`,
    ...statements.flatMap(each => ['-c', each]),
  ];
  await onVm(await untilPatroniSettles(), 'docker', 'exec', 'patroni', ...psql);
  await startRoutedWriter(setting);
}, 40 * minutes);

afterAll(async () => {
  await Promise.all(members.map(member => onVm(member, 'docker', 'rm', '--force', 'patroni', 'etcd')));
  await Promise.all(lab.nodes.map(node => onVm(node, 'docker', 'start', ...(stopped.get(node.host) ?? []))));
}, 5 * minutes);

const faults = {
  'power cut': (primary: LabServer) => power('off', primary),
  partition: (primary: LabServer) => lab.fault('partition', primary.host),
  switchover: (primary: LabServer) =>
    patronictl(primary, 'switchover', '--force', `--candidate=${members.find(each => each !== primary)?.name}`),
};

/** Returns the seconds without writes. */
async function play(fault: keyof typeof faults): Promise<number> {
  const primary = await untilPatroniSettles();
  const {at: since} = await nextCommit();
  await faults[fault](primary);
  const {seconds, oldPrimary, newPrimary} = await longestGap(since);
  expect(newPrimary).not.toBe(oldPrimary);
  await (fault === 'power cut' ? power('on', primary) : lab.fault('heal'));
  expect(await missingRows(await untilPatroniSettles(), [...commits])).toBe('0');
  return seconds;
}

// Patroni accepts no lower ttl, loop_wait or retry_timeout than those of the second row.
test.each([
  ['default', ['ttl=30', 'loop_wait=10', 'retry_timeout=10']],
  ['fastest', ['ttl=20', 'loop_wait=1', 'retry_timeout=3']],
])('Patroni with its %s settings loses no row', {timeout: 60 * minutes}, async (name, settings) => {
  const primary = await untilPatroniSettles();
  await patronictl(primary, 'edit-config', '--force', ...settings.flatMap(each => ['--set', each]));
  // The switchovers come first, so that every member has read the settings before a fault.
  for (const fault of ['switchover', 'power cut', 'partition'] as const) {
    const gaps = [await play(fault), await play(fault), await play(fault)];
    console.log(`${name}, ${fault}: median ${median(gaps).toFixed(1)} s of ${gaps.join(', ')}`);
  }
});
