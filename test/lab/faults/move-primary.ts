import {isSettled} from '../cluster.ts';
import type {Lab} from '../lab.ts';
import {beginElection} from './begin-election.ts';

/** Promotes a node unless it is the primary, and waits until the cluster is settled. For tests that must not lose the monitor with the primary. */
export async function movePrimary(lab: Lab, node: string): Promise<void> {
  const isPrimary = (each: {nodename: string; current_group_state: string}) =>
    each.nodename === node && each.current_group_state === 'primary';
  if (!(await lab.showState()).some(isPrimary)) await beginElection(lab, node);
  await lab.waitFor(nodes => isSettled(nodes, lab.nodes.length) && nodes.some(isPrimary), 90_000);
}
