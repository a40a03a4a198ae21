import {lostTogether} from '../../cluster/analysis/failover/machine-loss.ts';
import {type ClusterNote, clusterNoteOf} from '../../cluster/readings/notes/cluster-note.ts';
import {current} from '../../cluster/sample.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import {problemLine} from '../../outcome/outcome.ts';
import type {BootstrapContext} from '../apply/inspect-hosts.ts';
import type {DesiredCluster, DesiredContainer, DesiredNode} from '../files/desired-cluster.ts';
import {clearingSteps} from './recovery-steps.ts';
import type {SurvivingNode} from './survivors.ts';

/** A VM that a recovery gives up, with its node and the monitor if it has them. */
export type LostVm = {host: string; node: DesiredNode | undefined; servers: readonly DesiredContainer[]};

/** The VMs that are lost together and those of an interrupted recovery, or else the monitor's VM. */
export function lostVms({monitor, nodes}: DesiredCluster, seen: Pick<Snapshot, 'hosts'>): readonly LostVm[] {
  const note = clusterNoteOf(seen);
  const together = lostTogether(seen).map(({name}) => name);
  const all = [...new Set([...nodes, monitor].map(({host}) => host))].map(host => ({
    host,
    node: nodes.find(node => node.host === host),
    servers: [monitor, ...nodes].filter(server => server.host === host),
  }));
  const lost = all.filter(vm => together.includes(vm.host) || isDeclaredLost(vm, note));
  return lost.length > 0 ? lost : all.filter(({host}) => host === monitor.host);
}

/** Whether a person has decided already, in a recovery that was interrupted. */
export function isDeclaredLost({node}: LostVm, {isRecovering, lost}: ClusterNote): boolean {
  return isRecovering && lost.some(each => each.node === node?.container);
}

/** The note with which a takeover begins. The new monitor starts with the settings of the configuration, which ends every planned outage. */
export function withLostVms(
  note: ClusterNote,
  lost: readonly LostVm[],
  [first]: readonly SurvivingNode[],
  at: number,
): ClusterNote {
  const machines = lost
    .filter(vm => !isDeclaredLost(vm, note))
    .map(({node, servers: [server]}) => ({
      node: node?.container,
      address: first?.addresses.get(server?.container ?? '') ?? '',
      at,
      isCleared: false,
    }));
  if (machines.length === 0) return note;
  return {
    // The note must outrank those that only the lost VMs have got, or they would not fence themselves.
    serial: Math.max(note.serial, Math.floor(at / 1000)),
    outages: [],
    lost: [...note.lost, ...machines],
    isRecovering: true,
    monitorBeside: undefined,
  };
}

/** Why a VM without its containers may still have the newest commits. Undefined if it is empty, or unreachable. */
export async function whyNotEmpty(work: BootstrapContext, {host, node}: LostVm): Promise<string | undefined> {
  const {adapters} = work;
  if (current(adapters.snapshot().hosts.find(({name}) => name === host)?.link) === undefined) return undefined;
  const clearing = await clearingSteps(work, host, node, adapters.now());
  if (!clearing.ok) return `${host}: ${problemLine(clearing.problem)}`;
  return clearing.value.keepsData ? `${host} answers, and may still have the data of ${node?.container}` : undefined;
}
