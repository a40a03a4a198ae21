import type {DesiredCluster} from '../../files/desired-cluster.ts';
import {type FirewallSurvey, missingRules} from '../../survey/firewall-rules.ts';
import type {BootstrapStep} from '../step.ts';

export type FirewallStep = BootstrapStep & {kind: 'firewall'};

/** Only adds rules. It neither turns ufw on, nor deletes a rule. */
export function firewallSteps(cluster: DesiredCluster, surveys: readonly FirewallSurvey[]): readonly FirewallStep[] {
  return missingRules(cluster, surveys).map(({host, command, from, ports, who}) => ({
    kind: 'firewall',
    host,
    summary: `Allow ${who} in ufw on HOSTS: TCP ${ports.join(',')}.`,
    title: `allow ${from} in ufw: TCP ${ports.join(',')}`,
    argv: [...command, 'allow', 'proto', 'tcp', 'from', from, 'to', 'any', 'port', ports.join(','), 'comment', 'pgaf'],
  }));
}
