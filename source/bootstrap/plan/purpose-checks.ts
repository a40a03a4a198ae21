import {sameNodeName} from '../../cluster/analysis/nodes/match-nodes.ts';
import {fewNames} from '../../text/words.ts';
import {failedCheck, type HostCheck} from '../checks/host-check.ts';
import {rotationIsUnfinished} from '../checks/rotation-checks.ts';
import type {ChangeRequest} from '../files/change-request.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import type {HostSurvey} from '../survey/host/facts.ts';
import {isGone} from '../survey/membership.ts';
import type {StoringPlan} from '../watchers/plan-stored-configuration.ts';
import type {BootstrapStep} from './step.ts';

type PurposeInput = {
  cluster: DesiredCluster;
  surveys: readonly HostSurvey[];
  plan: {steps: readonly BootstrapStep[]};
  checks: readonly HostCheck[];
  storing?: Pick<StoringPlan, 'edited'> | undefined;
};

export const purposeCheckId = 'purpose';

/** The steps that change a running server. */
const serverChanges: readonly BootstrapStep['kind'][] = ['server', 'database', 'setting', 'archive'];

/**
 * The keys of the configuration whose edits belong to a verb. The other verbs take the whole file: `apply` and `restore` are meant to, and `recover` is
 * too urgent to stop for an edit.
 */
const ownKeys: Readonly<Partial<Record<ChangeRequest['verb'], readonly string[]>>> = {
  update: ['image'],
  'change-passwords': [],
  'change-application-password': [],
  'enable-tls': ['bootstrap.ssl', 'bootstrap.certificates', 'hosts'],
  'add-node': ['hosts'],
  'replace-node': ['hosts'],
  'move-monitor': ['hosts'],
  'rebuild-monitor': ['hosts'],
};

/** `pgaf apply` is refused until these have run. */
const beforeApply: readonly ChangeRequest['verb'][] = ['enable-tls', 'replace-node', 'move-monitor', 'rebuild-monitor'];

/** Every verb runs the plan of the whole configuration. This stops one whose plan is not what its name says, and names the command that fits. */
export function purposeChecks(
  request: ChangeRequest,
  {cluster, surveys, plan, checks, storing}: PurposeInput,
): readonly HostCheck[] {
  const {verb} = request;
  const own = ownKeys[verb];
  if (own === undefined) return [];
  const refuse = (fault: string, fix: string) => [
    failedCheck(cluster.monitor.host, purposeCheckId, `this is work for ${verb}`, fault, fix),
  ];
  const empty = cluster.nodes.filter(node => isGone(surveys, node));
  if (empty.length === cluster.nodes.length)
    return refuse(
      `no VM has a node of ${cluster.name}, or its data`,
      '`pgaf restore latest` restores a backup. `pgaf bootstrap` creates it empty',
    );
  // Another refusal, such as that of a lost node, names the command that has to come first.
  if (checks.some(({result}) => result === 'fail')) return [];
  const edited = storing?.edited;
  if (verb === 'enable-tls' && cluster.settings.ssl === 'none')
    return refuse('the configuration says ssl: none', 'first write `ssl: self-signed`, or a stricter value');
  const keys = edited?.filter(key => !own.some(each => `${key}.`.startsWith(`${each}.`))) ?? [];
  const isFirst = beforeApply.includes(verb);
  if (keys.length > 0)
    return refuse(
      `${verb} would also apply the edit of ${fewNames(keys)}`,
      isFirst ? 'undo the edit for now, and `pgaf apply` it afterwards' : 'first type `pgaf apply`, or undo the edit',
    );
  const created = empty.filter(node => !mayCreate(request, node));
  if (created.length > 0)
    return refuse(
      `${verb} would also create ${fewNames(created.map(({container}) => container))}`,
      isFirst
        ? 'leave that out of the configuration for now, and `pgaf apply` it afterwards'
        : 'first type `pgaf apply`',
    );
  // Without a stored configuration, only the plan shows an edit. It is clear if the verb has no steps of its own.
  const hasNoSteps = edited === undefined && own.length === 0 && !rotationIsUnfinished(surveys);
  return hasNoSteps && plan.steps.some(({kind}) => serverChanges.includes(kind))
    ? refuse(`${verb} would also change settings of the cluster`, 'first type `pgaf apply`')
    : [];
}

function mayCreate(request: ChangeRequest, {host, container}: DesiredCluster['nodes'][number]): boolean {
  // A new monitor may be on an empty VM, whose node cannot join before it.
  if (request.verb === 'move-monitor' || request.verb === 'rebuild-monitor') return true;
  return 'node' in request && [container, host].some(name => sameNodeName(name, request.node));
}
