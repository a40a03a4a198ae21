import fc from 'fast-check';
import {expect, test} from 'vitest';
import type {BootstrapQuestion, BootstrapState} from '../../../source/console/bootstrap/bootstrap-state.ts';
import {screenRoom} from '../../../source/screens/app.tsx';
import {bootstrapFits} from '../../../source/screens/bootstrap/bootstrap-plan.tsx';
import {BootstrapScreen} from '../../../source/screens/bootstrap/bootstrap-screen.tsx';
import {consoleOnSnapshots} from '../../console/console-on-snapshots.ts';
import {at} from '../../snapshots/snapshot.ts';
import {healthy} from '../fixtures/assessments.ts';
import {frameLines} from '../fixtures/frame-text.tsx';
import {show, showRunning} from '../fixtures/show.tsx';
import {seenWithEvents} from '../fixtures/snapshots.ts';
import {consoleState} from '../fixtures/states.ts';

const plan: BootstrapQuestion = {
  ...{phase: 'plan', typed: '', armed: true, refusal: undefined, details: [], later: []},
  matrix: {full: Array.from({length: 9}, (_, index) => `✔ check ${index}`), short: ['✔ 9 checks passed']},
  wrong: ['! vm1: 1.9 GB of memory, 2 GB are recommended'],
  sentences: ['Create the monitor on vm3, then pg_node1, which becomes the primary', 'Create the database orders'],
};
const on = (bootstrap: BootstrapState) =>
  consoleState(seenWithEvents, healthy, {screens: [{name: 'cluster'}, {name: 'bootstrap'}], bootstrap});

test('a plan can be confirmed exactly in the windows that show all of it', () => {
  const sizes = fc.record({columns: fc.integer({min: 50, max: 90}), rows: fc.integer({min: 8, max: 22})});
  fc.assert(
    fc.property(sizes, size => {
      const text = frameLines(on(plan), size).join(' ').replaceAll(/ +/g, ' ');
      if (!bootstrapFits(plan, screenRoom(on(plan), size))) expect(text).not.toContain('press enter');
      else for (const part of [...plan.wrong, ...plan.sentences, 'press enter']) expect(text).toContain(part);
    }),
    {numRuns: 40},
  );
});

test('a plan that is refused keeps the reason in a low window', () => {
  const {lines} = show(on({...plan, refusal: 'Refused: one check failed.'}), <BootstrapScreen />, {
    columns: 80,
    rows: 3,
  });
  expect(lines()).toEqual([' ✔ 9 checks passed', ' … tab shows all of it', ' Refused: one check failed.']);
});

test('what is typed shows, then the nodes and the newest lines, and esc leaves it running', async () => {
  const {running, press} = consoleOnSnapshots({environment: 'production'});
  running.store.setState({screens: on(plan).screens, bootstrap: plan});
  const window = showRunning(running);
  press(...'ord');
  await window.shows(/press enter to start it: ord$/m);
  const lines = Array.from({length: 40}, (_, index) => `${index}.0 s  step ${index}`);
  running.store.setState({bootstrap: {phase: 'running', startedAt: at, endedAt: undefined, outcome: undefined, lines}});
  running.notify('', 'info');
  await window.shows(/Bootstrap running[\s\S]*pg_node3[\s\S]*39\.0 s {2}step 39\n/);
  press('escape');
  await window.hides('step 39');
  expect(window.lines()[0]).toContain('bootstrap running');
});
