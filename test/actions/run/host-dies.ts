import {runCommand} from '../../../source/simulator/model/command.ts';
import type {GroupTruth} from '../../../source/simulator/model/truth.ts';
import type {World} from '../../../source/simulator/model/world.ts';
import {openReader, type Reader} from '../../advice/reader.ts';
import {settledWorld, truth} from '../../simulator/settled-world.ts';

/** An action, and the cluster in which it is started. */
export type Begun = {
  /** What is typed behind `:`. */
  words: string;
  nodesPerGroup: number;
  /** A command of the simulator that comes half a minute before. */
  before?: string;
};

/** What became of the cluster. Whoever asks for it closes the reader. */
export type Played = {
  /** Of the action; undefined: nothing was done. */
  ended: {kind: string; said: string} | undefined;
  truth: GroupTruth;
  reader: Reader;
  world: World;
};

/** From the confirmation on; longer than a failover, and than an action waits for a machine. Simulated seconds. */
const horizon = 120;

/** Starts the action, or does nothing, while a machine loses its power so many milliseconds later, and stays off. */
export async function playDeath(
  {words, nodesPerGroup, before}: Begun,
  {host, afterMs}: {host: string; afterMs: number},
  isStarted = true,
): Promise<Played> {
  const world = settledWorld(4, {nodesPerGroup});
  const reader = openReader(world, {});
  if (before !== undefined) runCommand(world, before);
  await reader.wait(30);
  const end = world.now() + horizon * 1000;
  world.schedule(afterMs, () => world.faults.powerOff(host));
  const ended = isStarted ? await reader.act(words) : undefined;
  await reader.wait(Math.max(0, Math.ceil((end - world.now()) / 1000)));
  return {ended, truth: truth(world), reader, world};
}
