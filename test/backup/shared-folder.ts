import {mkdirSync} from 'node:fs';
import {join} from 'node:path';
import type {Lab} from '../lab/lab.ts';

/** In place of an NFS server: all machines see the lab's folder `archive` as /mnt/archive. Nothing is written into /mnt of this machine. */
export async function mountSharedFolder(lab: Lab): Promise<void> {
  const folder = join(lab.directory, 'archive');
  mkdirSync(folder, {recursive: true});
  const mount = 'mount -t tmpfs tmpfs /mnt && mkdir /mnt/archive /mnt/unshared && mount --bind "$1" /mnt/archive';
  for (const {name} of lab.hosts()) {
    const {exitCode, stderr} = await lab.exec(name, ['sh', '-c', mount, 'sh', folder]);
    if (exitCode !== 0) throw new Error(stderr);
  }
}
