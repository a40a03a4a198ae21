import {type Duplex, duplexPair} from 'node:stream';
import type {ConnectFromHost} from '../host-server/tunnels.ts';
import type {World} from '../model/world.ts';
import {serveMonitor} from '../monitor-server/serve-monitor.ts';

/** Routes the outgoing connections of a simulated host. Only the monitor accepts connections, under any name of its host. */
export function connectFrom(world: World, host: string): ConnectFromHost {
  return (address, port) => {
    const target = hostAt(world, host, address);
    if (target === undefined) return 'silent';
    if (world.path(host, target).state !== 'open') return 'silent';
    const {monitor} = world;
    if (target !== monitor.host || port !== monitor.port) return 'refused';
    if (!monitor.answers() && !monitor.recovers()) return 'refused';
    return monitorStream(world, host, target);
  };
}

/** Opens a connection to the simulated monitor. It ends when the network between the two hosts is cut. */
function monitorStream(world: World, from: string, to: string): Duplex {
  const [near, far] = duplexPair();
  near.on('error', () => undefined).once('close', () => far.destroy());
  far.once('close', () => near.destroy());
  serveMonitor(world, far);
  if (from === to) return near;
  const unlisten = world.listen(happening => {
    if (happening.kind === 'host' && world.path(from, to).state !== 'open') near.destroy();
  });
  near.once('close', unlisten);
  return near;
}

function hostAt(world: World, from: string, address: string): string | undefined {
  const named = world.hosts().find(host => host.name === address || host.address === address)?.name;
  if (named !== undefined) return named;
  return address === 'localhost' || address === '::1' || address.startsWith('127.') ? from : undefined;
}
