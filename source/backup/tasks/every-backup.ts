import {groupCopies} from '../../cluster/readings/backups/backup-list.ts';
import type {KnownBackup} from '../../cluster/readings/backups/backup-readings.ts';
import {watcherName} from '../../cluster/readings/containers/watcher-reading.ts';
import type {ClusterConfiguration, HostConfiguration} from '../../config/configuration.ts';
import {reachWatcherVolume} from '../../docker/watcher/watcher-volume.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import type {SshPrompter} from '../../ssh/ask.ts';
import {firstLink} from '../../ssh/host-connection.ts';
import {openHost} from '../../ssh/keep-connected.ts';
import {asKnown, type BackupListing, backupsOf, entryOf, listBackups, newestBackup} from '../list-backups.ts';
import type {StoredBackup} from '../stored-backup.ts';
import {backupsOfWatcher, type HostLookup} from '../watchers/watcher-backups.ts';
import {folderOf} from './newest-backup.ts';

/** pgaf's own images. A cluster may run one of them in place of its configured image. */
const ownImages = ['pgaf-postgres:17', 'pgaf-postgres:15'];

/** Every copy of a backup on the watchers. `silent` says which watchers could not be asked. */
export async function backupsOnWatchers(
  cluster: ClusterConfiguration,
  hostOf: HostLookup,
  signal: AbortSignal,
): Promise<{backups: readonly StoredBackup[]; silent: readonly string[]; hasAnswer: boolean}> {
  async function on({name, docker}: HostConfiguration): Promise<Outcome<readonly StoredBackup[]>> {
    const host = hostOf(name);
    if (host === undefined) return bad('not-connected', `${name} is not connected`);
    const link = await firstLink(host);
    if (!link.ok) return link;
    const prefix = await reachWatcherVolume(
      {host, docker, name: watcherName(cluster)},
      [cluster.image, ...ownImages],
      signal,
    );
    if (!prefix.ok) return prefix;
    return prefix.value === undefined ? good([]) : backupsOfWatcher(host, prefix.value, signal);
  }
  const watchers = cluster.hosts.filter(({watcher}) => watcher !== undefined);
  const answers = await Promise.all(watchers.map(on));
  return {
    backups: answers.flatMap(answer => (answer.ok ? answer.value : [])),
    silent: answers.flatMap((answer, index) =>
      answer.ok ? [] : `pgaf cannot see the backups on ${watchers[index]?.name}: ${answer.problem.message}`,
    ),
    hasAnswer: answers.some(({ok}) => ok),
  };
}

/** The backups of a cluster on this machine and on its watchers, the newest first. */
export async function everyBackup(
  cluster: ClusterConfiguration,
  hostOf: HostLookup,
  signal: AbortSignal,
  folder = folderOf(cluster),
): Promise<Required<BackupListing>> {
  const [local, remote] = await Promise.all([listBackups(folder), backupsOnWatchers(cluster, hostOf, signal)]);
  const backups = groupCopies([...local.backups, ...remote.backups], entryOf).flatMap(each => {
    const [best] = each;
    return best?.watcher === undefined ? (best ?? []) : {...best, copies: each.flatMap(({watcher}) => watcher ?? [])};
  });
  return {backups, unread: local.unread, silent: remote.silent};
}

/** The same for a command that has no connections yet. */
export function askForEveryBackup(
  cluster: ClusterConfiguration,
  {ask, signal}: {ask: SshPrompter; signal: AbortSignal},
): Promise<Required<BackupListing>> {
  return withWatcherHosts(cluster, ask, hostOf => everyBackup(cluster, hostOf, signal));
}

/** Connects to the hosts that have a watcher, for as long as `work` takes. */
export async function withWatcherHosts<Result>(
  cluster: ClusterConfiguration,
  ask: SshPrompter,
  work: (hostOf: HostLookup) => Promise<Result>,
): Promise<Result> {
  const hosts = cluster.hosts.flatMap(({ssh, watcher}) =>
    watcher === undefined ? [] : openHost(ssh, {ask, now: Date.now, random: Math.random}),
  );
  try {
    return await work(name => hosts.find(host => host.name === name));
  } finally {
    await Promise.all(hosts.map(host => host.close()));
  }
}

/** The newest backup with data, on this machine or on a watcher. */
export async function newestAnywhere(
  cluster: ClusterConfiguration,
  hostOf: HostLookup,
): Promise<KnownBackup | undefined> {
  const {backups} = await everyBackup(cluster, hostOf, new AbortController().signal);
  const newest = newestBackup(backupsOf(cluster.name, backups), Date.now());
  return newest && asKnown(newest);
}
