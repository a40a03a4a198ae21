import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {onTestFinished} from 'vitest';
import {stringify} from 'yaml';
import type {ClusterConfiguration} from '../../source/config/configuration.ts';
import type {SimulatorThreadOptions} from '../../source/simulator/embedded/message.ts';
import type {EmbeddedThread} from '../../source/simulator/simulator.ts';
import {startEmbedded} from '../simulator/embedded/start-embedded.ts';

/** An embedded cluster, and a folder with a configuration file through which the built program finds the cluster. */
export type ClusterWithFile = {thread: EmbeddedThread; config: string; folder: string};

/** Starts a cluster that is removed after the test. */
export async function clusterWithFile(
  more: Partial<SimulatorThreadOptions> = {},
  cluster: Readonly<Record<string, unknown>> = {},
): Promise<ClusterWithFile> {
  const opened = await openClusterWithFile(more, cluster);
  onTestFinished(opened.close);
  return opened;
}

/** Starts a cluster that the caller has to close. */
export async function openClusterWithFile(
  more: Partial<SimulatorThreadOptions> = {},
  cluster: Readonly<Record<string, unknown>> = {},
): Promise<ClusterWithFile & {close(): Promise<void>}> {
  const thread = await startEmbedded(more);
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-embedded-'));
  const config = join(folder, 'cluster.yaml');
  writeFileSync(config, stringify({clusters: [{...written(thread.configuration), ...cluster}]}));
  return {
    ...{thread, config, folder},
    async close() {
      await thread.close();
      rmSync(folder, {recursive: true, force: true});
    },
  };
}

/** Returns the configuration as a user would write it. */
export function written({name, formation, image, bootstrap, hosts}: ClusterConfiguration) {
  return {
    name,
    formation,
    image,
    bootstrap: {ssl: bootstrap.ssl},
    hosts: hosts.map(({name: host, ssh, node, monitor}) => ({
      name: host,
      address: ssh.address,
      port: ssh.port,
      user: ssh.user,
      identityFile: ssh.identityFiles,
      identitiesOnly: true,
      knownHostsFile: ssh.knownHostsFiles,
      ...(node === undefined ? {} : {node}),
      ...(monitor === undefined ? {} : {monitor: {container: monitor.container, port: monitor.port}}),
    })),
  };
}
