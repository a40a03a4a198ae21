import {dockerExec} from '../docker/container-command.ts';
import {type ContainerOwner, containerOwner} from '../docker/containers/owner.ts';
import {dataScript} from '../docker/data/data-directory.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import {findServingServer} from '../postgres/serving-server.ts';
import type {HostConnection, SshSession} from '../ssh/host-connection.ts';
import {endOrphans, markVariable} from './end-orphans.ts';

/** A node whose PostgreSQL answers, with its host and container. */
export type ServingNode = {
  node: string;
  host: string;
  container: string;
  port: number;
  role: 'standby' | 'primary';
};

/** The container of a node, and the connection to its host. */
export type NodeContainer = {
  node: ServingNode;
  host: HostConnection;
  /** The docker command of the node's host. */
  docker: readonly string[];
  owner: ContainerOwner;
};

const startDeadlineMs = 30_000;

export async function nodePlaceOf(
  node: ServingNode,
  adapters: {host(name: string): HostConnection | undefined; docker(host: string): readonly string[]},
): Promise<Outcome<NodeContainer>> {
  const host = adapters.host(node.host);
  if (host === undefined) return bad('configuration', `host ${node.host} is not in the configuration`);
  const docker = adapters.docker(node.host);
  const owner = await containerOwner(host, docker, node.container, {deadlineMs: 10_000});
  return owner.ok ? good({node, host, docker, owner: owner.value}) : owner;
}

/** Runs its arguments as a command, with the environment pointing to the PostgreSQL server that accepts connections. */
export const connectScript = `
${dataScript}
${findServingServer}
exec "$@"`.trim();

/** The argv of a program in the container that connects to its PostgreSQL as the owner of PGDATA. */
export function connectedArgv(
  {node, docker, owner}: Omit<NodeContainer, 'host'>,
  argv: readonly string[],
  mark = '',
): readonly string[] {
  return dockerExec(docker, node.container, ['sh', '-c', connectScript, 'sh', ...argv], {
    interactive: true,
    owner,
    environment: {...(mark === '' ? {} : {[markVariable]: mark}), PGUSER: '', ...clientEnvironment(node)},
  });
}

export function clientEnvironment({port}: Pick<ServingNode, 'port'>): Readonly<Record<string, string>> {
  return {PGPORT: String(port), PGDATABASE: 'postgres', PGAPPNAME: 'pgaf backup', PGCONNECT_TIMEOUT: '5', LC_ALL: 'C'};
}

/** Starts a PostgreSQL client in a node's container. No process remains in the container if the connection is lost or pgaf ends. */
export function openConnected(
  place: NodeContainer,
  argv: readonly string[],
  mark: string,
  signal: AbortSignal,
): Promise<Outcome<SshSession>> {
  return openMarked(place, connectedArgv(place, argv, mark), mark, signal);
}

/** The same for a whole command, which `connectedArgv` has built with this mark. */
export function openMarked(
  place: NodeContainer,
  command: readonly string[],
  mark: string,
  signal: AbortSignal,
): Promise<Outcome<SshSession>> {
  return place.host.session(command, {
    deadlineMs: startDeadlineMs,
    signal,
    afterLoss: dockerExec(place.docker, place.node.container, endOrphans(mark), {owner: {user: place.owner.user}}),
  });
}
