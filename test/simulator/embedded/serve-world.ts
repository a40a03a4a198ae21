import type {ClusterConfiguration} from '../../../source/config/configuration.ts';
import {writeKeys} from '../../../source/config/demo-folder.ts';
import {machineTimer} from '../../../source/scheduling/timer.ts';
import {startClock} from '../../../source/simulator/embedded/clock.ts';
import {demoConfiguration} from '../../../source/simulator/embedded/demo-configuration.ts';
import {serveCluster} from '../../../source/simulator/embedded/serve-cluster.ts';
import type {ContainerPrograms} from '../../../source/simulator/model/machines/program.ts';
import type {World} from '../../../source/simulator/model/world.ts';

/** Serves a world in this process over SSH, and advances its time until it is closed. `speed` is in simulated seconds per real second. */
export async function serveWorld(
  world: World,
  speed: number,
  forbidsTunnels?: (host: string) => boolean,
  programs?: ContainerPrograms,
): Promise<{configuration: ClusterConfiguration; close(): Promise<void>}> {
  const served = await serveCluster(world, forbidsTunnels, programs);
  const keys = writeKeys(served.userKey, served.hosts);
  const clock = startClock(world.advance, machineTimer, {speed, paused: false});
  return {
    configuration: demoConfiguration(served.hosts, keys),
    async close() {
      clock.close();
      await served.close();
      keys.forget();
    },
  };
}
