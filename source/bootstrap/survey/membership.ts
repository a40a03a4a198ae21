import type {MonitorNode, MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import type {DesiredCluster, DesiredContainer, DesiredNode} from '../files/desired-cluster.ts';
import type {HostSurvey} from './host/facts.ts';

/** Finds a node in the monitor's reading by its name. */
export function nodeOf(monitor: MonitorReading | undefined, container: string): MonitorNode | undefined {
  return monitor?.nodes.find(node => node.name === container);
}

/** Whether a node is registered with the monitor, in any state. */
export function isMember(monitor: MonitorReading | undefined, {container}: DesiredContainer): boolean {
  return nodeOf(monitor, container) !== undefined;
}

const longestSilenceSeconds = 10;

/** Whether a node is healthy, has reported recently, and is settled as a primary of any kind or as a secondary. */
export function serves(node: MonitorNode | undefined): boolean {
  if (node === undefined || node.health !== 'good' || node.reportedState !== node.assignedState) return false;
  if (node.reportAgeSeconds > longestSilenceSeconds) return false;
  return ['single', 'wait_primary', 'primary', 'secondary'].includes(node.reportedState);
}

/** The nodes that are not up, except those that are in maintenance. */
export function notServing({nodes}: DesiredCluster, monitor: MonitorReading | undefined): readonly DesiredNode[] {
  return nodes.filter(({container}) => {
    const node = nodeOf(monitor, container);
    return !serves(node) && node?.assignedState !== 'maintenance';
  });
}

/** The registered nodes whose host has neither their container nor their data, as after a disk was wiped or a machine was replaced. */
export function lostNodes(
  cluster: DesiredCluster,
  surveys: readonly HostSurvey[],
  monitor: MonitorReading | undefined,
): readonly DesiredNode[] {
  return cluster.nodes.filter(node => nodeOf(monitor, node.container) !== undefined && isGone(surveys, node));
}

/** Whether Docker has confirmed that a node has neither a container nor data. A volume that cannot be inspected is assumed to have data. */
export function isGone(surveys: readonly HostSurvey[], {host, container}: DesiredNode): boolean {
  const survey = surveys.find(each => each.host === host);
  const docker = survey?.docker;
  if (survey === undefined || docker === undefined || 'problem' in docker) return false;
  return !survey.containers.has(container) && survey.volumes.get(container)?.hasData === false;
}
