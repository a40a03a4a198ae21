import type {ContainerPrograms} from '../model/machines/program.ts';
import type {World} from '../model/world.ts';

/** A host of the world, as the programs on it see it. */
export type HostPlace = {
  world: World;
  host: string;
  /** The programs that can run inside containers. */
  programs: ContainerPrograms;
};
