import {statesOf} from '../../cluster/replication-state.ts';
import type {MonitorNode, MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import type {ProblemKind} from '../../outcome/outcome.ts';
import {typedWord} from '../../text/quoting.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import {type HostSurvey, problemOn} from '../survey/host/facts.ts';
import {lostNodes, nodeOf} from '../survey/membership.ts';
import {failedCheck, type HostCheck, passedCheck} from './host-check.ts';

/** A node that has lost its data is unregistered only by `pgaf replace-node`. That command refuses a node that still has a container or data. */
export function lostNodeChecks(
  cluster: DesiredCluster,
  surveys: readonly HostSurvey[],
  monitor: MonitorReading | undefined,
  replace: string | undefined,
): readonly HostCheck[] {
  const lost = lostNodes(cluster, surveys, monitor);
  const unasked = lost
    .filter(node => node.container !== replace)
    .map(({host, container}) => {
      const row = nodeOf(monitor, container);
      return failedCheck(
        host,
        `lost-${container}`,
        `the data of ${container} is there`,
        `the data of ${container} is not on ${host}${row === undefined ? '' : `; the monitor has the node as ${stateOf(row)}`}`,
        `\`pgaf replace-node ${typedWord(container)}\` removes its registration and creates it again with a copy of the primary's data`,
      );
    });
  return replace === undefined ? unasked : [...unasked, ...replacementCheck(cluster, surveys, monitor, replace)];
}

/** The problems of an address at which no machine answers. */
export const nobodyThere: readonly ProblemKind[] = ['name-unknown', 'timeout', 'unreachable'];

function replacementCheck(
  cluster: DesiredCluster,
  surveys: readonly HostSurvey[],
  monitor: MonitorReading | undefined,
  replace: string,
): readonly HostCheck[] {
  const node = cluster.nodes.find(each => each.container === replace);
  const title = `${replace} can be replaced`;
  const id = `replace-${replace}`;
  if (node === undefined) {
    const nodes = cluster.nodes.map(each => each.container).join(', ');
    return [
      failedCheck(cluster.monitor.host, id, title, `the configuration has no node ${replace}`, `it has ${nodes}`),
    ];
  }
  if (lostNodes(cluster, surveys, monitor).includes(node))
    return [passedCheck(node.host, id, title, 'it is registered, and its data is gone')];
  if (nodeOf(monitor, replace) === undefined)
    return [passedCheck(node.host, id, title, 'it is no longer registered: it joins')];
  const problem = surveys.flatMap(survey => (survey.host === node.host && problemOn(survey)) || [])[0];
  if (problem !== undefined) {
    const fix = `if the new VM has another address, the console's \`:replace-node\` asks for it. Or write it into \`address\` and \`clusterAddress\` of ${node.host}; \`pgaf config check\` names the file`;
    // A VM that answers at all has its own failed check, which says how to get in.
    return nobodyThere.includes(problem.kind)
      ? [failedCheck(node.host, id, title, `${replace} needs a VM at the address of ${node.host}`, fix)]
      : [];
  }
  return [
    failedCheck(
      node.host,
      id,
      title,
      `${replace} has a container or data on ${node.host}, which a bootstrap does not replace`,
      `to copy its data again: \`pgaf reclone ${typedWord(replace)}\``,
    ),
  ];
}

function stateOf(node: MonitorNode): string {
  return `${statesOf(node)}, silent for ${Math.round(node.reportAgeSeconds)} s`;
}
