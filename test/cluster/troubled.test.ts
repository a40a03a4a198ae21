import {expect, test} from 'vitest';
import {assess} from '../../source/cluster/assess.ts';
import {looks} from './troubled-looks.ts';

test('the same snapshot gives the same findings, in the same order, every time', () => {
  for (const {snapshot, now, findings, verdict} of looks) {
    const again = assess(structuredClone(snapshot), now);
    expect(again.findings).toEqual(findings);
    expect(again.verdict).toEqual(verdict);
  }
});

test('every finding says what shows it, and what to do', () => {
  const all = looks.flatMap(({findings}) => findings);
  expect(all.filter(({evidence, remedy}) => evidence.length === 0 || remedy === '')).toEqual([]);
});
