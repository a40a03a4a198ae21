import {primaryOf} from '../../actions/checks/cluster-facts.ts';
import type {MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import {requiredParameters} from '../../cluster/setup/compared-parameters.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import type {HostSurvey} from './host/facts.ts';

/** The parameters that the configuration sets lower than the primary runs with, while standbys follow it. If the primary is unknown, every node counts. */
export function loweredParameters(
  {nodes, settings}: DesiredCluster,
  surveys: readonly HostSurvey[],
  monitor: MonitorReading | undefined,
): readonly {name: string; from: number; to: string}[] {
  if (monitor !== undefined && monitor.nodes.length < 2) return [];
  const primary = monitor && primaryOf(monitor)?.name;
  const servers = nodes
    .filter(({container}) => primary === undefined || container === primary)
    .flatMap(({host, container}) => surveys.find(survey => survey.host === host)?.servers.get(container) ?? []);
  return requiredParameters.flatMap(name => {
    const to = settings.parameters[name];
    const from = Math.max(...servers.map(({required}) => required.get(name) ?? 0));
    return to !== undefined && Number(to) < from ? [{name, from, to}] : [];
  });
}
