import type {Evidence} from '../../analysis/evidence.ts';
import {besideMonitorPriority, isElectionPriority} from '../../analysis/failover/candidate-priority.ts';
import {isBesideMonitor, placesAwayFromMonitor} from '../../analysis/failover/machine-loss.ts';
import {unheardBy} from '../../analysis/hosts/network-partition.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import type {RuleFinding} from '../../assessment.ts';
import {advice, fixAction} from '../../fixes/fix.ts';
import {withoutMonitorMachine} from '../../fixes/start-fix.ts';
import {isCreatedByPgaf} from '../../readings/containers/start-script-revision.ts';

/** R19: the monitor and a node share a VM. If that node is the primary, nobody is left to promote a standby when the VM is lost. */
export function placementFindings(
  evidence: Evidence,
  {group, change, tolerates}: GroupSituation,
): readonly RuleFinding[] {
  const {snapshot} = evidence;
  const beside = group.monitorCurrent ? group.nodes.filter(({host}) => isBesideMonitor(snapshot, host)) : [];
  const node = beside.find(each => each === group.primary) ?? beside[0];
  if (node?.row === undefined || node.host === undefined) return [];
  const [name, host] = [node.name, node.host.name];
  const others = group.nodes.filter(each => !beside.includes(each));
  // A hung pg_autoctl would not end the replication too.
  const isCutOff = others.every(
    each => unheardBy(each, evidence) !== undefined && each.postgres?.receiverStatus !== 'streaming',
  );
  if (node === group.primary && others.length > 1 && isCutOff)
    return [
      {
        code: 'R60',
        severity: 'warning',
        node: name,
        title: `${host} is isolated from the other VMs, with the primary and the monitor`,
        evidence: ['no failover can follow'],
        remedy: advice`Repair the network. If you cannot, continue without ${host}: ${withoutMonitorMachine(snapshot)}`,
      },
    ];
  const better = change === undefined && (tolerates ?? 0) > 0 ? placesAwayFromMonitor(snapshot, group) : [];
  const ofPrimary = `if ${host} is lost with the primary, there is no failover: writes stop until a person acts`;
  if (node === group.primary && better.length > 0)
    return [
      {
        code: 'R19',
        severity: 'warning',
        node: name,
        title: `the primary ${name} is on the monitor's VM`,
        evidence: [ofPrimary],
        remedy: advice`Move the primary to another VM: ${beside.length === 1 && group.number === 0 ? fixAction('switchover') : fixAction('promote', better[0]?.name)}`,
      },
    ];
  const priority = node.row.candidatePriority;
  const lowest = Math.min(...better.map(({row}) => row?.candidatePriority ?? 0));
  if (
    priority >= lowest &&
    lowest > besideMonitorPriority &&
    !isElectionPriority(priority) &&
    !node.host.hasChosenPriority
  )
    return [
      {
        code: 'R19',
        severity: 'info',
        node: name,
        title: `a failover may promote ${name}, on the monitor's VM`,
        evidence: [`its candidate priority is ${priority}`, ofPrimary],
        remedy: advice`Make it the last choice: ${fixAction('set-priority', name, {value: besideMonitorPriority})}`,
      },
    ];
  // Three VMs allow no better layout, and `pgaf config init` has said so.
  if (snapshot.hosts.length === 3 && isCreatedByPgaf(node.container)) return [];
  return [
    {
      code: 'R19',
      severity: 'info',
      node: null,
      title: `the monitor and ${name} share the machine ${host}`,
      evidence: [`if ${host} is lost, there is no failover until it is back, and one node is missing`],
      remedy: `Keep the other nodes running while ${host} is off. :explain R19 says how to separate them`,
    },
  ];
}
