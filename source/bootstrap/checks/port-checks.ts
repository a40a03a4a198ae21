import {isIP} from 'node:net';
import {formatUfwRules} from '../../cluster/fixes/firewall-fix.ts';
import {isLoopback} from '../../cluster/setup/network.ts';
import {clusterPorts} from '../files/cluster-ports.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import type {HostSurvey} from '../survey/host/facts.ts';
import type {PeerView} from '../survey/host/peers.ts';
import {failedCheck, type HostCheck, passedCheck, warnedCheck} from './host-check.ts';

/** Whether a host reaches the other VMs. A port that nothing uses yet does not hold up a change to an existing cluster. */
export function portsCheck(cluster: DesiredCluster, survey: HostSurvey, all: readonly HostSurvey[]): HostCheck {
  const {host, cutOff, rejected = [], closedSparePorts = []} = survey;
  const title = 'packets to the ports of the other VMs arrive';
  const faults = [
    ...(cutOff.length === 0 ? [] : [`packets to ${cutOff.join(' and ')} get no answer`]),
    ...(rejected.length === 0 ? [] : [`a firewall or a router rejects packets to ${rejected.join(' and ')}`]),
  ];
  const spare =
    closedSparePorts.length === 0
      ? []
      : [`a firewall closes ${closedSparePorts.join(', ')}, which the routers or a recovery need`];
  if (faults.length + spare.length === 0) return passedCheck(host, 'network', title, 'yes');
  const isNew = all.every(({containers}) => containers.size === 0);
  const fix = formatFirewallFix(
    cluster,
    all.flatMap(({peers}) => peers),
  );
  return (faults.length > 0 || isNew ? failedCheck : warnedCheck)(
    host,
    'network',
    title,
    [...faults, ...spare].join('; '),
    fix,
  );
}

/** Opens every port of the cluster to its VMs. `peers` resolves their names. */
export function formatFirewallFix({monitor, nodes, settings}: DesiredCluster, peers: readonly PeerView[]): string {
  const servers = [...nodes, monitor];
  const ports = clusterPorts(servers, settings.router);
  const addresses = servers.flatMap(({address}) => {
    const resolved = peers.flatMap(peer => (peer.address === address ? peer.resolved : []));
    const numbers = [address, ...resolved].filter(each => isIP(each) !== 0 && !isLoopback(each));
    return numbers.length === 0 ? [address] : numbers;
  });
  const ofApplication = clusterPorts(nodes, settings.router);
  return `open the ports ${ports.join(',')} between the VMs in both directions, and ${ofApplication.join(',')} for the application. With ufw, type on every VM: ${formatUfwRules(addresses, ports)}`;
}
