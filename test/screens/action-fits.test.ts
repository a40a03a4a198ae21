import {expect, test} from 'vitest';
import {actionKinds} from '../../source/actions/registry.ts';
import {openAction} from '../../source/actions/run/action-run.ts';
import {actionRows} from '../../source/screens/action-screen.ts';
import {remedyOffer} from '../../source/triage/remedy-action.ts';
import {play} from '../cluster/play.ts';

/** The longest command that `!` starts is that of a rejoin. */
function rejoin() {
  const last = play(['1 drop pg_node3'], 15).at(-1);
  if (last === undefined) throw new Error('there are seconds');
  const {snapshot, now, verdict, nodes, findings} = last;
  const situation = {snapshot, now, assessment: {verdict, nodes, findings}, docker: new Map()};
  const {action} = remedyOffer(situation, actionKinds);
  if (action === undefined) throw new Error('a finding names the action');
  return {...situation, action: openAction(action, situation, false)};
}

test('a node that was dropped can be brought back in a window of 80x24, also in the demo, which has a row of its own', () => {
  const rows = actionRows(rejoin(), 80, 19, 24);
  const text = rows.map(row => row.map(span => span.text).join('')).join('\n');
  expect(text).toMatch(/^ Rejoin pg_node3/);
  expect(text).toContain(' on vm3: docker run --rm ');
  expect(text).toMatch(/exec pg_autoctl create\s+postgres "\$@"'/);
  expect(text).toContain('press enter to start it');
});

test('a window that is too small says how high it has to be', () => {
  const text = actionRows(rejoin(), 80, 14, 19)
    .map(row => row.map(span => span.text).join(''))
    .join(' ');
  expect(text).toMatch(/at least 60 columns and\s+24\s+rows/);
});
