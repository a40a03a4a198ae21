import {bad, errorText, good, type Outcome} from '../outcome/outcome.ts';
import {pinnedNode, pinOf} from './pinned-node.ts';
import {programTarball} from './program-tarball.ts';
import type {Tarball} from './tarball-file.ts';

/** Maps the output of `uname -m` to the architecture names of Node.js. */
export const processors: Readonly<Record<string, string>> = {x86_64: 'x64', aarch64: 'arm64', arm64: 'arm64'};

/** Packs the pgaf in `packageFolder` with the pinned Node for Linux, whichever Node runs on this machine. `installedNode` has the checksum of the one that the host has. */
export async function ownTarball(
  packageFolder: string,
  processor: string,
  {name = 'pgaf', installedNode = ''} = {},
): Promise<Outcome<Tarball>> {
  try {
    const pin = await pinOf(packageFolder, `linux-${processor}`);
    if (pin !== undefined && installedNode.includes(pin.sha256))
      return good(await programTarball({packageFolder, node: 'installed', name}));
    const node = await pinnedNode(packageFolder, `linux-${processor}`);
    return node.ok ? good(await programTarball({packageFolder, node: node.value, name})) : node;
  } catch (error) {
    return bad('configuration', `pgaf cannot be packed for linux-${processor}: ${errorText(error)}`, {
      remedy:
        'check that the temporary directory has 50 MB free. If files of pgaf are missing on this machine, install it again',
    });
  }
}
