import * as z from 'zod';

/** The schema of an absolute path on a host. It allows no characters that are special to a shell or to Compose. */
export function hostPath(example: string) {
  return z.string().regex(/^\/[A-Za-z0-9_./-]+$/, {
    error: `expected an absolute path of plain characters, such as ${example}`,
  });
}
