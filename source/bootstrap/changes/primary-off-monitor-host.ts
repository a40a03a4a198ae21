import type {Action} from '../../actions/action.ts';
import {primaryOf} from '../../actions/checks/cluster-facts.ts';
import {promotion} from '../../actions/primary/promotion.ts';
import {current} from '../../cluster/sample.ts';
import type {BootstrapContext, HostInspection} from '../apply/inspect-hosts.ts';
import type {DesiredCluster, DesiredNode} from '../files/desired-cluster.ts';

/** The node that should take over because a bootstrap creates the monitor on the primary's VM. Undefined if there is no better place. */
export function successorAwayFromMonitor(
  {adapters}: BootstrapContext,
  {cluster, surveys}: HostInspection,
): DesiredNode | undefined {
  const {monitor, nodes} = cluster;
  if (surveys.some(({host, containers}) => host === monitor.host && containers.has(monitor.container)))
    return undefined;
  const {hosts, monitor: sample} = adapters.snapshot();
  const reading = current(sample);
  const writing = hosts.find(({postgres}) => current(postgres)?.inRecovery === false)?.node?.container;
  const primary =
    nodes.find(({container}) => container === (writing ?? (reading && primaryOf(reading)?.name))) ?? nodes[0];
  return betterPrimary(cluster, primary);
}

/** The node that should take over from a primary on the monitor's VM. Undefined for any other primary, and if there is no better place. */
export function betterPrimary(
  {monitor, nodes, settings}: DesiredCluster,
  primary: DesiredNode | undefined,
): DesiredNode | undefined {
  const others = nodes.filter(node => node !== primary && node.replicationQuorum);
  if (primary?.host !== monitor.host || others.length <= Math.max(1, settings.numberSyncStandbys)) return undefined;
  const [best] = others.toSorted((a, b) => b.candidatePriority - a.candidatePriority);
  return best !== undefined && best.candidatePriority >= Math.max(1, primary.candidatePriority) ? best : undefined;
}

export function switchoverTo({container}: DesiredNode): Action {
  return promotion.of({node: container});
}

export function switchoverSentence({container}: DesiredNode): string {
  return `Switch over to ${container}, so that the primary is not on the monitor's VM. Writes stop for some seconds.`;
}
