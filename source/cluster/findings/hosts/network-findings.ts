import {typedWord} from '../../../text/quoting.ts';
import {fewNames} from '../../../text/words.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import {formatProbe, isOnUsedPath, type NetworkFault, networkFaults} from '../../analysis/hosts/failed-probes.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import type {RuleFinding} from '../../assessment.ts';
import {formatUfwRules} from '../../fixes/firewall-fix.ts';
import {advice, type Fix, inspectionCommand} from '../../fixes/fix.ts';

/** Every network with IPv6 carries packets of this size. */
const safeMtu = 1280;

/** Reports the probes between nodes that have failed, in one finding for each kind of fault. */
export function networkFindings(evidence: Evidence, {group}: GroupSituation): readonly RuleFinding[] {
  const faults = networkFaults(evidence).filter(({from}) => group.nodes.some(({name}) => name === from.name));
  return [...Map.groupBy(faults, ({peer}) => peer.fault).values()].flatMap(findingOf);
}

function findingOf(faults: readonly NetworkFault[]): readonly RuleFinding[] {
  const [first] = faults;
  if (first === undefined) return [];
  const endsOf = ({from, to}: NetworkFault) => [from, to];
  const centre = endsOf(first).find(node => faults.every(fault => endsOf(fault).includes(node)));
  const hostsOf = (some: readonly NetworkFault[]) => [
    ...new Set(some.flatMap(endsOf).flatMap(({host}) => host?.name ?? [])),
  ];
  const others = hostsOf(faults).filter(name => name !== centre?.host?.name);
  const rest = others.length === 2 ? `both ${others.join(' and ')}` : fewNames(others);
  const between = `between ${centre === undefined ? fewNames(others) : `${centre.host?.name} and ${rest}`}`;
  const isLarge = first.peer.fault === 'large-packets';
  const example = faults.find(({from}) => from === centre) ?? first;
  return [
    {
      code: 'network-fault',
      ...(isLarge && {kind: 'large-packets'}),
      severity: 'warning',
      node: centre?.name ?? null,
      hosts: hostsOf(faults.filter(isOnUsedPath)),
      title: isLarge
        ? `the network ${between} loses large packets (MTU)`
        : `new connections ${between} fail, although PostgreSQL runs`,
      evidence: faults.slice(0, 4).map(formatProbe),
      remedy: isLarge ? mtuFix(example) : connectionFix(between, faults, first),
    },
  ];
}

function connectionFix(between: string, faults: readonly NetworkFault[], {peer}: NetworkFault): Fix {
  const sources = faults.flatMap(each => (each.peer.host === peer.host ? (each.from.row?.host ?? []) : []));
  const repair = `Repair the network or the firewall ${between}, for the port ${peer.port}. No node needs a restart`;
  return advice`${repair}. With ufw, ${inspectionCommand(peer.host, formatUfwRules(sources, [peer.port]))}`;
}

/** Reports the ports that are closed between the VMs while the nodes still work, in one finding. */
export function closedPortFindings({snapshot: {closedPorts = []}}: Evidence): readonly RuleFinding[] {
  const [first, ...others] = new Set(closedPorts.map(({host}) => host));
  if (first === undefined) return [];
  const sources = [...new Set(closedPorts.map(({from}) => from))];
  const ports = [...new Set(closedPorts.map(({port}) => port))].sort((one, other) => one - other);
  const addresses = closedPorts.map(({fromAddress}) => fromAddress).sort((one, other) => (one < other ? -1 : 1));
  const open = inspectionCommand(first, formatUfwRules(addresses, ports));
  const repeat = others.length === 0 ? '' : `. Repeat that on ${others.join(' and ')}`;
  const paths = Map.groupBy(closedPorts, ({from, address}) => `from ${from} to ${address}`);
  return [
    {
      code: 'network-fault',
      kind: 'closed-ports',
      severity: 'warning',
      node: null,
      hosts: [...new Set([first, ...others, ...sources])],
      title: `a firewall closes the ${ports.length === 1 ? 'port' : 'ports'} ${ports.join(', ')} of ${fewNames([first, ...others])} to other VMs`,
      evidence: [...paths]
        .slice(0, 6)
        .map(([path, same]) => `new connections ${path} fail on ${same.map(({port}) => port).join(', ')}`),
      remedy: advice`The routers, the next failover or a recovery need these ports. Open them between the VMs; with ufw, ${open}${repeat}`,
    },
  ];
}

/** The MTU of a route also limits the segments that the other side sends on a new connection. pgaf does not run the command, because it needs sudo. */
function mtuFix({from, peer}: NetworkFault): Fix {
  const device = `"$(ip route get ${typedWord(peer.address)} | grep -Po 'dev \\K\\S+')"`;
  const lower = inspectionCommand(from.host?.name, `sudo ip link set ${device} mtu ${safeMtu}`);
  return advice`Correct the MTU of that network or VPN; no node needs a restart. If that takes long, send smaller packets until the next reboot, ${lower}`;
}
