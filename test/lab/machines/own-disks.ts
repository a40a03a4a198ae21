import {existsSync} from 'node:fs';
import {join} from 'node:path';
import {must, run} from '../command.ts';
import {type Lab, planOf} from '../lab.ts';
import {createDiskImage, untilUnmounted} from './disk-images.ts';
import {diskDirectory} from './machine.ts';

/** Gives each machine a file system for its volumes, or enlarges the one that has them. A power cut loses what was not synced to it. */
export async function giveDisks(lab: Lab, size: string): Promise<void> {
  await Promise.all(
    lab.hosts().map(async ({name}, index) => {
      await lab.fault('poweroff', name);
      const folder = diskDirectory(planOf(lab.name), index + 1);
      const image = [join(folder, 'system.img')].find(existsSync) ?? join(folder, 'volumes.img');
      if (existsSync(image)) {
        await untilUnmounted(folder);
        await run(['e2fsck', '-fy', image]);
        await must(['resize2fs', image, size]);
      } else await createDiskImage(image, size);
      await lab.fault('poweron', name);
    }),
  );
}
