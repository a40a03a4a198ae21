import {afterAll, expect, test} from 'vitest';
import {places, restore, upgrade} from './lifecycle.ts';
import {type UpgradeLab, upgradeLab} from './upgrade-lab.ts';

// One story, in order. It builds no image; extensions.lab.test.ts is its long form.
const patience = {timeout: 1_200_000};
let on: UpgradeLab;
let sold: readonly number[] = [];

afterAll(() => on.down());

test('a bootstrap creates the extensions of the list', patience, async () => {
  on = await upgradeLab({rows: 1000, extensions: ['hstore']});
  expect(await on.sql(`${places}; select id from place where tags @> 'number => 7'`)).toBe('7');
});

test('an upgrade to 17 keeps every row', patience, async () => {
  sold = [...on.writer.acknowledged];
  await upgrade(on);
});

test('a restore creates the deleted cluster again', patience, () => restore(on, sold));
