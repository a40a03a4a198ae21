import {expect, test} from 'vitest';
import {actionKinds} from '../../source/actions/registry.ts';
import {act} from '../../source/cluster/remedies/remedy.ts';
import {bindings} from '../../source/console/keys/bindings.ts';
import {withChosenKeys} from '../../source/console/keys/key-map.ts';
import {footerText} from '../../source/screens/footer.ts';
import {createStyle} from '../../source/terminal/style.ts';
import {degraded} from './fixtures/assessments.ts';
import {partlyDown} from './fixtures/snapshots.ts';
import {consoleState} from './fixtures/states.ts';

const appearance = {style: createStyle(0, false), unicode: true, timeOfDay: () => '', day: () => ''};

test('the footer has the chosen keys, also while a finding is selected', () => {
  const chosen = withChosenKeys(bindings, actionKinds, {logs: ['o']});
  if (!chosen.ok) throw new Error(chosen.problem.message);
  const [first, ...others] = degraded.findings;
  if (first === undefined) throw new Error('there are findings');
  const named = {...first, moves: [act('maintenance-on', 'pg_node2')]};
  const state = consoleState(partlyDown, {...degraded, findings: [named, ...others]}, {bindings: chosen.value});
  const selected = {...state, chosenFinding: {key: '', index: 0}};
  expect(footerText(state, 120, appearance)).toContain('o logs');
  expect(footerText(selected, 120, appearance)).toContain('enter explain  ! start its action  o logs');
  expect(footerText(state, 120, appearance)).toContain('! start its action');
});

test('! is not among the keys while it starts nothing', () => {
  const state = consoleState(partlyDown, degraded);
  for (const screens of [[], [{name: 'triage', scroll: 0}]] as const)
    expect(footerText({...state, screens}, 120, appearance)).not.toContain('!');
  expect(footerText({...state, chosenFinding: {key: '', index: 0}}, 120, appearance)).not.toContain('!');
});
