import * as z from 'zod';
import {defaultListen, listenForms, parseListen} from '../listen-address.ts';

/** The schema of the top-level key `listen`. */
export function listenSchema() {
  return z
    .union([z.string(), z.int()], {error: `expected ${listenForms}`})
    .refine(value => parseListen(String(value)) !== undefined, {error: `expected ${listenForms}`})
    .exactOptional()
    .describe(
      `Where \`pgaf serve\` answers /metrics, /status and /healthz: ${listenForms}. Default: ${defaultListen}.`,
    );
}
