import {readFileSync, writeFileSync} from 'node:fs';
import {expect} from 'vitest';
import type {Cluster} from './cluster.ts';

/**
 * Expects the text to match recorded/NAME.txt, the output of a real cluster. With PGAF_CONTRACT=record, the lab tests rewrite these files; review the
 * diff afterwards.
 */
export function expectRecorded(cluster: Cluster, name: string, text: string): void {
  const file = new URL(`recorded/${name}.txt`, import.meta.url);
  if (cluster.kind === 'real' && process.env.PGAF_CONTRACT === 'record') writeFileSync(file, text);
  expect(text).toBe(readFileSync(file, 'utf8'));
}
