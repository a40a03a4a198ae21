import * as z from 'zod';
import {defaultListen, listenForms, parseListen} from '../listen-address.ts';

/** The key `listen` at the top of the file. */
export function listenSchema() {
  return z
    .union([z.string(), z.int()], {error: `expected ${listenForms}`})
    .refine(value => parseListen(String(value)) !== undefined, {error: `expected ${listenForms}`})
    .exactOptional()
    .describe(
      `Where \`pgaf serve\` answers /metrics, /status and /healthz: ${listenForms}. Default: ${defaultListen}.`,
    );
}
