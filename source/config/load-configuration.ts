import {realpath} from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import {watcherName} from '../cluster/readings/containers/watcher-reading.ts';
import {good, type Outcome} from '../outcome/outcome.ts';
import {bootstrapSettings} from './bootstrap-settings.ts';
import {
  type Certificates,
  type ClusterConfiguration,
  type Configuration,
  type DataStorage,
  defaultBootstrap,
  defaultImage,
  type HostConfiguration,
  type MonitorConfiguration,
  type NodeConfiguration,
} from './configuration.ts';
import {type ConfigurationPlaces, findConfiguration} from './find-configuration.ts';
import {type ParsedConfiguration, parseConfiguration} from './parsing/parse-configuration.ts';
import {readTextFile} from './read-text-file.ts';
import {type BaseDirectories, receiversOf, resolveAddress, resolveCommand, secretOf} from './receivers.ts';
import {routerContainer} from './router-settings.ts';
import type {ClusterEntry, HostEntry} from './schema/configuration-schema.ts';
import {type ClusterSelection, selectCluster} from './select-cluster.ts';
import {type GivenHost, type ResolutionContext, resolveHost} from './ssh-config/resolve-host.ts';
import {optionsReader, type SshClient} from './ssh-config/ssh-client.ts';
import {withKeyFix} from './watchers-key.ts';

export type LoadOptions = ConfigurationPlaces &
  SshClient & {
    /** Resolves only the hosts of the selected cluster, because each host needs an ssh process. By default, all clusters are resolved. */
    selection?: ClusterSelection;
    /** Takes the place of the file's content. */
    text?: string | undefined;
  };

/** The options for `loadConfiguration` that come from this process and its environment. */
export function locationsOfProcess(file: string | undefined): LoadOptions {
  return {
    file,
    workingDirectory: process.cwd(),
    homeDirectory: os.homedir(),
    environment: process.env,
    userId: process.getuid?.(),
    localUser: os.userInfo().username,
    accountHome: os.userInfo().homedir,
  };
}

/** Finds, reads and validates the configuration, and resolves its hosts through ssh_config. Never throws. */
export async function loadConfiguration(options: LoadOptions): Promise<Outcome<Configuration>> {
  const opened = await openConfiguration(options);
  if (!opened.ok) return opened;
  const wanted = selected(opened.value, options.selection);
  if (!wanted.ok) return wanted;
  const clusters: ClusterConfiguration[] = [];
  for (const cluster of wanted.value) {
    const resolved = await cluster.withHosts('all');
    if (!resolved.ok) return resolved;
    clusters.push(resolved.value);
  }
  return good({...opened.value, clusters});
}

function selected(
  {file, clusters}: OpenedConfiguration,
  selection: ClusterSelection | undefined,
): Outcome<readonly OpenedCluster[]> {
  if (selection === undefined) return good(clusters);
  const chosen = selectCluster({file, clusters: clusters.map(({configuration}) => configuration)}, selection);
  return chosen.ok ? good(clusters.filter(({configuration}) => configuration.name === chosen.value.name)) : chosen;
}

/** Finds, reads and validates the configuration. Does not resolve the hosts, because each needs an ssh process. Never throws. */
export async function openConfiguration(options: LoadOptions): Promise<Outcome<OpenedConfiguration>> {
  // Start the ssh_config reader first, although it is needed last, because it waits a few milliseconds for an ssh process.
  const reader = optionsReader(options);
  const found = await findConfiguration(options);
  if (!found.ok) return found;
  const file = found.value;
  const shown = displayPath(file, options);
  const read = options.text === undefined ? await readTextFile(file, shown) : good(options.text);
  if (!read.ok) return read;
  const contextOf = async (): Promise<ResolutionContext> => ({
    readOptions: await reader,
    directory: path.dirname(file),
    homeDirectory: options.homeDirectory,
    accountHome: options.accountHome,
    localUser: options.localUser,
    environment: options.environment,
  });
  const parsed = parseConfiguration(read.value, shown);
  if (!parsed.ok) return parsed;
  const {content} = parsed.value;
  const folders = {directory: path.dirname(file), homeDirectory: options.homeDirectory};
  const clusters = content.clusters.map((entry, index): OpenedCluster => {
    const receivers = entry.notify ?? content.notify;
    const configuration = {
      ...clusterOf(entry),
      ...(entry.backup && {backup: withKeyPaths(entry.backup, folders)}),
      ...(receivers && {notify: receiversOf(receivers, folders)}),
      ...(entry.bootstrap?.watch && content.heartbeat && {heartbeat: resolveAddress(content.heartbeat, folders)}),
      ...(Array.isArray(entry.onChange) && {onChange: resolveCommand(entry.onChange, folders)}),
    };
    const resolved = new Map<WantedHosts, Outcome<ClusterConfiguration>>();
    return {
      configuration,
      async withHosts(wanted) {
        const before = resolved.get(wanted);
        if (before !== undefined) return before;
        const from = {place: ['clusters', index], parsed: parsed.value, file: shown, wanted};
        const hosts = await resolveHosts(entry, from, await contextOf());
        if (!hosts.ok) return hosts;
        const source =
          entry.bootstrap?.watch !== undefined && (await sourceOf(file, {...entry, notify: receivers}, hosts.value));
        const cluster = good({...configuration, hosts: hosts.value, ...(source && {source})});
        resolved.set(wanted, cluster);
        return cluster;
      },
    };
  });
  const {theme, mouse, keys} = content;
  const actions = content.clusters.flatMap(cluster => cluster.actions.map(({name}) => name));
  return good({
    file,
    clusters,
    console: {theme, mouse, keys, ...(actions.length === 0 ? {} : {actions})},
    ...(content.listen === undefined ? {} : {listen: String(content.listen)}),
    ...(content.heartbeat === undefined ? {} : {heartbeat: resolveAddress(content.heartbeat, folders)}),
  });
}

async function sourceOf(
  file: string,
  entry: ClusterEntry,
  resolved: readonly HostConfiguration[],
): Promise<ClusterConfiguration['source']> {
  const hosts = entry.hosts.map(host => ({
    ...host,
    clusterAddress: host.clusterAddress ?? resolved.find(({name}) => name === host.name)?.ssh.address,
  }));
  return {file: await realpath(file).catch(() => file), serial: entry.serial || undefined, entry: {...entry, hosts}};
}

/** The content of the configuration file, before its hosts are resolved through ssh_config. */
export type OpenedConfiguration = Omit<Configuration, 'clusters'> & {clusters: readonly OpenedCluster[]};

/** Selects the hosts to resolve. The monitor's host is enough for a first reading of the cluster. */
export type WantedHosts = 'all' | 'monitor';

export type OpenedCluster = {
  /** The cluster's configuration without its hosts. */
  configuration: ClusterConfiguration;
  /** Returns the cluster's configuration with its hosts resolved. ssh_config is read only once. */
  withHosts(wanted: WantedHosts): Promise<Outcome<ClusterConfiguration>>;
};

async function resolveHosts(
  entry: ClusterEntry,
  from: {place: PropertyKey[]; parsed: ParsedConfiguration; file: string; wanted: WantedHosts},
  context: ResolutionContext,
): Promise<Outcome<readonly HostConfiguration[]>> {
  const {place, parsed, file, wanted} = from;
  const givenOf = (name: string) => {
    const host = entry.hosts.find(each => each.name === name);
    return host && givenBy(host);
  };
  const chosen = [...entry.hosts.entries()].filter(([, host]) => wanted === 'all' || host.monitor !== undefined);
  const outcomes = await inBatches(chosen, 8, async ([index, host]) => ({
    index,
    outcome: await resolveEntry(host, {...context, givenOf}),
  }));
  const hosts: HostConfiguration[] = [];
  for (const {index, outcome} of outcomes) {
    if (!outcome.ok) {
      const {line, column} = parsed.position([...place, 'hosts', index, 'name']);
      return {
        ok: false,
        problem: {
          ...outcome.problem,
          kind: 'configuration',
          message: `${file}:${line}:${column}: ${outcome.problem.message}`,
        },
      };
    }
    hosts.push(...withItsNodes(outcome.value, entry.hosts[index]?.nodes?.map(nodeOf) ?? []));
  }
  const {port, readPort, pool} = entry.bootstrap?.router ?? {};
  const router = port && readPort && {container: routerContainer(entry), port, readPort, ...(pool && {pool})};
  const servers = hosts.filter(host => host.node ?? host.monitor);
  const watchers = entry.bootstrap?.watch === true ? servers.slice(0, mostWatchers) : [];
  return good(
    hosts.map(host => ({
      ...host,
      ssh: withKeyFix(host.ssh, entry),
      ...(router && servers.includes(host) ? {router} : {}),
      ...(watchers.includes(host) && {watcher: watcherName(entry)}),
    })),
  );
}

/** With three watchers, a backup still gets onto two VMs while one is off. */
const mostWatchers = 3;

function withKeyPaths(backup: NonNullable<ClusterEntry['backup']>, folders: BaseDirectories): typeof backup {
  const s3 = backup.archive?.s3;
  if (s3 === undefined) return backup;
  const cipher = s3.passphrase && {passphrase: secretOf(s3.passphrase, folders)};
  const keys = {key: secretOf(s3.key, folders), secret: secretOf(s3.secret, folders), ...cipher};
  return {...backup, archive: {s3: {...s3, ...keys}}};
}

function clusterOf(entry: ClusterEntry): ClusterConfiguration {
  const {name, environment, formation, image = defaultImage, readOnly, onChange, bell, windowTitle} = entry;
  const omits = (['image', 'bootstrap'] as const).filter(key => entry[key] === undefined);
  const actions = entry.actions.map(({key, ...action}) => ({...action, ...(key === undefined ? {} : {key})}));
  return {
    name,
    formation,
    image,
    readOnly,
    bell,
    windowTitle,
    hosts: [],
    actions,
    bootstrap: entry.bootstrap === undefined ? defaultBootstrap : bootstrapSettings(entry.bootstrap),
    ...(omits.length === 0 ? {} : {omits}),
    ...(environment === undefined ? {} : {environment}),
    ...(onChange === undefined ? {} : {onChange}),
    ...(entry.urgentAfterSeconds !== undefined && {urgentAfterSeconds: entry.urgentAfterSeconds}),
    ...(entry.application === undefined ? {} : {application: entry.application}),
  };
}

async function resolveEntry(entry: HostEntry, context: ResolutionContext): Promise<Outcome<HostConfiguration>> {
  const ssh = await resolveHost(entry.name, givenBy(entry), context);
  if (!ssh.ok) return ssh;
  return good({
    name: entry.name,
    ssh: ssh.value,
    docker: entry.docker,
    ...(entry.clusterAddress === undefined ? {} : {clusterAddress: entry.clusterAddress}),
    ...(entry.node === undefined ? {} : {node: nodeOf(entry.node)}),
    ...(entry.monitor === undefined ? {} : {monitor: monitorOf(entry.monitor)}),
    ...(entry.certificates === undefined ? {} : {certificates: given(entry.certificates)}),
  });
}

/** The rest of pgaf expects one data node per host. So each further node gets a host entry of its own, with the same SSH settings. */
function withItsNodes(host: HostConfiguration, [first, ...others]: readonly NodeConfiguration[]): HostConfiguration[] {
  const {name, ssh, docker} = host;
  if (first === undefined) return [host];
  return [{...host, node: first}, ...others.map(node => ({name: `${name}-${node.container}`, ssh, docker, node}))];
}

function nodeOf({
  container,
  port,
  pgdata,
  candidatePriority,
  replicationQuorum,
  ...where
}: NonNullable<HostEntry['node']>): NodeConfiguration {
  return {
    container,
    port,
    ...(pgdata === undefined ? {} : {pgdata}),
    ...(candidatePriority === undefined ? {} : {candidatePriority}),
    ...(replicationQuorum === undefined ? {} : {replicationQuorum}),
    ...storageOf(where),
  };
}

function givenBy(entry: HostEntry): GivenHost {
  return {
    address: entry.address,
    port: entry.port,
    user: entry.user,
    identityFiles: list(entry.identityFile),
    identitiesOnly: entry.identitiesOnly,
    knownHostsFiles: list(entry.knownHostsFile),
    jump: list(entry.jump),
  };
}

function monitorOf({
  container,
  port,
  pgdata,
  user,
  database,
  sslMode,
  password,
  ...where
}: NonNullable<HostEntry['monitor']>): MonitorConfiguration {
  return {
    container,
    port,
    database,
    ...(pgdata === undefined ? {} : {pgdata}),
    ...(user === undefined ? {} : {user}),
    ...(sslMode === undefined ? {} : {sslMode}),
    ...(password?.environment === undefined ? {} : {password: {environment: password.environment}}),
    ...(password?.command === undefined ? {} : {password: {command: password.command}}),
    ...storageOf(where),
  };
}

function storageOf({volume, path: folder}: {volume?: string | undefined; path?: string | undefined}): {
  storage?: DataStorage;
} {
  if (folder !== undefined) return {storage: {path: folder}};
  return volume === undefined ? {} : {storage: {volume}};
}

function given({authority, certificate, key}: NonNullable<HostEntry['certificates']>): Partial<Certificates> {
  return {
    ...(authority === undefined ? {} : {authority}),
    ...(certificate === undefined ? {} : {certificate}),
    ...(key === undefined ? {} : {key}),
  };
}

function list(value: string | string[] | undefined): string[] | undefined {
  return typeof value === 'string' ? [value] : value;
}

/** The path of a file for messages. It is relative to the working directory if that is shorter. */
function displayPath(file: string, options: LoadOptions): string {
  const relative = path.relative(options.workingDirectory, file);
  return relative.startsWith('..') ? file : relative;
}

async function inBatches<T, R>(items: readonly T[], size: number, work: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  for (let start = 0; start < items.length; start += size) {
    results.push(...(await Promise.all(items.slice(start, start + size).map(work))));
  }
  return results;
}
