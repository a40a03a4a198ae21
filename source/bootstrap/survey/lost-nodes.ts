import type {MonitorReading} from '../../cluster/snapshot.ts';
import type {DesiredCluster, DesiredNode} from '../files/desired-cluster.ts';
import type {HostSurvey} from './host/facts.ts';
import {nodeOf} from './membership.ts';

/** Nodes that the monitor knows, and of which their hosts have nothing: a disk was wiped, or another machine took the place of one. */
export function lostNodes(
  cluster: DesiredCluster,
  surveys: readonly HostSurvey[],
  monitor: MonitorReading | undefined,
): readonly DesiredNode[] {
  return cluster.nodes.filter(node => nodeOf(monitor, node.container) !== undefined && isGone(surveys, node));
}

/** Docker answers there, and has neither a container nor data of it. What cannot be looked into is not taken for empty. */
function isGone(surveys: readonly HostSurvey[], {host, container}: DesiredNode): boolean {
  const survey = surveys.find(each => each.host === host);
  const docker = survey?.docker;
  if (survey === undefined || docker === undefined || 'problem' in docker) return false;
  return !survey.containers.has(container) && survey.volumes.get(container)?.hasData === false;
}
