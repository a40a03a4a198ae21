import * as z from 'zod';
import {causeOf, parseAddress} from './address.ts';
import {addressText} from './schema/address-schema.ts';

/** `port` leads to the primary, and `readPort` to the standbys. */
export type RouterPorts = {port: number; readPort: number; pool?: PoolSettings | undefined};

/** The PgBouncer of a router. `size` is the number of its connections to the primary, for each database. */
export type PoolSettings = {port: number; size: number};

/** The HAProxy on each VM. Without `image` it runs the cluster's image. Without `from` it admits the addresses of the databases. */
export type RouterSettings = RouterPorts & {image?: string | undefined; from?: readonly string[] | undefined};

export const usualRouterPorts: RouterPorts = {port: 5000, readPort: 5001};

export const usualPool: PoolSettings = {port: 5002, size: 20};

/** Every port on which a router listens. */
export function portsOf({port, readPort, pool}: RouterPorts): readonly number[] {
  return pool === undefined ? [port, readPort] : [port, readPort, pool.port];
}

export {routerContainer} from '../cluster/readings/containers/router-reading.ts';

/** The schema of `bootstrap.router`. */
export function routerSchema() {
  const port = () => z.int().min(1024).max(65_535);
  return z.strictObject({
    port: port().default(usualRouterPorts.port).describe('The port that leads to the primary.'),
    readPort: port()
      .default(usualRouterPorts.readPort)
      .describe('The port that leads to the standbys, or to the primary if no standby is up to date.'),
    pool: z
      .strictObject({
        port: port().default(usualPool.port).describe('The port of the pool.'),
        size: z
          .int()
          .min(1)
          .max(1000)
          .default(usualPool.size)
          .describe(
            'How many connections each router opens to the primary, for each database. All routers together must fit into max_connections.',
          ),
      })
      .optional()
      .describe(
        'A PgBouncer in each router. Its clients get no error in a switchover. `pool: {}` has the default values.',
      ),
    image: z
      .string()
      .regex(/^\w[\w./:@-]*$/, {error: 'expected the name of an image, as docker pull takes it'})
      .optional()
      .describe(
        "An image with psql and an HAProxy that has Lua. A pool also needs PgBouncer 1.24 and openssl. Default: the cluster's image, or with a pool one that pgaf builds.",
      ),
    from: z
      .array(addressText(routerAddressMistake))
      .min(1)
      .optional()
      .describe('The addresses that the router admits. Default: `from` of the databases.'),
  });
}

/** Why a router cannot admit clients by this address; undefined if it can. HAProxy cannot look up the host name of a client. */
export function routerAddressMistake(from: string): string | undefined {
  const address = parseAddress(from);
  return address.kind === 'name' ? 'expected an address or a network, such as 10.0.5.0/24' : causeOf(address);
}
