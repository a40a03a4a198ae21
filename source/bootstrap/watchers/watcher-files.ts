import {createHash} from 'node:crypto';
import {posix} from 'node:path';
import {stringify} from 'yaml';
import type {ClusterConfiguration, HostConfiguration} from '../../config/configuration.ts';
import {portableReceivers} from '../../config/portable-receivers.ts';
import {type EnvironmentVariables, readSecret, type SecretLocation, secretsOf} from '../../config/receivers.ts';
import {sharedBackup} from '../../config/shared/shared-configuration.ts';
import {keyMark} from '../../config/watchers-key.ts';
import {untestedFile, watcherBackups, watcherHome} from '../../docker/watcher/watcher-volume.ts';
import type {Tarball} from '../../install/tarball-file.ts';
import {good, type Outcome} from '../../outcome/outcome.ts';
import {singleQuoted} from '../../text/quoting.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';

/** What the watchers need from this machine. `secrets` has the values of `secretsIn`, and `program` packs pgaf for a CPU such as x86_64. */
export type WatcherInputs = {
  secrets: Outcome<readonly string[]>;
  timeZone: string;
  /** The operator, as the stored configuration names them. */
  author: string;
  newKey(): {private: string; public: string};
  program(machine: string, installedNode?: string): Promise<Outcome<Tarball>>;
};

/** How the other VMs reach the sshd of a host. */
export type SshdFacts = {host: string; port: number; hostKeys: readonly string[]};

const folder = `${watcherHome}/.config/pgaf`;
const keyFile = `${watcherHome}/.ssh/id_ed25519`;
export const watcherProgram = [`${watcherHome}/.local/bin/pgaf`, '--config', `${folder}/watcher.yaml`] as const;

function secretsIn({notify = [], heartbeat}: ClusterConfiguration): readonly SecretLocation[] {
  return [...notify.flatMap(secretsOf), ...(typeof heartbeat === 'object' ? [heartbeat] : [])];
}

export async function readWatcherSecrets(
  cluster: ClusterConfiguration,
  variables: EnvironmentVariables,
): Promise<WatcherInputs['secrets']> {
  const read = await Promise.all(secretsIn(cluster).map(secret => readSecret(secret, variables)));
  return read.find(each => !each.ok) ?? good(read.flatMap(each => (each.ok ? each.value : [])));
}

/** A hash for each receiver of the watchers, in their order, which changes with its address or its secrets. */
export function receiverHashes(cluster: ClusterConfiguration, secrets: readonly string[]): readonly string[] {
  const withValue = (secret: SecretLocation) => ({file: secrets[secretsIn(cluster).indexOf(secret)] ?? ''});
  return (portableReceivers(cluster.notify, withValue) ?? []).map(receiver => hashOf(receiver));
}

function addressOf({monitor, nodes}: DesiredCluster, host: string): string | undefined {
  return [...nodes, monitor].find(each => each.host === host)?.address;
}

/** The configuration with which a watcher runs. It reaches the VMs at the addresses that the nodes use. */
export function watcherConfiguration(
  configuration: ClusterConfiguration,
  cluster: DesiredCluster,
  sshds: readonly SshdFacts[],
  timeZone: string | undefined,
): string {
  const {name, environment, formation, notify, heartbeat, backup} = configuration;
  const {folder: files, router, database} = cluster.settings;
  const fileOf = (secret: SecretLocation) => ({file: `secret-${secretsIn(configuration).indexOf(secret) + 1}`});
  const hostOf = ({name: host, ssh, docker, node, monitor}: HostConfiguration) => ({
    name: host,
    address: addressOf(cluster, host),
    port: sshds.find(each => each.host === host)?.port,
    user: ssh.user,
    identityFile: keyFile,
    docker,
    node: node && {container: node.container, port: node.port},
    monitor: monitor && {container: monitor.container, port: monitor.port},
  });
  const entry = {
    name,
    environment,
    formation,
    notify: portableReceivers(notify, fileOf),
    urgentAfterSeconds: configuration.urgentAfterSeconds,
    backup: {...sharedBackup(backup ?? {}), timeZone: backup?.timeZone ?? timeZone, folder: watcherBackups},
    bootstrap: {
      folder: files,
      // A change of this text renews all watchers, so it has only what they read.
      router: router && {port: router.port, readPort: router.readPort, pool: router.pool},
      database: database && {name: database.name, user: database.user},
      watch: true,
    },
    hosts: configuration.hosts.filter(host => addressOf(cluster, host.name) !== undefined).map(hostOf),
  };
  const content = {heartbeat: typeof heartbeat === 'object' ? fileOf(heartbeat) : heartbeat, clusters: [entry]};
  return stringify(content, {lineWidth: 0, aliasDuplicateObjects: false});
}

export function knownHosts(cluster: DesiredCluster, sshds: readonly SshdFacts[]): string {
  return sshds
    .flatMap(({host, port, hostKeys}) => {
      const address = addressOf(cluster, host);
      return hostKeys.map(key => `${port === 22 ? address : `[${address}]:${port}`} ${key}\n`);
    })
    .join('');
}

export function hashOf(...parts: readonly unknown[]): string {
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 12);
}

type WatcherFiles = {
  configuration: string;
  hosts: string;
  key: string;
  secrets: readonly string[];
  isUntested: boolean;
};

export function writeFilesScript({configuration, hosts, key, secrets, isUntested}: WatcherFiles): string {
  return writeScript([
    ...secrets.map((secret, index) => [`${folder}/secret-${index + 1}`, secret] as const),
    [untestedFile, isUntested ? 'yes' : ''],
    [keyFile, key],
    [`${watcherHome}/.ssh/known_hosts`, hosts],
    [watcherProgram[2], configuration],
  ]);
}

/** A script that writes files. It has secrets, so it goes to standard input. A script that is cut off does nothing. */
export function writeScript(files: readonly (readonly [path: string, text: string])[]): string {
  const writes = files.map(
    ([path, text]) =>
      `mkdir -p ${posix.dirname(path)}; printf %s ${singleQuoted(text)} >${path}.new; sync ${path}.new; mv ${path}.new ${path}; sync ${posix.dirname(path)}`,
  );
  return ['{', 'set -e; umask 077', ...writes, '}', ''].join('\n');
}

/** The line that admits the watchers from the VMs only. They need a tunnel to the monitor, and a console needs a terminal for psql. */
export function authorizedLine(cluster: {name: string}, publicKey: string, addresses: readonly string[]): string {
  const key = publicKey.trim().split(' ').slice(0, 2).join(' ');
  return `from="${[...new Set([...addresses, '127.0.0.1', '::1'])].join(',')}",restrict,port-forwarding,pty ${key} ${keyMark(cluster)}`;
}

/** Replaces the lines with a mark in authorized_keys by another line, or by none. The file changes only when its new text is complete. */
export const authorizeScript = `set -e; umask 077; mkdir -p "$HOME/.ssh"; file=$HOME/.ssh/authorized_keys
[ -e "$file" ] || { [ -n "$2" ] || exit 0; : >"$file"; }
file=$(readlink -f "$file"); trap 'rm -f "$file.pgaf"' EXIT
cp -p "$file" "$file.pgaf"
MARK=$1 awk '$NF != ENVIRON["MARK"]' "$file" >"$file.pgaf"
[ -z "$2" ] || printf '%s\\n' "$2" >>"$file.pgaf"
sync "$file.pgaf"; mv "$file.pgaf" "$file"; sync "$(dirname "$file")"`;
