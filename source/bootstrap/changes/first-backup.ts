import type {Action, Situation, StepTools} from '../../actions/action.ts';
import {mayChange} from '../../actions/checks/availability.ts';
import {backUpToArchive} from '../../backup/archive/node-archive.ts';
import {dockerOn} from '../../docker/container-command.ts';
import {nodePlaceOf} from '../../exec/node-session.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import type {TaskAdapters} from '../apply/inspect-hosts.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import {primaryIn} from './application-password.ts';
import {bootstrapAction} from './bootstrap-action.ts';
import {stepwisePlan} from './plan-action.ts';

/** Takes the backup without which the WAL in an archive restores nothing. */
export function firstBackup(cluster: DesiredCluster, {host}: TaskAdapters): Action {
  async function take(situation: Situation, tools: StepTools): Promise<Outcome<undefined>> {
    const primary = primaryIn(situation, cluster);
    if (primary === undefined) return bad('postgres-down', 'the cluster has no primary');
    const node = {...primary, node: primary.container, role: 'primary'} as const;
    const place = await nodePlaceOf(node, {host, docker: name => dockerOn(situation.docker, name)});
    const taken = place.ok ? await backUpToArchive(place.value, tools) : place;
    return taken.ok ? good(undefined) : taken;
  }
  const title = 'take the first backup into the archive';
  return bootstrapAction(
    {id: 'bootstrap-archive', usage: 'apply', title: 'First backup', help: title, tier: 'reversible'},
    {
      available: mayChange,
      plan: situation => ({
        ...stepwisePlan(situation, cluster.name, [
          {
            kind: 'function',
            host: (primaryIn(situation, cluster) ?? cluster.nodes[0])?.host ?? '',
            title,
            work: tools => take(situation, tools),
          },
        ]),
        meaning: ['Take the first backup into the archive with pgBackRest. Writes continue.'],
      }),
      done: () => 'the archive has its first backup; `pgaf serve` takes the next ones',
    },
  );
}
