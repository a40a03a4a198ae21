import {duration} from '../../text/duration.ts';
import type {Truth} from '../model/truth.ts';

/** The real state of the simulated cluster, for a person. */
export function truthLines(truth: Truth): readonly string[] {
  const names = (nodes: readonly string[]) => (nodes.length === 0 ? 'none' : nodes.join(', '));
  return [
    `at ${new Date(truth.at).toISOString().slice(11, 19)} UTC of the simulated clock; type :truth again for a new look`,
    '',
    ...(truth.groups.length === 0 ? ['there is no cluster yet: :config shows how to create one'] : []),
    ...truth.groups.flatMap(group => [
      `formation ${group.formation}, group ${group.group}`,
      `  accepts writes      ${group.writesPossible ? 'yes' : 'no'}, for ${duration((truth.at - group.since) / 1000)}`,
      `  survives a loss     ${group.redundant ? 'yes' : 'no'}`,
      `  writable nodes      ${names(group.open)}`,
      `  commits work on     ${names(group.acknowledging)}`,
      `  commits             ${group.acknowledgedWrites} acknowledged, ${group.lostWrites} of them lost`,
      `  no writes for       ${duration(group.secondsWithoutWrites)} in total`,
    ]),
    `faults in place       ${truth.faults.length === 0 ? 'none' : truth.faults.join('; ')}`,
  ];
}
