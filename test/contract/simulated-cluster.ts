import {stringify} from 'yaml';
import {startEmbedded} from '../simulator/embedded/start-embedded.ts';
import type {Cluster} from './cluster.ts';
import {hostOf, openAccess} from './cluster-access.ts';

/** The embedded cluster as `pgaf demo` starts it, only faster. */
export async function openSimulatedCluster(): Promise<Cluster> {
  const speed = 20;
  const thread = await startEmbedded({speed});
  const command = async (line: string) => {
    const answer = await thread.ask({ask: 'command', line});
    if (!answer.ok) throw new Error(`${line}: ${answer.problem.message}`);
  };
  const cluster: Cluster = {
    kind: 'embedded',
    configuration: thread.configuration,
    speed,
    fault: command,
    mend: () => command('repair'),
    close: () => thread.close(),
  };
  // In the recordings, all nodes have the same priority.
  await command('priority pg_node3 50');
  await createAgain(cluster, 'pg_node2');
  return cluster;
}

/** The nodes of the lab are created by their containers' command; those of the embedded cluster only run. */
async function createAgain(cluster: Cluster, node: string): Promise<void> {
  const access = openAccess(cluster);
  const command = ['pg_autoctl', 'create', 'postgres', '--name', node, '--run'];
  const file = {services: {[node]: {container_name: node, restart: 'unless-stopped', tmpfs: '/tmp', command}}};
  await access.run(hostOf(node), ['docker', 'rm', '--force', node]);
  await access.run(
    hostOf(node),
    ['sh', '-c', 'cat >/node.yaml && docker compose -f /node.yaml up -d'],
    stringify(file),
  );
  await access.close();
}
