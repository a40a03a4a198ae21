import {homedir} from 'node:os';
import {join} from 'node:path';
import {fileURLToPath} from 'node:url';

/** The repository this lab belongs to. */
export const repositoryDirectory = fileURLToPath(new URL('../..', import.meta.url)).replace(/\/$/, '');

/** The folder for the virtual machines' disks, with one subfolder per lab. It is outside the repository, because the disks are big. */
export const stateRoot = '/var/lib/pgaf-lab';

/** The name of a lab that is started without a name. */
export const defaultName = 'main';

/** Returns the name, or throws if it is not valid for a lab. It becomes part of host, namespace and folder names. */
export function checkedName(name: string): string {
  if (/^[a-z][a-z0-9-]{0,30}$/.test(name)) return name;
  throw new Error(`"${name}" cannot name a lab: use up to 31 small letters, digits and dashes, a letter first`);
}

/** Small files of a lab: configuration of the console, keys, logs of the machines. */
export function labDirectory(name: string): string {
  return join(repositoryDirectory, name === defaultName ? '.lab' : `.lab-${name}`);
}

/** The disks of a lab's machines. */
export function stateDirectory(name: string): string {
  return join(stateRoot, name);
}

/** The folder for the container image, which is slow to build and the same for every lab. */
export function cacheDirectory(): string {
  const base = process.env.XDG_CACHE_HOME;
  return join(base !== undefined && base !== '' ? base : join(homedir(), '.cache'), 'pgaf-lab');
}
