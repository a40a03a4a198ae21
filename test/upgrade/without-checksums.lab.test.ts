import {expect, test} from 'vitest';
import {enableChecksumsScript} from '../../source/postgres/enable-checksums.ts';
import {startTimes} from '../bootstrap/quick/quick-lab.ts';
import {primaryOf} from '../lab/clients/witness.ts';
import {patience, recoveryLab} from '../recovery/recovery-lab.ts';

// This release creates a cluster without data checksums, and without a limit for its replication slots.
const {cluster, status, type, expectWhole} = recoveryLab('d1d867d9');
const limits = {timeout: patience};

const sql = async (statements: string) => cluster().ask(await primaryOf(cluster().lab), statements);

const slotLimit = 'show max_slot_wal_keep_size';

test('apply limits the replication slots, and restarts no PostgreSQL', limits, async () => {
  expect(await sql(slotLimit)).toBe('-1');
  const before = await startTimes(cluster().lab);
  expect(before).not.toContain('');
  await type('apply', '--yes');
  expect(await startTimes(cluster().lab)).toEqual(before);
  for (const node of cluster().lab.nodes) expect(await cluster().ask(node, slotLimit)).toMatch(/^\d+[MG]B$/);
});

test('a rolling change turns on data checksums, and no switchover runs while the nodes differ', limits, async () => {
  const {lab, ask, pgaf} = cluster();
  await type('apply', '--rolling', '--yes');
  await expectWhole();
  const onAll = () => Promise.all(lab.nodes.map(node => ask(node, 'show data_checksums')));
  expect(await onAll()).toEqual(['off', 'off', 'off']);
  const primary = await primaryOf(lab);
  const first = lab.nodes.find(({name}) => name !== primary.name) ?? expect.unreachable();
  // As after a run that was interrupted behind its first node.
  await type('maintenance', 'on', first.name, '--yes');
  await lab.dockerExec(first.host, first.container, ['sh', '-c', enableChecksumsScript]);
  await type('maintenance', 'off', first.name, '--yes');
  expect(await pgaf('promote', first.name, '--yes')).toMatchObject({
    exitCode: 4,
    stderr: expect.stringContaining('--checksums'),
  });

  await type('rolling-restart', '--checksums', '--yes');
  expect(await onAll()).toEqual(['on', 'on', 'on']);
  for (const {host, container} of lab.nodes) {
    const readAll = [
      'sh',
      '-c',
      'pg_basebackup --pgdata=- --format=tar --wal-method=none --checkpoint=fast >/dev/null',
    ];
    expect(await lab.dockerExec(host, container, readAll)).toMatchObject({exitCode: 0});
  }
  await expectWhole();
  expect((await status()).findings).not.toContainEqual(expect.objectContaining({code: 'no-checksums'}));
});
