import {expect, test} from 'vitest';
import {statementErrors} from '../../source/cluster/codes/statement-errors.ts';
import {driverErrors, serverRefusals} from '../../source/explanations/connection-errors.ts';
import {explainedCodes} from '../../source/explanations/explained-codes.ts';
import {sqlFlawsIn} from './unsafe-sql.ts';

test('the SQL of every explanation has a lock_timeout, can be repeated, and quotes its names', () => {
  const steps = [
    ...[...explainedCodes(), ...driverErrors, ...serverRefusals].flatMap(({whatToDo}) => whatToDo),
    ...statementErrors.map(({advice}) => advice),
  ];
  expect(steps.flatMap(sqlFlawsIn)).toEqual([]);
});

test.each([
  ['Change it: `alter table "TABLE" set logged`', 'no lock_timeout'],
  ["Type, on vm1: docker exec db psql -c 'grant insert on orders to web'", 'no lock_timeout'],
  ["Change it: `set lock_timeout = '2s'; alter table TABLE set logged`", 'a name without quotes'],
  ["Promote it: `set lock_timeout = '2s'; select pg_promote()`", 'it cannot be repeated'],
])('the check of SQL refuses %s', (text, flaw) => {
  expect(sqlFlawsIn(text)).toEqual([expect.stringContaining(flaw)]);
});
