import * as fc from 'fast-check';
import {describe, expect, test} from 'vitest';
import {parameterMistake, parameterWords} from '../../../source/config/schema/server-parameters.ts';

describe('the value of a PostgreSQL parameter', () => {
  test.each<[string, string, readonly string[] | undefined]>([
    ['search_path', '"$user", public', ['$user', 'public']],
    ['search_path', 'Sales,"Sales" , "a ""b"""', ['sales', 'Sales', 'a "b"']],
    ['search_path', '', []],
    ['search_path', 'a b', undefined],
    ['search_path', '"a', undefined],
    ['search_path', 'a,,b', undefined],
    ['search_path', 'a,', undefined],
    ['session_preload_libraries', '"auto_explain"', ['auto_explain']],
    [
      'shared_preload_libraries',
      'pg_stat_statements, $libdir/My File , "a,b"',
      ['pg_stat_statements', '$libdir/My File', 'a,b'],
    ],
    ['temp_tablespaces', 'Fast', ['fast']],
    // Lists that ALTER SYSTEM does not quote are one literal.
    ['log_destination', 'stderr, csvlog', ['stderr, csvlog']],
    ['datestyle', 'iso, dmy', ['iso, dmy']],
  ])('%s: %s', (name, value, words) => {
    expect(parameterWords(name, value)).toEqual(words);
  });

  test('of a list survives being written as PostgreSQL writes it', async () => {
    const word = fc.string({minLength: 1, unit: fc.constantFrom('a', 'B', '"', "'", ',', ' ', '\\', '$')});
    await fc.assert(
      fc.property(
        fc.array(word, {minLength: 1, maxLength: 4}),
        fc.constantFrom('search_path', 'shared_preload_libraries'),
        (words, name) => {
          const written = words.map(each => `"${each.replaceAll('"', '""')}"`).join(', ');
          expect(parameterWords(name, written)).toEqual(words);
        },
      ),
    );
  });

  test.each([
    ['search_path', 'a b', 'expected names with commas between them, such as "$user", public'],
    [
      'shared_preload_libraries',
      '"a',
      'expected names with commas between them, such as pg_stat_statements, auto_explain',
    ],
    ['shared_preload_libraries', '', 'expected the name of a library: leave the parameter out if there is none'],
    ['search_path', '', undefined],
    ['work_mem', '64MB', undefined],
  ])('%s: %j is refused where PostgreSQL cannot read it', (name, value, mistake) => {
    expect(parameterMistake(name, value)).toBe(mistake);
  });
});
