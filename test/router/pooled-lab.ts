import type {Lab} from '../lab/lab.ts';
import {loadImage} from '../lab/load-image.ts';
import {prepareRouterImage} from '../lab/machines/image.ts';
import {waitUntil} from '../lab/wait.ts';
import {startWriters, writesTable} from './plain-writers.ts';
import {routedLab} from './routed-lab.ts';

export const poolHosts = ['vm1', 'vm2', 'vm3'];
export const poolPort = 5002;

/** Gives VMs the router's image, which none of them could build. */
export async function loadRouterImage(lab: Lab, hosts = poolHosts): Promise<void> {
  await loadImage(lab, await prepareRouterImage(() => undefined), hosts);
}

/** A lab whose routers have pools. */
export function pooledLab(lab: Lab) {
  const routed = routedLab(lab);
  const {login, addressOf, container} = routed;
  return {
    ...routed,
    async add(more: object = {}) {
      await loadRouterImage(lab);
      await routed.add({router: {pool: {size: 10}}, ...more});
      await routed.asSuperuser(`${writesTable}; grant all on writes to ${login.user}`, login.database);
    },
    /** Runs an action, and returns what it has printed. Throws unless it is done. */
    async act(...argv: string[]): Promise<string> {
      const {exitCode, stderr} = await routed.pgaf(...argv, '--yes');
      if (exitCode !== 0) throw new Error(stderr);
      return stderr;
    },
    inRouter: (host: string, script: string) =>
      lab.exec(host, ['docker', 'exec', container, 'sh', '-c', script], {timeout: 600_000}),
    /** Four drivers write 200 rows a second through these routers, until `stop`. */
    async load(through = poolHosts, port = poolPort) {
      const writers = await startWriters(through.map(addressOf), {...login, port});
      const untilAllWrite = (since = performance.now()) =>
        waitUntil('every driver writes', 180_000, () => writers.writingSince(since) === 4);
      await untilAllWrite();
      writers.takeLongest();
      return {...writers, untilAllWrite};
    },
  };
}
