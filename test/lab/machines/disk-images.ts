import {existsSync} from 'node:fs';
import {join} from 'node:path';
import {fileURLToPath} from 'node:url';
import {must} from '../command.ts';
import {waitUntil} from '../wait.ts';

/** The ext4 images that a machine's folder can have, and where boot.sh mounts them. */
const mountPoints = {'system.img': '/run/machine/system', 'volumes.img': '/var/lib/docker/volumes'};

/** The file is sparse, so a full disk takes no space. */
export async function createDiskImage(image: string, size: string): Promise<void> {
  await must(['mkfs.ext4', '-qF', '-m0', '-N200000', '-Elazy_journal_init', image, size]);
}

/** Discards all that a running machine has written to its images and not synced. `pid` is its first process. */
export async function loseUnsyncedData(folder: string, pid: number): Promise<void> {
  const script = fileURLToPath(new URL('shut-down-disk.py', import.meta.url));
  for (const {image, mountPoint} of imagesIn(folder))
    await must(['python3', script, `/proc/${pid}/root${mountPoint}`, image]);
}

/** The kernel unmounts an image some time after the last process of its machine has ended. Two mounts would corrupt it. */
export async function untilUnmounted(folder: string): Promise<void> {
  for (const {image} of imagesIn(folder))
    await waitUntil(`${image} is unmounted`, 300_000, async () => (await must(['losetup', '-j', image])) === '', 200);
}

function imagesIn(folder: string): readonly {image: string; mountPoint: string}[] {
  return Object.entries(mountPoints)
    .map(([file, mountPoint]) => ({image: join(folder, file), mountPoint}))
    .filter(({image}) => existsSync(image));
}
