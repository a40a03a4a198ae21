import {newKey} from '../../ssh/login/new-key.ts';
import {containerProgram} from '../container-programs/container-program.ts';
import {serveHost} from '../host-server/serve-host.ts';
import type {ContainerPrograms} from '../model/machines/program.ts';
import type {World} from '../model/world.ts';
import {connectFrom} from './connect-from.ts';

/** The simulated hosts, served as SSH servers on loopback addresses. */
type ServedCluster = {
  hosts: readonly ServedHost[];
  /** The private key that all hosts accept, in OpenSSH's format. */
  userKey: string;
  /** Ends every connection and program. */
  close(): Promise<void>;
};

export type ServedHost = {
  name: string;
  address: string;
  port: number;
  /** The public host key, as a line of a .pub file. */
  hostKey: string;
  node: {container: string; port: number} | undefined;
  monitor: {container: string; port: number} | undefined;
};

/** Starts an SSH server with its own host key for each host. `forbidsTunnels` acts like `AllowTcpForwarding no` in sshd_config. */
export async function serveCluster(
  world: World,
  forbidsTunnels: (host: string) => boolean = () => false,
  programs: ContainerPrograms = containerProgram,
): Promise<ServedCluster> {
  const user = newKey();
  const served = await Promise.all(
    world.hosts().map(async ({name}, index) => {
      const hostKey = newKey();
      const server = await serveHost({
        world,
        host: name,
        hostKey: hostKey.private,
        userKey: user.public,
        connect: forbidsTunnels(name) ? () => 'forbidden' : connectFrom(world, name),
        programs,
      });
      const {address, port} = server;
      const host = {name, address, port, hostKey: hostKey.public, ...placesOn(world, name, index)};
      return {server, host};
    }),
  );
  return {
    hosts: served.map(({host}) => host),
    userKey: user.private,
    async close() {
      await Promise.all(served.map(({server}) => server.close()));
    },
  };
}

/** The containers of a host. In a world without containers, returns those that a bootstrap will create. */
function placesOn(world: World, host: string, index: number): Pick<ServedHost, 'node' | 'monitor'> {
  const {monitor} = world;
  if (world.hosts().every(({name}) => world.containers(name).length === 0)) {
    return {
      node: {container: `pg_node${index + 1}`, port: 5432},
      monitor: monitor.host === host ? {container: monitor.container, port: monitor.port} : undefined,
    };
  }
  const place = (role: 'node' | 'monitor') => {
    const container = world.containers(host).find(each => each.role === role);
    return container === undefined ? undefined : {container: container.name, port: container.port};
  };
  return {node: place('node'), monitor: place('monitor')};
}
