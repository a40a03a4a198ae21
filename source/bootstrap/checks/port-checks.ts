import type {DesiredCluster} from '../files/desired-cluster.ts';
import {type FirewallSurvey, firewallRules} from '../survey/firewall-rules.ts';
import type {HostSurvey} from '../survey/host/facts.ts';
import {failedCheck, type HostCheck, passedCheck, warnedCheck} from './host-check.ts';

export const portsCheckId = 'network';

/** Whether a host reaches the other VMs. A port that nothing uses yet does not hold up a change to an existing cluster. */
export function portsCheck(cluster: DesiredCluster, survey: HostSurvey, all: readonly HostSurvey[]): HostCheck {
  const {host, cutOff, rejected = [], closedSparePorts = []} = survey;
  const title = 'packets to the ports of the other VMs arrive, or the plan opens them';
  const faults = [
    ...(cutOff.length === 0 ? [] : [`packets to ${cutOff.join(' and ')} get no answer`]),
    ...(rejected.length === 0 ? [] : [`a firewall or a router rejects packets to ${rejected.join(' and ')}`]),
  ];
  const spare =
    closedSparePorts.length === 0
      ? []
      : [`a firewall closes ${closedSparePorts.join(', ')}, which the routers or a recovery need`];
  if (faults.length + spare.length === 0) return passedCheck(host, portsCheckId, title, 'yes');
  const isNew = all.every(({containers}) => containers.size === 0);
  const wrong = faults.length > 0 || isNew ? failedCheck : warnedCheck;
  return wrong(host, portsCheckId, title, [...faults, ...spare].join('; '), formatFirewallFix(cluster, all));
}

/** For a host whose pg_hba.conf changes. pgaf cannot try the ports from the application's machine. */
export function ufwChecks(
  cluster: DesiredCluster,
  {host, ufw}: HostSurvey,
  all: readonly HostSurvey[],
): readonly HostCheck[] {
  if (ufw === undefined || ufw.command !== undefined || cluster.settings.network !== 'host') return [];
  const fault = 'ufw may block the application, and pgaf may not run `sudo -n ufw` to see its rules';
  return [warnedCheck(host, 'ufw', 'ufw lets the application in', fault, formatFirewallFix(cluster, all))];
}

/** The rules are one command of the shell, so a prompt of sudo swallows none of its lines. They fit into 80 columns, and blanks around them do no harm. */
export function formatFirewallFix(cluster: DesiredCluster, surveys: readonly FirewallSurvey[]): string {
  const rules = firewallRules(cluster, surveys).map(({from, ports}) => `allow ${from} ${ports.join(',')}`);
  return [
    'open these TCP ports to these addresses, also at your provider. With ufw, paste on every VM:',
    ['allow() { sudo ufw allow proto tcp from "$1" to any port "$2"; }', ...rules].join(' &&\n'),
  ].join('\n');
}
