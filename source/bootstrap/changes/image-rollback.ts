import type {Action, CommandStep, Situation} from '../../actions/action.ts';
import {mayChange} from '../../actions/checks/availability.ts';
import {isSecondary, nodeNamed} from '../../actions/checks/cluster-facts.ts';
import {repeatedRestartSteps} from '../../actions/procedures/rolling.ts';
import {current} from '../../cluster/sample.ts';
import {dockerOn} from '../../docker/container-command.ts';
import type {BootstrapContext, HostInspection} from '../apply/inspect-hosts.ts';
import {bootstrapAction} from './bootstrap-action.ts';
import {stepwisePlan} from './plan-action.ts';
import {restartOf} from './rolling-change.ts';

/**
 * Gives a standby its old image back after it has not come up with a new one. Every host gets the old image under the cluster's name, so that no later
 * change takes the new one. `before` is from before the update. Undefined if no standby is in that state.
 */
export function imageRollback(
  {adapters}: BootstrapContext,
  before: HostInspection,
  {cluster, surveys}: HostInspection,
): Action | undefined {
  const containerIn = (all: HostInspection['surveys'], {host, container}: {host: string; container: string}) =>
    all.find(each => each.host === host)?.containers.get(container);
  const rows = current(adapters.snapshot().monitor)?.nodes;
  const failed = cluster.nodes.find(node => {
    const row = rows?.find(({name}) => name === node.container);
    const isUp = row === undefined || (isSecondary(row) && row.postgresRunning);
    return !isUp && containerIn(surveys, node)?.imageId !== containerIn(before.surveys, node)?.imageId;
  });
  const id = failed && containerIn(surveys, failed)?.id;
  if (failed === undefined || id === undefined) return undefined;
  const {host, container} = failed;
  const oldImages = new Map(
    [cluster.monitor, ...cluster.nodes].flatMap(each => {
      const old = containerIn(before.surveys, each)?.imageId;
      return old === undefined ? [] : [[each.host, old] as const];
    }),
  );
  const stepsIn = (situation: Situation) => [
    ...[...oldImages].map(
      ([host, old]): CommandStep => ({
        kind: 'command',
        host,
        title: `${host}: give the old image the name ${cluster.image}`,
        argv: [...dockerOn(situation.docker, host), 'tag', old, cluster.image],
      }),
    ),
    ...restartOf(situation, cluster, surveys, {host, container, id, reason: 'it gets its old image back'}).flatMap(
      restart => repeatedRestartSteps(situation, restart),
    ),
  ];
  return bootstrapAction(
    {
      id: 'bootstrap-image-return',
      usage: 'update',
      title: 'Old image',
      help: 'give a standby its old image back',
      tier: 'service',
    },
    {
      available: mayChange,
      plan: situation => ({...stepwisePlan(situation, cluster.name, stepsIn(situation)), budgetSeconds: 900}),
      done: now =>
        `${container} did not start with the new image. It has its old one back, and is ${nodeNamed(now, container)?.reportedState}`,
    },
  );
}
