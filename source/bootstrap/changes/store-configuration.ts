import type {Action, Step} from '../../actions/action.ts';
import {isNotReadOnly} from '../../actions/checks/availability.ts';
import {watcherName} from '../../cluster/readings/containers/watcher-reading.ts';
import {dockerByHost} from '../../config/configuration.ts';
import {editConfiguration} from '../../config/edit-configuration.ts';
import {withMonitorMoved} from '../../config/moved-monitor.ts';
import {entryIn, withSerial} from '../../config/shared/local-file.ts';
import type {SharedConfiguration} from '../../config/shared/shared-configuration.ts';
import {type ReadableConfiguration, storedText} from '../../config/shared/stored-configuration.ts';
import {dockerOn} from '../../docker/container-command.ts';
import {storedConfigurationFile, withWatcherVolume} from '../../docker/watcher/watcher-volume.ts';
import {good} from '../../outcome/outcome.ts';
import type {BootstrapContext, HostInspection} from '../apply/inspect-hosts.ts';
import {isSameImage} from '../watchers/plan-stored-configuration.ts';
import {consoleConfigurationStep} from '../watchers/vm-console.ts';
import {writeScript} from '../watchers/watcher-files.ts';
import {bootstrapAction} from './bootstrap-action.ts';
import {stepwisePlan} from './plan-action.ts';

/** Stores the configuration on every VM, and its serial in the user's file; undefined if all VMs have it. */
export function storeConfigurationAction(
  {configuration}: BootstrapContext,
  {cluster, storing, watchers}: HostInspection,
): Action | undefined {
  if (storing?.kind !== 'store' || watchers === undefined) return undefined;
  const {stored} = storing;
  const file = configuration.source?.file ?? '';
  const volume = {volume: watcherName(cluster), image: cluster.image};
  let message = `Every VM has the configuration, with the serial ${stored.serial}.`;
  const noteSerial: Step = {
    kind: 'function',
    host: cluster.monitor.host,
    title: `write the serial into ${file}`,
    async work() {
      if (!editConfiguration(file, text => withRevision(text, stored)))
        message += `\nStill to do: pgaf could not update ${file}. \`pgaf config init\` fetches the serial ${stored.serial}.`;
      return good(undefined);
    },
  };
  // A VM counts as current by its volume, so that comes after the file of its console.
  const steps = watchers.surveys.flatMap(({host}, index): readonly Step[] => [
    consoleConfigurationStep(host, stored, configuration, watchers.surveys),
    {
      kind: 'command',
      host,
      title: `${host}: store the configuration`,
      argv: [...withWatcherVolume(dockerOn(dockerByHost(configuration), host), volume), 'sh', '-s'],
      input: writeScript([[storedConfigurationFile, storedText(stored)]]),
      isRepeatable: true,
      deadlineSeconds: 120,
    },
    ...(index === 0 ? [noteSerial] : []),
  ]);
  const meaning = [`Store the configuration on every VM, with the serial ${stored.serial}.`];
  return bootstrapAction(
    {
      id: 'bootstrap-configuration',
      usage: 'apply',
      title: 'Configuration',
      help: 'its copy on the VMs',
      tier: 'reversible',
    },
    {
      available: isNotReadOnly,
      plan: situation => ({...stepwisePlan(situation, cluster.name, steps), meaning}),
      done: () => message,
    },
  );
}

/**
 * A user's file with the serial of a revision, and with its content. pgaf follows a recovery and an upgrade without the file, so that may have an
 * older monitor or image. Undefined if it cannot get them: with the serial alone, it would pass for the newest file.
 */
export function withRevision(text: string, {serial, shared}: ReadableConfiguration): string | undefined {
  const entry = entryIn(text.replace(/^\ufeff/, ''), shared.name);
  if (entry === undefined || !isSameImage(entry.image ?? shared.image, shared.image)) return undefined;
  const [from = '', to = ''] = [entry, shared].map(monitorHostOf);
  const moved = from === to ? text : withMonitorMoved(text, shared.name, from, to);
  return moved && withSerial(moved, shared.name, serial);
}

function monitorHostOf({hosts}: Pick<SharedConfiguration, 'hosts'>): string | undefined {
  return hosts.find(({monitor}) => monitor !== undefined)?.name;
}
