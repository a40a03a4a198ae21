import type {Action, Step} from '../../actions/action.ts';
import {isNotReadOnly} from '../../actions/checks/availability.ts';
import {type ClusterConfiguration, dockerByHost} from '../../config/configuration.ts';
import {dockerOn} from '../../docker/container-command.ts';
import {fewNames} from '../../text/words.ts';
import type {BootstrapContext, HostInspection} from '../apply/inspect-hosts.ts';
import {formatKeptBackups, removalSteps} from '../watchers/remove-watchers.ts';
import {startSteps} from '../watchers/start-watchers.ts';
import {bootstrapAction} from './bootstrap-action.ts';
import {stepwisePlan} from './plan-action.ts';

/** Starts, renews or removes the watchers on the VMs; undefined if they stay as they are. No node is touched. */
export function watchersChange(work: BootstrapContext, found: HostInspection, isUpdate: boolean): Action | undefined {
  const {configuration, supplies} = work;
  const {cluster, watchers} = found;
  if (watchers === undefined || supplies === undefined || found.storing?.kind === 'stale') return undefined;
  const action = (steps: readonly Step[], meaning: readonly string[], message: () => string) =>
    bootstrapAction(
      {id: 'bootstrap-watchers', usage: 'apply', title: 'Watchers', help: 'monitoring on the VMs', tier: 'reversible'},
      {
        available: isNotReadOnly,
        plan: situation => ({...stepwisePlan(situation, cluster.name, steps), meaning}),
        done: message,
      },
    );
  if (watchers.kind === 'remove')
    return action(
      watchers.surveys.flatMap(each => removalSteps(cluster, each, dockerOn(dockerByHost(configuration), each.host))),
      [
        'Remove the watchers and their SSH key. Their alerts and backups stop.',
        'Remove pgaf, the configuration and the audit log from the VMs.',
      ],
      () => `The watchers are removed. Each VM keeps ${formatKeptBackups(cluster)}`,
    );
  if (watchers.kind !== 'start' && !(watchers.kind === 'current' && isUpdate)) return undefined;
  const hosts = fewNames(configuration.hosts.flatMap(({name, watcher}) => (watcher === undefined ? [] : name)));
  const isNew = watchers.surveys.every(({container}) => container === undefined);
  const obstacles: string[] = [];
  return action(
    startSteps(work, found, supplies, {...watchers, key: supplies.newKey()}, why => obstacles.push(why)),
    [
      `${isNew ? 'Start a watcher' : 'Renew the watcher'} on ${hosts}: ${dutiesOf(configuration)}.`,
      'Install the command pgaf on every VM.',
      ...(isNew ? ['Their SSH key lets each VM control the others. `watch: false` declines it.'] : []),
    ],
    () =>
      [
        `The watchers run: ${dutiesOf(configuration)}.`,
        ...(obstacles.length > 0 ? obstacles : ['On any VM, `pgaf` opens the console.']),
      ].join('\n'),
  );
}

function dutiesOf({notify = [], backup}: ClusterConfiguration): string {
  const receivers = [...new Set(notify.flatMap(({kind}) => (kind === 'command' ? [] : kind)))];
  const backups = (backup?.schedule ?? backup?.archive) === undefined ? 'no backups' : 'scheduled backups';
  return `${receivers.length === 0 ? 'no alerts' : `alerts to ${receivers.join(', ')}`}, ${backups}`;
}
