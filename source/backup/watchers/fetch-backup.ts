import {mkdir, statfs} from 'node:fs/promises';
import {groupCopies} from '../../cluster/readings/backups/backup-list.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {watcherBackups} from '../../docker/watcher/watcher-volume.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {size} from '../../text/size.ts';
import {fetchedSuffix, thisWriter} from '../backups-folder.ts';
import {storedBytesOf} from '../description.ts';
import {backupsOf, entryOf, isChecked, isEmpty, isUsable, listBackups} from '../list-backups.ts';
import {processRuns, removeLeftovers} from '../partial-backup.ts';
import {deleteOld} from '../schedule/delete-old.ts';
import type {StoredBackup} from '../stored-backup.ts';
import {recordTestRestore} from '../tasks/backup-context.ts';
import {copyBackup} from './copy-backup.ts';
import type {HostLookup} from './watcher-backups.ts';

/** A nightly backup is due again a little before it is a day old, so that the next one arrives soon after it was taken. */
const freshMs = 23 * 3_600_000;
const usualKeep = 7;
/** A copy leaves this much of the disk to the machine's other work. */
const reserveBytes = 1024 ** 3;

type Fetching = {
  cluster: Pick<ClusterConfiguration, 'name' | 'backup'>;
  folder: string;
  hostOf: HostLookup;
  signal: AbortSignal;
  /** A person has typed the command, so the copy proves no timer. */
  isTyped: boolean;
  now(): number;
  say(line: string): void;
};

/** Whether the folder lacks a fetched backup of the last day. */
export async function isFetchDue({
  cluster,
  folder,
  now,
}: Pick<Fetching, 'cluster' | 'folder' | 'now'>): Promise<boolean> {
  const own = backupsOf(cluster.name, (await listBackups(folder)).backups).filter(each => isUsable(each, now()));
  return !own.some(({description}) => description.fetchedAt && now() - Date.parse(description.startedAt) < freshMs);
}

/** Copies the newest verified one of the watchers' backups to this machine, from the first watcher that delivers it whole, and applies the retention. */
export async function fetchNewest(offered: readonly StoredBackup[], fetching: Fetching): Promise<Outcome<string>> {
  const {cluster, folder, now, say} = fetching;
  const groups = groupCopies(backupsOf(cluster.name, offered), entryOf);
  const machine = {writer: thisWriter(), runs: processRuns, now};
  await mkdir(folder, {recursive: true, mode: 0o700});
  for (const line of await removeLeftovers(folder, machine.writer, processRuns)) say(line);
  const here = (await listBackups(folder)).backups;
  // A test restore may have failed after its backup was fetched.
  for (const [{name, trial} = {name: '', trial: undefined}] of groups) {
    const own = here.find(each => each.name === name);
    if (own !== undefined && trial !== undefined && trial.triedAt > (own.trial?.triedAt ?? ''))
      recordTestRestore(own, trial);
  }
  const copies = groups.find(([best]) => best && isChecked(best) && isUsable(best, now()) && !isEmpty(best)) ?? [];
  const [newest] = copies;
  if (newest === undefined) return good('the VMs have no verified backup yet');
  const {name, description, trial} = newest;
  // The copy may have been renamed to keep it.
  if (here.some(each => each.description.startedAt === description.startedAt)) {
    await reportFetch(copies, fetching);
    return good(`this machine has the newest backup already: ${name}`);
  }

  const needed = storedBytesOf(description) + reserveBytes;
  const last = here.find(each => each.description.fetchedAt !== undefined);
  if ((await freeBytes(folder)) < needed && last !== undefined)
    for (const line of await deleteOld(folder, last.name, 1, machine)) say(line);
  const free = await freeBytes(folder);
  if (free < needed)
    return bad('configuration', `${folder} has ${size(free)} free, the copy needs ${size(needed)} with its reserve`, {
      remedy: 'free disk space, or write another directory as `backup.folder`',
    });
  let copied: Outcome<string> = bad('cancelled', 'it was interrupted');
  for (const copy of copies) {
    if (copied.ok || fetching.signal.aborted) break;
    const mark = fetching.isTyped ? {} : {fetchedAt: new Date(now()).toISOString()};
    copied = await copyBackup({...copy, description: {...copy.description, ...mark}}, folder, fetching);
  }
  if (!copied.ok) return copied;
  if (trial !== undefined) recordTestRestore({folder: copied.value}, trial);
  for (const line of await deleteOld(folder, name, cluster.backup?.keep ?? usualKeep, machine)) say(line);
  await reportFetch(copies, fetching);
  return good(`fetched ${copied.value}`);
}

/** Notes the time on the watchers, by their clocks. They send an alert when that grows old. */
async function reportFetch(copies: readonly StoredBackup[], {isTyped, hostOf, signal, say}: Fetching): Promise<void> {
  if (isTyped) return;
  for (const {host, prefix} of copies.flatMap(({watcher}) => watcher ?? [])) {
    const ran = await hostOf(host)?.run([...prefix, 'touch', `${watcherBackups}${fetchedSuffix}`], {
      deadlineMs: 30_000,
      signal,
    });
    if (ran?.ok !== true || ran.value.exitCode !== 0) say(`warning: the watcher on ${host} could not note this copy`);
  }
}

async function freeBytes(folder: string): Promise<number> {
  const {bavail, bsize} = await statfs(folder);
  return bavail * bsize;
}
