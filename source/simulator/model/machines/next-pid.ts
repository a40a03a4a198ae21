import type {Simulation} from '../simulation.ts';

/** A process number that was not given before. */
export function nextPid(simulation: Simulation): number {
  simulation.lastPid += 1;
  return simulation.lastPid;
}
