import type {DesiredCluster, DesiredContainer} from '../../files/desired-cluster.ts';
import type {HostSurvey} from './facts.ts';
import {surveyPeers} from './peers.ts';
import type {Run} from './run-on-host.ts';

/**
 * Surveys how a host resolves and reaches the other hosts. Connections are tried to the addresses in `registered`, which the cluster really uses. The
 * addresses in `configured` are only resolved, for comparison.
 */
export async function surveyNeighbours(
  configured: DesiredCluster,
  registered: DesiredCluster,
  host: string,
  run: Run,
): Promise<Pick<HostSurvey, 'cutOff' | 'peers'>> {
  const addresses = [registered, configured]
    .flatMap(({monitor, nodes}) => [monitor, ...nodes])
    .map(each => each.address);
  const [cutOff, peers] = await Promise.all([cutOffFrom(registered, host, run), surveyPeers(addresses, run)]);
  return {cutOff, peers};
}

/** The ports on other hosts that do not answer, because the network drops the packets. A refused connection counts as an answer. */
async function cutOffFrom(cluster: DesiredCluster, from: string, run: Run): Promise<readonly string[]> {
  const others = [cluster.monitor, ...cluster.nodes].filter(each => each.host !== from);
  const found = await Promise.all(others.map(other => answers(other, run)));
  return others.filter((_, index) => found[index] === false).map(({address, port}) => `${address}:${port}`);
}

async function answers(other: DesiredContainer, run: Run): Promise<boolean> {
  const argv = ['timeout', '3', 'bash', '-c', 'exec 3<>"/dev/tcp/$0/$1"', other.address, String(other.port)];
  const answer = await run(argv);
  return !answer.ok || answer.value.exitCode !== 124;
}
