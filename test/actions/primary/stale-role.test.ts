import {expect, test} from 'vitest';
import {switchover} from '../../../source/actions/primary/switchover.ts';
import {cluster, situationOf} from '../situation.ts';

test("the checkpoints of a switchover expect the monitor's roles, although psql's last answer is from before a promotion", () => {
  const stale = situationOf(cluster({postgres: {inRecovery: true}}));
  const {steps} = switchover.of({}).plan(situationOf(cluster()));
  expect(steps.filter(({prepares}) => prepares).map(({proof}) => proof?.(stale).forbidden)).toEqual([
    ['role=standby'],
    ['role=primary'],
    ['role=primary'],
    ['role=standby'],
  ]);
});
