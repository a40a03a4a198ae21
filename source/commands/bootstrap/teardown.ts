import type {Action} from '../../actions/action.ts';
import {newestAnywhere} from '../../backup/tasks/every-backup.ts';
import type {BootstrapContext} from '../../bootstrap/apply/inspect-hosts.ts';
import {type SurvivingCopies, teardown} from '../../bootstrap/changes/teardown.ts';
import {remainsOn} from '../../bootstrap/survey/host/remains.ts';
import {archivingPrimary} from '../../cluster/readings/backups/archiving-primary.ts';
import type {PreparationContext} from '../../console/actions/prepared-command.ts';
import {bad} from '../../outcome/outcome.ts';
import {readArchiveBackups} from '../../postgres/archive-backups.ts';
import {fetchTimerRemoval} from '../backup/fetch-timer.ts';
import {thisMachine} from '../serve/install-service.ts';

/** Looks at what the hosts have of a cluster, and returns the action that deletes it. */
export async function proposeTeardown(work: BootstrapContext, preparing: PreparationContext): Promise<Action> {
  const {cluster, configuration, adapters} = work;
  const {name, source, hosts} = configuration;
  const remains = await Promise.all(hosts.map(host => remainsOn(cluster, host, adapters.host(host.name))));
  const removeTimer =
    source && fetchTimerRemoval({name, file: source.file}, thisMachine(new URL('cli.js', import.meta.url)));
  return teardown(cluster, remains, await readCopies(work, preparing), removeTimer);
}

async function readCopies(
  {cluster: {settings}, configuration}: BootstrapContext,
  {collector, signal}: PreparationContext,
): Promise<SurvivingCopies> {
  const backup = await newestAnywhere(configuration, collector.host);
  const primary = configuration.hosts.find(({name}) => name === archivingPrimary(collector.snapshot())?.name);
  const connection = primary && collector.host(primary.name);
  if (primary?.node !== undefined && connection !== undefined)
    return {backup, archive: await readArchiveBackups(connection, primary.docker, primary.node, signal)};
  const isConfigured =
    settings.hasArchive === true ||
    ('archive_mode' in settings.parameters && settings.parameters.archive_mode !== 'off');
  return {backup, archive: isConfigured ? bad('not-connected', 'no primary that archives answers') : undefined};
}
