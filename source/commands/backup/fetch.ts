import {backupsOnWatchers, withWatcherHosts} from '../../backup/tasks/every-backup.ts';
import {folderOf} from '../../backup/tasks/newest-backup.ts';
import {fetchNewest, isFetchDue} from '../../backup/watchers/fetch-backup.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {bad, errorText, good, type Outcome} from '../../outcome/outcome.ts';
import {safeLine} from '../../text/safe-line.ts';
import type {CommandIo} from '../io/command-io.ts';
import {reportProblem} from '../io/report-problem.ts';
import type {ServiceMachine} from '../serve/install-service.ts';
import {installFetchTimer} from './fetch-timer.ts';
import {backupStatus, say} from './on-hosts.ts';

export const noWatchers = bad('configuration', 'this cluster has no watchers, so its VMs keep no backups', {
  remedy: '`pgaf serve --install` takes the scheduled backups to this machine',
});

/** `pgaf backup fetch`: installs the timer. With `due` it does what the timer does, and with `dryRun` it only tries the connections. */
export async function fetchCommand(
  cluster: ClusterConfiguration,
  {due, dryRun}: {due: boolean; dryRun: boolean},
  machine: ServiceMachine,
  io: CommandIo,
): Promise<number> {
  const {name, source} = cluster;
  if (source === undefined) return reportProblem(noWatchers.problem, backupStatus.failed, io);
  const ended =
    due || dryRun
      ? await fetchIfDue(cluster, dryRun, io).catch(error => bad('command-failed', errorText(error)))
      : await installFetchTimer({name, file: source.file}, machine);
  if (!ended.ok) return reportProblem(ended.problem, backupStatus.failed, io);
  io.stdout(`${ended.value.split('\n').map(safeLine).join('\n')}\n`);
  return backupStatus.done;
}

async function fetchIfDue(cluster: ClusterConfiguration, isDryRun: boolean, io: CommandIo): Promise<Outcome<string>> {
  const place = {cluster, folder: folderOf(cluster), now: Date.now};
  if (!isDryRun && !(await isFetchDue(place))) return good('this machine has a fetched backup of the last day');
  return withWatcherHosts(cluster, io.ask, async hostOf => {
    const {backups, silent, hasAnswer} = await backupsOnWatchers(cluster, hostOf, io.signal);
    if (!hasAnswer) return bad('not-connected', silent.join('; '));
    for (const line of silent) say(`warning: ${line}`, io);
    if (isDryRun) return good('the VMs answer');
    return fetchNewest(backups, {
      ...place,
      hostOf,
      isTyped: io.columns !== undefined,
      signal: io.signal,
      say: line => say(line, io),
    });
  });
}
