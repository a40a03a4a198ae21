import {afterAll, beforeAll, expect, test} from 'vitest';
import {type UpgradeLab, upgradeLab} from '../upgrade/upgrade-lab.ts';
import {besidePool} from './beside-pool.ts';
import {loadRouterImage} from './pooled-lab.ts';
import {soon} from './routed-lab.ts';

const patience = 3_600_000;
let on: UpgradeLab;

beforeAll(async () => {
  on = await upgradeLab({rows: 100});
}, patience);
afterAll(() => on.down());

test(
  'the clients of a pool beside the application wait during an upgrade',
  async () => {
    await on.sql('create table visits (id uuid); grant all on visits to shop');
    const written = async () => Number(await on.sql('select count(*) from visits'));
    await Promise.all([on.done('backup'), loadRouterImage(on.lab, ['vm2'])]);
    await on.done('upgrade', '--to', '17', '--rehearse');
    const beside = besidePool(on.lab, on.file);
    await beside.start();
    const stopCrowd = beside.crowd('insert into visits values (gen_random_uuid())');
    await soon(written).toBeGreaterThan(0);
    await on.done('upgrade', '--to', '17', '--yes');
    await soon(written).toBeGreaterThan(await written());
    const errors = await stopCrowd();
    console.log(`${await written()} rows, and ${errors.length} errors`, [...new Set(errors)]);
    // A statement that is on its way when PostgreSQL stops fails on every port.
    expect(errors.filter(error => !/administrator command|server conn crashed/.test(error))).toEqual([]);
    expect(await on.major()).toBe('17');
  },
  patience,
);
