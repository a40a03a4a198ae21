import type {Outcome} from '../../outcome/outcome.ts';
import {runCommand} from '../model/command.ts';
import type {World} from '../model/world.ts';
import type {Scenario} from './scenario.ts';

/** Starts a scenario in a world. Calls `played` with the outcome of each step. Returns a function that stops the scenario. */
export function playScenario(
  world: World,
  scenario: Scenario,
  played: (step: Outcome<undefined>, line: string) => void,
): () => void {
  if (scenario.load !== undefined) world.faults.load(scenario.load);
  const cancels = new Map<Scenario['steps'][number], () => void>();
  for (const step of scenario.steps) {
    const times = step.times ?? (step.every === undefined ? 1 : Number.POSITIVE_INFINITY);
    const run = (count: number, milliseconds: number) => {
      const cancel = world.schedule(milliseconds, () => {
        played(runCommand(world, step.do), step.do);
        if (step.every !== undefined && count < times) run(count + 1, step.every * 1000);
      });
      cancels.set(step, cancel);
    };
    run(1, step.at * 1000);
  }
  return () => {
    for (const cancel of cancels.values()) cancel();
  };
}
