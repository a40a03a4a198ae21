import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {changeCommand, withoutValues} from '../../../source/cluster/load/statement-text.ts';

test('a session and pg_stat_statements give the same text', () => {
  const typed = `select "a 1", t2.b -- why\n  from t2 /* c */ where c = 'it''s' and d > 1.5e3 and e = $x$ 'y' $x$;`;
  expect(withoutValues(typed)).toBe('select "a 1", t2.b from t2 where c = ? and d > ? and e = ?');
  expect(withoutValues('select "a 1", t2.b from t2 where c = $1 and d > $2 and e = $3')).toBe(withoutValues(typed));
});

test('a normalized statement has no literal value, wherever it is truncated', async () => {
  const value = fc
    .array(fc.constantFrom('ZZ', "'", '\\', '"', '--', '/*', '$', '\n', ' '))
    .map(parts => `${parts.join('')}ZZ`);
  const quoted = fc.oneof(
    value.map(text => `'${text.replaceAll("'", "''")}'`),
    value.map(text => `E'${text.replaceAll(/['\\]/g, '\\$&')}'`),
    value.map(text => `$tag$${text}$tag$`),
  );
  await fc.assert(
    fc.property(fc.array(quoted, {minLength: 1}), fc.nat(200), (values, length) => {
      expect(withoutValues(`insert into t values (${values.join(', ')})`.slice(0, length))).not.toContain('Z');
    }),
  );
});

test.each([
  ['drop index concurrently i', 'DROP INDEX'],
  ['CREATE UNIQUE INDEX i on t (a)', 'CREATE INDEX'],
  ['create or replace function f()', 'CREATE FUNCTION'],
  ['alter system set work_mem = ?', 'ALTER SYSTEM'],
  ['truncate t', 'TRUNCATE'],
  ['create temporary table t (a int)', undefined],
  ['select created from t', undefined],
])('%s is the change %s', (text, command) => {
  expect(changeCommand(text)).toBe(command);
});
