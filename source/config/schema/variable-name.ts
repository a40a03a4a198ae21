import * as z from 'zod';

export function variableName(example: string) {
  return z
    .string()
    .regex(/^[A-Za-z_][A-Za-z0-9_]*$/, {error: `expected the name of an environment variable, such as ${example}`});
}
