import {isIP} from 'node:net';
import * as z from 'zod';

/** `port` leads to the primary, and `readPort` to the standbys. */
export type RouterPorts = {port: number; readPort: number};

/** The HAProxy on each VM. Without `image` it runs the cluster's image. Without `from` it admits the addresses of the databases. */
export type RouterSettings = RouterPorts & {image?: string | undefined; from?: readonly string[] | undefined};

export const usualRouterPorts: RouterPorts = {port: 5000, readPort: 5001};

/** The name of a router's container, which is the same on every machine. */
export function routerContainer({name}: {name: string}): string {
  return `${name}_router`;
}

/** The schema of `bootstrap.router`. */
export function routerSchema() {
  const port = () => z.int().min(1024).max(65_535);
  return z.strictObject({
    port: port().default(usualRouterPorts.port).describe('The port that leads to the primary.'),
    readPort: port()
      .default(usualRouterPorts.readPort)
      .describe('The port that leads to the standbys, or to the primary if no standby is up to date.'),
    image: z
      .string()
      .regex(/^\w[\w./:@-]*$/, {error: 'expected the name of an image, as docker pull takes it'})
      .optional()
      .describe("An image with psql and an HAProxy that has Lua. Default: the cluster's image."),
    from: z
      .array(z.string().refine(isRoutable, {error: 'expected an address or a network, such as 10.0.5.0/24'}))
      .min(1)
      .optional()
      .describe('The addresses that the router admits. Default: `from` of the databases.'),
  });
}

/** Whether HAProxy can match clients against this pg_hba.conf address. HAProxy cannot look up the host name of a client. */
export function isRoutable(from: string): boolean {
  const [, address = '', bits = '0'] = /^([^/]+)(?:\/(\d{1,3}))?$/.exec(from) ?? [];
  const kind = isIP(address);
  return ['all', 'samenet', 'samehost'].includes(from) || (kind !== 0 && Number(bits) <= (kind === 4 ? 32 : 128));
}
