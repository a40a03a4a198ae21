import {existsSync} from 'node:fs';
import {join} from 'node:path';
import {must, run} from '../command.ts';
import {type Lab, planOf} from '../lab.ts';
import {diskDirectory} from './machine.ts';
import {installPackages} from './packages.ts';

/** Gives each machine a file system for its volumes, or enlarges it. boot.sh mounts these files. They are sparse, so a full disk takes no room. */
export async function giveDisks(lab: Lab, size: string): Promise<void> {
  await installPackages(() => undefined, [['mkfs.ext4', 'e2fsprogs']]);
  await Promise.all(
    lab.hosts().map(async ({name}, index) => {
      await lab.fault('poweroff', name);
      const image = join(diskDirectory(planOf(lab.name), index + 1), 'volumes.img');
      if (existsSync(image)) {
        // The kernel unmounts the disk some time after the last process of its machine has ended.
        await must(['sh', '-c', 'while [ -n "$(losetup -j "$0")" ]; do sleep 0.2; done', image], {timeout: 300_000});
        await run(['e2fsck', '-fy', image]);
        await must(['resize2fs', image, size]);
      } else await must(['mkfs.ext4', '-qF', '-m0', '-N100000', '-Elazy_journal_init', image, size]);
      await lab.fault('poweron', name);
    }),
  );
}
