import {expect, test} from 'vitest';
import {assess} from '../../../source/cluster/assess.ts';
import {overSsh} from '../../cluster/over-ssh.ts';
import {play} from '../../cluster/play.ts';
import {at, snapshot} from '../../snapshots/snapshot.ts';
import {frameLines} from '../fixtures/frame-text.tsx';
import {consoleState} from '../fixtures/states.ts';

test('a standby whose machine is gone is not counted, although PostgreSQL still lists it', () => {
  const headOf = ({snapshot, now, ...assessment}: ReturnType<typeof play>[number]) =>
    frameLines(consoleState(snapshot, assessment, {now}), {columns: 120, rows: 35})[0];
  const seconds = play(['5 poweroff vm2'], 16, overSsh);
  const heads = seconds.map(headOf);
  expect(heads[2]).toContain('2 sync standbys, 1 needed');
  expect(heads.at(-1)).toContain('1 sync standby, 1 needed');
});

test.each([40, 50, 60, 80, 120])('in %i columns a long name gives way to the verdict', columns => {
  const healthy = snapshot();
  const name = 'orders-europe-west-frankfurt-payments-04';
  const heads = [false, true].map(readOnly => {
    const seen = {...healthy, cluster: {...healthy.cluster, name, environment: 'staging', readOnly}};
    return frameLines(consoleState(seen, assess(seen, at)), {columns, rows: 24})[0] ?? '';
  });
  for (const head of heads) expect(head).toMatch(/^ STAGING +orders.*default +HEALTHY .*live/);
  expect(new Set(heads.map(head => head.indexOf('HEALTHY'))).size).toBe(1);
});
