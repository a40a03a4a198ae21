import {isNode} from '../../cluster/analysis/match-nodes.ts';
import {bad, type Outcome, type Problem} from '../../cluster/problem.ts';
import type {MonitorNode, MonitorReading, NodeIdentity} from '../../cluster/snapshot.ts';

/** One thing that was tried: on which host, what, and how it went. `skipped`: what it needs had failed already. */
export type Trial = {host: string; what: string} & (
  | {result: 'ok'; remark: string}
  | {result: 'failed'; problem: Problem}
  | {result: 'skipped'; because: string}
);

/** What the container of a configured node says of itself. */
export type FoundIdentity = {host: string; container: string; identity: Outcome<NodeIdentity>};

/**
 * Holds what the configured containers say of themselves against the monitor's nodes: a container that is none of them is a mistake of the
 * configuration, and the nodes that are left over are those that it may have meant.
 */
export function identityTrials(
  found: readonly FoundIdentity[],
  reading: Pick<MonitorReading, 'nodes' | 'formation'>,
): readonly Trial[] {
  const rowOf = ({identity}: FoundIdentity) =>
    identity.ok ? reading.nodes.find(row => isNode(identity.value, row)) : undefined;
  const taken = new Set(found.map(rowOf));
  const left = reading.nodes.filter(row => !taken.has(row));
  return found.map(each => {
    const {host, container, identity} = each;
    const trial = {host, what: `node in ${container}`};
    const row = rowOf(each);
    if (row !== undefined) return {...trial, result: 'ok', remark: registered(row)};
    if (!identity.ok) return {...trial, result: 'failed', problem: identity.problem};
    return {
      ...trial,
      result: 'failed',
      problem: bad(
        'configuration',
        identity.value.nodeId === undefined
          ? `${container} on ${host} is not a node of pg_auto_failover`
          : `${container} on ${host} is node ${identity.value.nodeId}, which the monitor does not have`,
        {
          remedy:
            left.length === 0
              ? `the monitor's nodes in formation ${reading.formation.name} are all configured elsewhere: take it out of the configuration`
              : `the monitor also has ${left.map(registered).join('; ')}: configure the host and container of that node`,
        },
      ).problem,
    };
  });
}

/** `node_1, registered as 10.0.0.11:5432`. */
function registered({name, host, port}: MonitorNode): string {
  return `${name}, registered as ${host.includes(':') ? `[${host}]` : host}:${port}`;
}
