import {setPriority} from 'node:os';
import {imageOf} from '../suite.ts';
import {prepareCompose, prepareImage, prepareMonitorRoot, prepareRouterImage, savedImage, stopBuilds} from './image.ts';
import {installPackages} from './packages.ts';

/** Fills the cache with all that `npm run test:lab` would otherwise wait for, in the order in which it is needed. */
export async function prepareImages(say: (line: string) => void): Promise<void> {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
    process.on(signal, () => void stopBuilds().finally(() => process.exit(130)));
  await installPackages(say);
  setPriority(10);
  await prepareImage('bookworm', say);
  await prepareRouterImage(say);
  await prepareCompose(say);
  await savedImage(await prepareImage('trixie', say), imageOf('trixie'));
  await prepareMonitorRoot('bookworm', say);
  await prepareMonitorRoot('trixie', say);
  say('the images of the lab are ready');
}
