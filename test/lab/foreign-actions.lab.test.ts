import {expect, it} from 'vitest';
import {runPgaf} from '../commands/run-pgaf.ts';
import {followsAdvice} from './advice-on-any-cluster.ts';
import {behavesAsLab, isSafeWithPgaf} from './any-cluster.ts';
import {inNode, restartStandby} from './faults/stale-timeline.ts';
import {labOfShape} from './shared-lab.ts';

const lab = labOfShape('foreign');

it('the pg_autoctl of a `create postgres --run` is restarted only from the second start of its container on', async () => {
  const row = (await lab().showState()).find(each => each.current_group_state === 'secondary');
  const node = row && lab().nodeOf(row);
  if (row === undefined || node === undefined) throw new Error('the lab has no standby');
  const restart = () => runPgaf('restart-autoctl', row.nodename, '--yes', '--config', lab().configFile);
  const postmaster = () => inNode(lab(), node, 'pgrep -o -x postgres');
  const first = await restart();
  expect([first.exitCode, first.stderr]).toEqual([4, expect.stringContaining('has run since it created')]);
  await restartStandby(lab(), node);
  const before = await postmaster();
  const {exitCode, stderr} = await restart();
  expect(exitCode, stderr).toBe(0);
  await lab().restore();
  expect(await postmaster()).toBe(before);
});

behavesAsLab(lab);
isSafeWithPgaf(lab);
followsAdvice(lab, fault => fault !== 'a killed primary');
