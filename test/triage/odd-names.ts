import * as fc from 'fast-check';

const pieces = [
  ...['"', "'", '\\', '$$', '$(touch x)', '`', '!', ';', '--', '%s', '.', ',', '=', '  ', ' ', '*'],
  ...[' :drop', '\u202e', '\u001b[2J', 'é', '表', 'A', 'b', '1', 'select'],
];

/** Key words, and generated names that mean something to SQL, a shell or a terminal. `more` are further pieces of those. */
export async function oddNames(count: number, more: readonly string[] = []): Promise<readonly string[]> {
  const generated = fc
    .array(fc.constantFrom(...pieces, ...more), {minLength: 2, maxLength: 5})
    .map(all => `n${all.join('')}z`);
  return [
    ...new Set([
      'user',
      'order',
      'x: `pgaf drop pg_node1`',
      ...more.map(each => `a${each}z`),
      ...(await fc.sample(generated, {numRuns: count})),
    ]),
  ];
}
