import type {ClusterConfiguration} from '../../config/configuration.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {failedCheck, type HostCheck} from '../checks/host-check.ts';
import {type DesiredCluster, hostsOf} from '../files/desired-cluster.ts';
import {surveyWatcher, type WatcherSurvey} from './survey-watchers.ts';
import {hashOf, knownHosts, receiverHashes, type WatcherInputs, watcherConfiguration} from './watcher-files.ts';

/**
 * What a bootstrap does about the watchers. `current`: they match the configuration, so only an update renews them. `kept`: this machine lacks a part of
 * what they have, so they stay as they are.
 */
export type WatchersPlan = {surveys: readonly WatcherSurvey[]; checks: readonly HostCheck[]} & (
  | {
      kind: 'start' | 'current';
      settings: string;
      secrets: readonly string[];
      receivers: readonly {hash: string; isTested: boolean}[];
    }
  | {kind: 'remove' | 'none'}
  | {kind: 'kept'; why: string}
);

/** Raise this when `apply` has to renew the watchers of an earlier pgaf. */
const watchersRevision = 2;

/** The parts of a configuration that another file may lack: that of a colleague, or the copy of `pgaf install-on`, which has `notify: []`. */
export function sectionsOf({notify = [], backup}: ClusterConfiguration): readonly string[] {
  const hasReceiver = notify.some(({kind}) => kind !== 'command');
  return [...(hasReceiver ? ['notify'] : []), ...(backup === undefined ? [] : ['backup'])];
}

/** Surveys the watchers, unless the configuration says nothing about them. */
export async function planWatchers(
  configuration: ClusterConfiguration,
  cluster: DesiredCluster,
  supplies: WatcherInputs | undefined,
  hostOf: (name: string) => HostConnection | undefined,
): Promise<WatchersPlan | undefined> {
  if (supplies === undefined) return undefined;
  const hosts = hostsOf(cluster).flatMap(name => configuration.hosts.find(host => host.name === name) ?? []);
  const answers = await Promise.all(hosts.map(host => surveyWatcher(cluster, host, hostOf(host.name))));
  const surveys = answers.flatMap(answer => (answer.ok ? answer.value : []));
  const silent = answers.find(answer => !answer.ok);
  return silent === undefined
    ? watchersPlan(configuration, cluster, supplies.secrets, surveys)
    : {kind: 'kept', why: silent.problem.message, surveys, checks: []};
}

export function watchersPlan(
  configuration: ClusterConfiguration,
  cluster: DesiredCluster,
  secrets: WatcherInputs['secrets'],
  surveys: readonly WatcherSurvey[],
): WatchersPlan {
  const present = surveys.flatMap(({container}) => container ?? []);
  if (configuration.bootstrap.watch !== true) {
    const isLeft = present.length > 0 || surveys.some(({authorizedKey}) => authorizedKey !== undefined);
    return {kind: isLeft ? 'remove' : 'none', surveys, checks: []};
  }
  const lacking = present.flatMap(({sections}) => sections).find(each => !sectionsOf(configuration).includes(each));
  if (lacking !== undefined)
    return {kind: 'kept', why: `they have \`${lacking}\`, and this configuration has none`, surveys, checks: []};
  if (!secrets.ok) {
    const why = secrets.problem.message;
    const fault = `the watchers need the secret of a receiver, and ${why}`;
    const check = failedCheck(cluster.monitor.host, 'watcher-secrets', 'the secrets are known', fault, 'set it here');
    return {kind: 'kept', why, surveys, checks: present.length > 0 ? [] : [check]};
  }
  // The time zone of this machine is left out, so that a journey does not renew the watchers.
  const text = watcherConfiguration(configuration, cluster, surveys, undefined);
  const settings = hashOf(text, knownHosts(cluster, surveys), secrets.value, cluster.image, watchersRevision);
  const isCurrent = ({host, container, authorizedKey}: WatcherSurvey) =>
    authorizedKey === surveys[0]?.authorizedKey &&
    (configuration.hosts.some(({name, watcher}) => name === host && watcher !== undefined)
      ? container?.isRunning === true && container.settings === settings && container.key === hashOf(authorizedKey)
      : container === undefined);
  const checks = surveys
    .filter(({hostKeys}) => hostKeys.length === 0)
    .map(({host}) =>
      failedCheck(
        host,
        'watcher-host-key',
        'the host key is known',
        'the watchers need its host key, and /etc/ssh has no readable ssh_host_*_key.pub',
        'make that file readable, or write `watch: false`',
      ),
    );
  const receivers = receiverHashes(configuration, secrets.value).map(hash => ({
    hash,
    isTested: surveys.some(({tested}) => tested?.includes(hash)),
  }));
  const kind = surveys.every(isCurrent) && receivers.every(({isTested}) => isTested) ? 'current' : 'start';
  return {kind, settings, receivers, secrets: secrets.value, surveys, checks};
}
