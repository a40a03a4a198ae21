import {assess} from '../../source/cluster/assess.ts';
import type {Assessment} from '../../source/cluster/assessment.ts';
import type {Snapshot} from '../../source/cluster/snapshot.ts';
import {runCommand} from '../../source/simulator/model/command.ts';
import {createObserver, type Observer} from '../../source/simulator/model/observer.ts';
import {settledWorld, truth} from '../simulator/settled-world.ts';

/** The console's assessment in one second, and whether an application could write then. */
export type Second = Assessment & {second: number; writesPossible: boolean; snapshot: Snapshot; now: number};

/** Plays simulator commands (`5 poweroff vm1` runs in the fifth second), and assesses the cluster once a second through an observer. */
export function play(
  steps: readonly string[],
  seconds: number,
  eyes: (observer: Observer) => Observer = observer => observer,
  options: Parameters<typeof settledWorld>[1] = {},
): readonly Second[] {
  const world = settledWorld(4, options);
  const observer = eyes(createObserver(world));
  for (const step of steps) {
    const [at = '0', ...words] = step.split(' ');
    world.schedule(Number(at) * 1000, () => {
      const outcome = runCommand(world, words.join(' '));
      if (!outcome.ok) throw new Error(outcome.problem.message);
    });
  }
  return Array.from({length: seconds}, (_, index) => {
    world.advance(1000);
    const [snapshot, now] = [observer.snapshot(), world.now()];
    return {...assess(snapshot, now), second: index + 1, writesPossible: truth(world).writesPossible, snapshot, now};
  });
}
