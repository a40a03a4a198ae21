import {type ChildProcess, spawn} from 'node:child_process';
import {existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import pg from 'pg';
import {parseDocument, YAMLMap, YAMLSeq} from 'yaml';
import type {HostConfiguration, MonitorConfiguration} from '../../source/config/configuration.ts';
import {loadConfiguredCluster} from '../../source/config/load-cluster.ts';
import {waitUntil} from '../lab/wait.ts';
import {commandLine, openSshArguments, runOverSsh} from '../robot/driver/open-ssh.ts';

/** The cluster that both programs watch. The benchmark reaches it through OpenSSH and its own connection to the monitor. */
export type ClusterUnderTest = {
  configurationFile: string;
  monitorHost: HostConfiguration & {monitor: MonitorConfiguration};
  hosts: readonly HostConfiguration[];
  /** Runs one statement on the monitor and returns its rows. */
  query(sql: string, parameters?: readonly unknown[]): Promise<Record<string, unknown>[]>;
  /** Calls the listener when a notification arrives on the monitor's `state` or `log` channel. Returns a function that unsubscribes. */
  onNotification(listener: () => void): () => void;
  close(): Promise<void>;
};

/** Connects to the cluster. Rejects with a message if the configuration or the monitor cannot be used. */
export async function openClusterUnderTest(configurationFile: string): Promise<ClusterUnderTest> {
  const loaded = await loadConfiguredCluster({config: configurationFile});
  if (!loaded.ok) throw new Error(loaded.problem.message);
  const {hosts} = loaded.value;
  const monitorHost = hosts.find(hasMonitor);
  if (monitorHost === undefined) throw new Error(`${configurationFile} has no monitor`);
  const tunnel = await openTunnel(monitorHost);
  try {
    const client = await connect(tunnel.directory, monitorHost);
    await client.query('listen state; listen log');
    return {
      configurationFile,
      monitorHost,
      hosts,
      query: async (sql, parameters = []) => (await client.query<Record<string, unknown>>(sql, [...parameters])).rows,
      onNotification: listener => {
        client.on('notification', listener);
        return () => client.off('notification', listener);
      },
      close: async () => {
        await client.end();
        await tunnel.close();
      },
    };
  } catch (error) {
    await tunnel.close();
    throw error;
  }
}

/** Resolves when every node is in its assigned state; rejects after half a minute. */
export async function atRest(cluster: ClusterUnderTest): Promise<void> {
  const moving = 'select 1 from pgautofailover.node where reportedstate <> goalstate';
  await waitUntil('the cluster comes to rest', 30_000, async () => (await cluster.query(moving)).length === 0, 100);
}

/** A copy of a configuration in which one host's entry is changed. */
export function changedConfiguration(
  file: string,
  purpose: string,
  hostName: string,
  change: (entry: YAMLMap) => void,
): string {
  const document = parseDocument(readFileSync(file, 'utf8'));
  const hosts = document.getIn(['clusters', 0, 'hosts']);
  if (!(hosts instanceof YAMLSeq)) throw new Error(`${file} has no list of hosts`);
  for (const host of hosts.items) if (host instanceof YAMLMap && host.get('name') === hostName) change(host);
  // The copy is stored beside the original, because its paths are relative to its folder.
  const copy = `${file}.${purpose}.yaml`;
  writeFileSync(copy, document.toString());
  return copy;
}

function hasMonitor(host: HostConfiguration): host is HostConfiguration & {monitor: MonitorConfiguration} {
  return host.monitor !== undefined;
}

type Tunnel = {directory: string; close(): Promise<void>};

/** A local socket, named the way libpq and pg look for one, that leads to the monitor's port on its own host. */
async function openTunnel({ssh, monitor}: HostConfiguration & {monitor: MonitorConfiguration}): Promise<Tunnel> {
  const directory = mkdtempSync(join(tmpdir(), 'pgaf-bench-'));
  const socket = join(directory, `.s.PGSQL.${monitor.port}`);
  const forward = `${socket}:127.0.0.1:${monitor.port}`;
  const options = ['-N', '-o', 'ExitOnForwardFailure=yes', '-L', forward];
  const child = spawn('ssh', [...options, ...openSshArguments(ssh)], {stdio: ['ignore', 'ignore', 'inherit']});
  const ended = new Promise<void>(resolve => child.once('close', () => resolve()));
  const close = async () => {
    child.kill('SIGKILL');
    await ended;
    rmSync(directory, {recursive: true, force: true});
  };
  try {
    await socketAppears(socket, child);
    return {directory, close};
  } catch (error) {
    await close();
    throw error;
  }
}

async function socketAppears(socket: string, child: ChildProcess): Promise<void> {
  const opened = () => {
    if (child.exitCode !== null) throw new Error(`ssh ended with code ${child.exitCode} before its tunnel was open`);
    return existsSync(socket);
  };
  await waitUntil('ssh opens the tunnel', 10_000, opened, 10);
}

async function connect(host: string, {ssh, docker, monitor}: ClusterUnderTest['monitorHost']): Promise<pg.Client> {
  const read = [
    'sed',
    '-n',
    's/^[^#]*:autoctl_node://p;T;q',
    '/var/lib/postgres/.pgpass',
    '/var/lib/postgresql/.pgpass',
  ];
  const {stdout} = await runOverSsh(ssh, commandLine([...docker, 'exec', monitor.container, ...read]));
  const client = new pg.Client({
    host,
    port: monitor.port,
    user: monitor.user ?? 'autoctl_node',
    password: stdout.trim(),
    database: monitor.database,
    application_name: 'pgaf bench',
    // The lab's certificate is self-signed, and the tunnel is authenticated.
    ssl: {rejectUnauthorized: false},
  });
  await client.connect();
  return client;
}
