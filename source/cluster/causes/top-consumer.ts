import {duration} from '../../text/duration.ts';
import {size} from '../../text/size.ts';
import {quotedName} from '../../text/words.ts';
import type {Evidence} from '../analysis/evidence.ts';
import {nodeClientsOf} from '../application/node-clients.ts';
import type {RuleFinding} from '../assessment.ts';
import {loadOf} from '../load/node-load.ts';
import type {MachineResource, ResourceConsumer, ScarceResource} from '../readings/machine/resource-consumers.ts';
import {current, latest} from '../sample.ts';
import {formatClient} from '../sessions/session.ts';
import type {HostSnapshot} from '../snapshot.ts';

/** pgaf asks again every 15 s while a resource is scarce. */
const currentMs = 60_000;

/** Who takes a resource of a machine, and how much. `isNode`: it is the PostgreSQL of the host's node. */
export type NamedConsumer = {who: string; amount: string; isNode: boolean; value: number};

const amounts: Readonly<Record<MachineResource, (amount: number) => string>> = {
  processor: cores => `${cores.toFixed(1)} cores`,
  disk: bytes => `${size(bytes)} a second of the disk`,
  space: bytes => `${size(bytes)} in files that were just written`,
  memory: bytes => `${size(bytes)} of memory`,
  processes: count => `${count} processes and threads`,
  ports: count => `${count} connections`,
};

/** The consumers of a resource, the largest first. Empty while pgaf has not asked. */
export function consumersOnHost(
  host: HostSnapshot | undefined,
  resource: MachineResource,
  now: number,
): readonly NamedConsumer[] {
  const sample = host?.takers;
  const all = (sample === undefined || now - sample.at > currentMs ? undefined : current(sample)) ?? [];
  const consumers = all.filter(each => each.resource === resource).sort((one, other) => other.amount - one.amount);
  return consumers.map(consumer => ({
    ...whoIs(consumer, host),
    amount: amounts[resource](consumer.amount),
    value: consumer.amount,
  }));
}

function whoIs(
  {resource, name, container: id}: ResourceConsumer,
  host: HostSnapshot | undefined,
): Pick<NamedConsumer, 'who' | 'isNode'> {
  if (resource === 'space') return {who: `the directory ${name}`, isNode: false};
  if (resource === 'ports') return {who: `the peer ${name}`, isNode: false};
  const container = id && (latest(host?.containers)?.value.find(each => each.id.startsWith(id))?.name ?? id);
  const isGroup = /\.(?:scope|service|slice)$/.test(name);
  const isNode =
    container === undefined
      ? name === 'postgres'
      : container === host?.node?.container && (isGroup || name === 'postgres');
  if (isNode) return {who: 'PostgreSQL', isNode};
  if (container === undefined) return {who: isGroup ? name : `the process ${quotedName(name)}`, isNode};
  return {who: `${isGroup ? '' : `${quotedName(name)} in `}the container ${container}`, isNode: false};
}

/** Adds to a finding about a resource who takes most of it, as its second line of evidence. */
export function withConsumer(evidence: Evidence, found: RuleFinding): RuleFinding {
  const line = found.resource && formatTopConsumer(evidence, found, found.resource);
  return line === undefined ? found : {...found, evidence: found.evidence.toSpliced(1, 0, line)};
}

function formatTopConsumer(
  evidence: Evidence,
  {node: name, hosts = []}: RuleFinding,
  resource: ScarceResource,
): string | undefined {
  const node = evidence.nodes.find(each => each.name === name);
  if (resource === 'connections') {
    const crowd = node && nodeClientsOf(evidence, node).clients.crowd;
    return (
      crowd &&
      `${crowd.count} sessions of ${formatClient(crowd)} are ${crowd.state}, the longest for ${duration(crowd.seconds)}`
    );
  }
  const statements = loadOf(node?.host, evidence.now)?.statements ?? [];
  const [busiest] = statements.toSorted((one, other) => other.now.busy - one.now.busy);
  if (resource === 'pool')
    return busiest && `${Math.round(busiest.now.busy)} connections of ${formatClient(busiest)} run: ${busiest.text}`;
  const host = evidence.snapshot.hosts.find(each => hosts.includes(each.name));
  const [consumer] = consumersOnHost(host, resource, evidence.now);
  return consumer && `on ${host?.name}, ${consumer.who} takes most: ${consumer.amount}`;
}
