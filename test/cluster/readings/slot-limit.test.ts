import {expect, test} from 'vitest';
import {withConfiguredSlotLimit} from '../../../source/cluster/readings/disk/slot-limit.ts';

test.each([
  ['raised', '9000MB', '64MB'],
  ['raised before', '8000MB', '64MB'],
  ['set by a person since', '1GB', '1GB'],
])('apply sees the configured max_slot_wal_keep_size if the value is %s', (_, value, configured) => {
  const parameters = new Map([
    ['max_slot_wal_keep_size', value],
    ['pgaf.slot_limit', '64MB,8000MB,9000MB'],
  ]);
  expect([...withConfiguredSlotLimit(parameters)]).toEqual([['max_slot_wal_keep_size', configured]]);
});
