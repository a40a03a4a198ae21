import {rmSync} from 'node:fs';
import type {HostConfiguration} from '../../source/config/configuration.ts';
import {commandLine, runOverSsh} from '../robot/driver/open-ssh.ts';
import {type ClusterUnderTest, changedConfiguration} from './cluster-under-test.ts';

/** A benchmark container that replaces a data node's in a separate configuration. Its log keeps every line, while a cluster's logs rotate. */
export type OwnContainer = {
  host: HostConfiguration;
  name: string;
  configurationFile: string;
};

/** Runs a program in a new container with the image of a data node, as long as the work takes. */
export async function whileContainerRuns<T>(
  cluster: ClusterUnderTest,
  [program, ...args]: readonly [string, ...string[]],
  work: (container: OwnContainer) => Promise<T>,
): Promise<T> {
  const host = cluster.hosts.find(({node}) => node !== undefined);
  const like = host?.node?.container;
  if (host === undefined || like === undefined) throw new Error('the configuration has no data node');
  const name = 'pgaf-bench-log';
  const configurationFile = changedConfiguration(cluster.configurationFile, 'own-container', host.name, entry =>
    entry.setIn(['node', 'container'], name),
  );
  try {
    await remove(host, name);
    const image = (await dockerOn(host, ['inspect', '--format', '{{.Config.Image}}', like])).trim();
    const log = ['--log-driver', 'json-file', '--log-opt', 'max-size=8g'];
    await dockerOn(host, ['run', '--detach', '--name', name, ...log, '--entrypoint', program, image, ...args]);
    return await work({host, name, configurationFile});
  } finally {
    await remove(host, name);
    rmSync(configurationFile, {force: true});
  }
}

/** Runs docker on a host and returns its output. Rejects with Docker's error. */
export async function dockerOn(host: HostConfiguration, argv: readonly string[]): Promise<string> {
  const {code, stdout, stderr} = await runOverSsh(host.ssh, commandLine([...host.docker, ...argv]), 180_000);
  if (code !== 0) throw new Error(`docker ${argv[0]} on ${host.name}: ${stderr}`);
  return stdout;
}

/** Older versions of Docker report an error if the container does not exist. */
async function remove(host: HostConfiguration, name: string): Promise<void> {
  await runOverSsh(host.ssh, commandLine([...host.docker, 'rm', '--force', name]), 60_000);
}
