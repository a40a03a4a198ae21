import {accessSync, constants, existsSync, rmSync, writeFileSync} from 'node:fs';
import {must, plainEnvironment, run, searchPath} from '../command.ts';
import {withLock} from '../lock.ts';

type Packages = ReadonlyArray<readonly [command: string, debianPackage: string]>;

/** Debian's package for each command that the lab runs. */
const packageOfCommand: Packages = [
  ['dockerd', 'docker.io'],
  ['docker', 'docker.io'],
  ['iptables', 'iptables'],
  ['ebtables', 'iptables'],
  ['sshd', 'openssh-server'],
  ['ssh-keygen', 'openssh-client'],
  ['ip', 'iproute2'],
  ['nsenter', 'util-linux'],
  ['mkfs.ext4', 'e2fsprogs'],
  ['pkill', 'procps'],
  ['mmdebstrap', 'mmdebstrap'],
  ['apt-ftparchive', 'apt-utils'],
  ['python3', 'python3'],
  ['tmux', 'tmux'],
  ['haproxy', 'haproxy'],
  ['psql', 'postgresql-client'],
  ['docker-registry', 'docker-registry'],
  ['sudo', 'sudo'],
  ['fish', 'fish'],
  ['tcsh', 'tcsh'],
];

/** Installs the missing Debian packages without starting their services, such as dockerd or sshd. `more` lists packages for a single test. */
export async function installPackages(say: (line: string) => void, more: Packages = []): Promise<void> {
  if (process.getuid?.() !== 0) throw new Error('the lab makes network namespaces and mounts: run it as root');
  await withLock('packages', async () => {
    const missing = await missingPackages(more);
    if (missing.length === 0) return;
    say(`installing ${missing.join(' ')}`);
    await withoutStartingServices(async () => {
      const env = {...plainEnvironment, DEBIAN_FRONTEND: 'noninteractive', ...proxies()};
      // A failing third-party source does not matter as long as the packages are found.
      await run(['apt-get', 'update', '-q'], {env, timeout: 300_000});
      await must(['apt-get', 'install', '-y', '-q', '--no-install-recommends', ...missing], {env, timeout: 900_000});
    });
  });
}

/** The proxies of the person's environment, for the commands that fetch packages. */
export function proxies(): Record<string, string> {
  const names = ['http_proxy', 'https_proxy', 'no_proxy', 'HTTP_PROXY', 'HTTPS_PROXY', 'NO_PROXY'];
  const set: Record<string, string> = {};
  for (const name of names) {
    const value = process.env[name];
    if (value !== undefined) set[name] = value;
  }
  return set;
}

async function missingPackages(more: Packages): Promise<string[]> {
  const missing = new Set<string>();
  for (const [command, debianPackage] of [...packageOfCommand, ...more])
    if (!isInstalled(command)) missing.add(debianPackage);
  if (!isInstalled('docker-compose') && !(await hasComposePlugin())) missing.add('docker-compose');
  return [...missing];
}

async function hasComposePlugin(): Promise<boolean> {
  if (!isInstalled('docker')) return false;
  return (await run(['docker', 'compose', 'version'])).exitCode === 0;
}

/** Whether a command is installed. A library is named by the path of its file. */
function isInstalled(command: string): boolean {
  if (command.startsWith('/')) return existsSync(command);
  return searchPath.split(':').some(folder => {
    try {
      accessSync(`${folder}/${command}`, constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
}

// Uses Debian's policy-rc.d to keep services from starting at installation. An existing file belongs to somebody else and stays.
async function withoutStartingServices(work: () => Promise<void>): Promise<void> {
  const policy = '/usr/sbin/policy-rc.d';
  if (existsSync(policy)) return work();
  writeFileSync(policy, '#!/bin/sh\nexit 101\n', {mode: 0o755});
  try {
    await work();
  } finally {
    rmSync(policy, {force: true});
  }
}
