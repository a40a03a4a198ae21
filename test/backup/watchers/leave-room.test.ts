import fc from 'fast-check';
import {expect, test} from 'vitest';
import type {StoredBackup} from '../../../source/backup/stored-backup.ts';
import {inTheWay} from '../../../source/backup/watchers/leave-room.ts';

function backupOf(bytes: number, isChecked: boolean, index: number): StoredBackup {
  const at = new Date(1e12 - index * 1e8).toISOString();
  return {
    name: at,
    folder: at,
    description: {
      format: 1,
      cluster: 'orders',
      formation: 'default',
      systemIdentifier: '7',
      version: '15.18',
      takenFrom: {node: 'pg_node2', host: 'vm2', role: 'standby'},
      startedAt: at,
      endedAt: at,
      completeUntil: at,
      wal: {timeline: 1, start: '0/1', end: '0/2'},
      files: [{name: 'base.tar', bytes, sha256: ''}],
      verifiedAt: isChecked ? at : null,
    },
  };
}

test('a new backup leaves a fifth of the disk free, and never costs the newest good one', () => {
  const stored = fc.array(fc.tuple(fc.integer({min: 1, max: 100}), fc.boolean()), {maxLength: 8});
  fc.assert(
    fc.property(stored, fc.nat(500), fc.nat(200), (all, freeBytes, bytes) => {
      const backups = all.map(([size, isChecked], index) => backupOf(size, isChecked, index));
      const {doomed, lackingBytes} = inTheWay(backups, {freeBytes, totalBytes: 1000}, bytes);
      const freed = doomed.reduce((sum, each) => sum + (all[backups.indexOf(each)]?.[0] ?? 0), 0);
      expect(doomed).not.toContain(backups[all.findIndex(([, isChecked]) => isChecked)] ?? backups[0]);
      if (lackingBytes === 0) expect(freeBytes + freed - bytes).toBeGreaterThanOrEqual(200);
      if (freeBytes - bytes >= 200 || (lackingBytes > 0 && bytes > 0)) expect(doomed).toEqual([]);
    }),
  );
});
