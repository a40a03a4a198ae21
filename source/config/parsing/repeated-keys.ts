import {type Document, isScalar, visit} from 'yaml';

/**
 * Where a key stands that its mapping already has. The YAML library would compare each key with all others, which takes minutes in a file
 * that is large by mistake.
 */
export function repeatedKeys(document: Document): number[] {
  const offsets: number[] = [];
  visit(document, {
    Map(_, {items}) {
      const seen = new Set<unknown>();
      for (const {key} of items) {
        if (!isScalar(key)) continue;
        if (seen.has(key.value)) offsets.push(key.range?.[0] ?? 0);
        seen.add(key.value);
      }
    },
  });
  return offsets;
}
