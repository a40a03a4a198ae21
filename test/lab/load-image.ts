import {execFile} from 'node:child_process';
import {promisify} from 'node:util';
import type {Lab} from './lab.ts';

/** Gives machines the image in a file of `docker save`. */
export async function loadImage(lab: Lab, file: string, hosts: readonly string[]): Promise<void> {
  const load = (host: string) => lab.argvInside(host, ['docker', 'load', '--quiet']) ?? [];
  await Promise.all(hosts.map(host => promisify(execFile)('sh', ['-c', 'exec "$@" <"$0"', file, ...load(host)])));
}
