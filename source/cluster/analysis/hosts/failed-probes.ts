import {memoize} from '../../../scheduling/memoize.ts';
import type {NodeProbes, PeerFailure} from '../../readings/machine/node-probes.ts';
import {latest} from '../../sample.ts';
import type {Evidence, NodeEvidence} from '../evidence.ts';

const currentMs = 30_000;
/** A probe fails only if it fails twice, and the first attempt began more than this long before its end. */
const retryMs = 2500;
/** The longest that a probe takes, and the time since its plan. */
const probingMs = 12_000;

/** A probe from one node to another that has failed. */
export type NetworkFault = {from: NodeEvidence; to: NodeEvidence; peer: PeerFailure};

/** The last probes in the container of a node, while they are recent and that container runs. */
export function probesOf({now}: Evidence, node: NodeEvidence): {value: NodeProbes; at: number} | undefined {
  const probes = node.configured && node.gone === null ? latest(node.host?.probes) : undefined;
  return probes !== undefined && now - probes.at <= currentMs && node.container?.state === 'running'
    ? probes
    : undefined;
}

/** The failed probes for which the network is to blame: the server that did not answer them ran before, and has answered pgaf since. */
export const networkFaults = memoize((evidence: Evidence): readonly NetworkFault[] =>
  evidence.nodes.flatMap(from => {
    const probes = probesOf(evidence, from);
    return (probes?.value.peers ?? []).flatMap(peer => {
      const to = evidence.nodes.find(({configured, host}) => configured && host?.name === peer.host);
      const answer = latest(to?.host?.postgres);
      if (probes === undefined || to === undefined || answer === undefined || answer.at < probes.at - retryMs)
        return [];
      const startedAt = answer.at - (answer.value.serverTime - answer.value.startedAt);
      return startedAt < probes.at - probingMs ? [{from, to, peer}] : [];
    });
  }),
);

/** Whether a fault lies on the way of the WAL or of the reports. One between two standbys explains nothing until the next failover. */
export function isOnUsedPath({from, to}: NetworkFault): boolean {
  return [from, to].some(({postgres, host}) => postgres?.inRecovery !== true || host?.monitor !== undefined);
}

/** The network fault that keeps a node from working, if a probe has found one. */
export function networkFaultOf(evidence: Evidence, {name}: NodeEvidence): NetworkFault | undefined {
  return networkFaults(evidence).find(
    fault => isOnUsedPath(fault) && (fault.from.name === name || fault.to.name === name),
  );
}

export function formatProbe({from, peer}: NetworkFault): string {
  const result =
    peer.fault === 'large-packets' ? '8 bytes get an answer, 10 kB do not' : `a new connection fails: ${peer.error}`;
  return `probe from ${from.name} to ${peer.address}:${peer.port}: ${result}`;
}

export function networkFix({from, peer}: NetworkFault): string {
  const between = `between ${from.host?.name} and ${peer.host}`;
  return peer.fault === 'large-packets' ? `correct the MTU ${between}` : `repair the network ${between}`;
}
