import {PassThrough} from 'node:stream';
import {expect, test} from 'vitest';
import {askToKeepPassword} from '../../../source/commands/bootstrap/restored-password.ts';
import {openDialog} from '../../../source/terminal/line-dialog.ts';
import {orders} from '../../bootstrap/fixtures.ts';

const settings = {...orders.settings, database: {name: 'shop', user: 'shop', from: []}};

test.each([
  ['\n', true],
  ['No\n', false],
  ['what\nyes\n', true],
  ['', undefined],
])('after %j, a restore keeps the password: %s', async (typed, keeps) => {
  const input = new PassThrough();
  const answer = askToKeepPassword(settings, () => openDialog(input, new PassThrough(), false));
  input.end(typed);
  expect(await answer).toBe(keeps);
});

test('without a terminal, a restore changes the password as before', async () => {
  expect(await askToKeepPassword(settings, () => undefined)).toBe(false);
});
