import type {MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import type {HostSnapshot} from '../../cluster/snapshot.ts';
import type {Problem} from '../../outcome/outcome.ts';
import {accessChecks} from '../checks/access-checks.ts';
import {extensionChecks} from '../checks/extension-checks.ts';
import {folderCheck} from '../checks/folder-check.ts';
import type {HostCheck} from '../checks/host-check.ts';
import {lostNodeChecks} from '../checks/lost-node-checks.ts';
import {memberChecks} from '../checks/member-checks.ts';
import {parameterChecks} from '../checks/parameter-checks.ts';
import {ownAddressChecks} from '../checks/peers-check.ts';
import {ufwChecks} from '../checks/port-checks.ts';
import {hostChecks} from '../checks/preflight.ts';
import {rotationChecks} from '../checks/rotation-checks.ts';
import {upgradeChecks} from '../checks/upgrade-checks.ts';
import {changesAddresses, isRolling} from '../files/change-request.ts';
import {type BootstrapChoices, rebuildsMonitor, replacedNode} from '../files/choices.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import type {FreshSecrets} from '../files/secrets.ts';
import type {HostSurvey} from '../survey/host/facts.ts';
import {withMonitorNumber} from '../survey/monitor-number.ts';
import {neverStarted} from '../survey/never-started.ts';
import {asRegistered, type OtherAddress, otherAddressLine} from '../survey/registered-addresses.ts';
import {withRequiredHbaEntries} from '../survey/required-hba-entries.ts';
import {foreignCheck, foreignContainers, foreignPlan} from './foreign-cluster.ts';
import {nodesWithoutMonitor} from './monitor-rebuild.ts';
import {type BootstrapPlan, planBootstrap} from './plan.ts';
import {downNodeChecks, rebuildChecks} from './rebuild-checks.ts';
import type {BootstrapStep} from './step.ts';
import {serverParts} from './step-text.ts';
import {archiveChecks} from './steps/archive-steps.ts';
import {withPreloads} from './steps/extension-steps.ts';

/** The facts about an existing cluster from which a bootstrap is checked and planned. */
type Facts = {
  surveys: readonly HostSurvey[];
  monitor: MonitorReading | undefined;
  /** The snapshot of each host, with the state that its PostgreSQL reports. */
  hosts: readonly HostSnapshot[];
};

export type CheckedPlan = {
  /** The desired cluster, with the addresses that it is registered with. */
  cluster: DesiredCluster;
  /** The containers whose configured address differs from their registered address. */
  others: readonly OtherAddress[];
  checks: readonly HostCheck[];
  plan: BootstrapPlan;
  /** The reason why pgaf would not create this cluster. Absent if somebody else has created the cluster and it already runs. */
  misfit?: Problem | undefined;
};

const writesFile: readonly string[] = ['file', 'secrets', 'pgpass', 'application'];

const admitsClients = (step: BootstrapStep) => step.kind === 'server' && step.what.startsWith(serverParts.access);

/** Runs all checks, and builds the plan that applies if they pass. */
export function checksAndPlan(
  configured: DesiredCluster,
  {surveys, monitor, hosts}: Facts,
  choices: BootstrapChoices,
  docker: ReadonlyMap<string, readonly string[]>,
  fresh: FreshSecrets,
): CheckedPlan {
  const rebuildMonitor = rebuildsMonitor(choices);
  const {cluster: registered, others} = asRegistered(withPreloads(configured, surveys), {surveys, monitor}, choices);
  const cluster = withRequiredHbaEntries(withMonitorNumber(registered, surveys, monitor), surveys, monitor, choices);
  const foreign = foreignContainers(cluster, surveys, monitor);
  if (monitor !== undefined && foreign.length > 0)
    return {
      cluster,
      others: [],
      checks: foreignCheck(foreign),
      plan: foreignPlan(cluster, foreign, {monitor, hosts}, docker),
    };
  const withoutMonitor = nodesWithoutMonitor(cluster, surveys, monitor, hosts);
  const down = downNodeChecks(cluster, surveys, monitor);
  const lowersFirst = isRolling(choices) && choices.hasBegun !== true;
  const plan = planBootstrap(
    cluster,
    surveys,
    monitor,
    docker,
    fresh,
    rebuildMonitor ? withoutMonitor : [],
    lowersFirst,
  );
  const stuck = neverStarted(cluster, surveys, monitor);
  /** The address of a host where a server will be created, or may move. Behind a bridge, no container has this address on an interface. */
  const newAddresses = ({host, containers}: HostSurvey) =>
    [cluster.monitor, ...cluster.nodes]
      .filter(each => each.host === host && cluster.settings.network === 'host')
      .filter(({container}) => changesAddresses(choices) || !containers.has(container) || stuck.includes(container))
      .slice(0, 1)
      .map(({address}) => address);
  return {
    cluster,
    others,
    misfit: cluster.misfit,
    checks: [
      ...upgradeChecks(cluster, surveys, choices),
      ...extensionChecks(cluster, surveys),
      ...parameterChecks(cluster, surveys, choices),
      ...hostChecks(cluster, surveys, monitor, choices),
      ...surveys
        .filter(({docker}) => docker !== undefined && 'version' in docker)
        .flatMap(survey => [
          folderCheck(
            survey,
            plan.steps.some(step => step.host === survey.host && writesFile.includes(step.kind)),
          ),
          ...(plan.steps.some(step => step.host === survey.host && admitsClients(step))
            ? ufwChecks(cluster, survey, surveys)
            : []),
          ...newAddresses(survey).flatMap(address => ownAddressChecks(address, survey, surveys)),
        ]),
      ...accessChecks(cluster),
      ...archiveChecks(cluster, surveys),
      ...memberChecks(cluster, {hosts, surveys, monitor}),
      ...rotationChecks(cluster, surveys, choices, withoutMonitor.length + down.length > 0),
      ...lostNodeChecks(cluster, surveys, monitor, replacedNode(choices)),
      ...down,
      ...rebuildChecks(cluster, surveys, withoutMonitor, rebuildMonitor, choices.isRecovering),
    ],
    plan: {...plan, drift: [...others.map(otherAddressLine), ...plan.drift]},
  };
}
