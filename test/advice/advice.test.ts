import {readdirSync, readFileSync} from 'node:fs';
import {afterAll, describe, expect, test} from 'vitest';
import type {Situation} from '../../source/actions/action.ts';
import {actionKinds} from '../../source/actions/registry.ts';
import {assess} from '../../source/cluster/assess.ts';
import {findingCodes} from '../../source/cluster/codes/finding-code.ts';
import {formatFixStep} from '../../source/cluster/fixes/fix.ts';
import {fixOffer} from '../../source/triage/fix-action.ts';
import {possibleActions} from '../../source/triage/possible-actions.ts';
import {actionLines} from '../../source/triage/triage-text.ts';
import {requestOf} from '../actions/request-of.ts';
import {expands, unquotedNames, withOddNames} from '../text/odd-names.ts';
import {playOn} from './follow.ts';
import {harmOf} from './harm.ts';
import {playedRepairs} from './key-repairs.ts';
import {circumstances, situations} from './situations.ts';
import {sqlFlawsIn} from './unsafe-sql.ts';

/** In the same situation with nodes called like `n2 $(touch x)`, no finding and no dialog has a command that would run a part of a name. */
function expectQuotedNames(shown: Situation): void {
  const snapshot = withOddNames(shown.snapshot);
  const situation = {...shown, snapshot, assessment: assess(snapshot, shown.now)};
  const {findings, nodes} = situation.assessment;
  const lines = findings.flatMap(({moves = []}) => moves.map(formatFixStep));
  expect(lines.filter(expands)).toEqual([]);
  const dialogs = actionKinds.flatMap(kind =>
    nodes.map(({name}) => {
      const action = kind.of(requestOf(kind, name));
      const possible = action.available(situation);
      return possible.available ? [action.preflight(situation), action.plan(situation).meaning] : possible;
    }),
  );
  const triage = actionLines(possibleActions(situation), 'pgaf ');
  expect(unquotedNames(JSON.stringify([findings, dialogs, triage]).replaceAll('"', ' '))).toEqual([]);
}

describe('following the first fix of a finding is never worse than doing nothing', () => {
  const cases = [...findingCodes.map(code => [code, code, situations[code]] as const), ...circumstances];
  const repaired = new Set<string>();
  let played = 0;
  // A filter may have left out some cases.
  afterAll(() => expect(played < cases.length ? [] : playedRepairs.filter(code => !repaired.has(code))).toEqual([]));
  test.each(cases)('%s (%s)', async (_what, code, staged) => {
    const idle = await playOn(code, staged, undefined);
    expect(idle.finding.remedy).not.toBe('');
    expectQuotedNames(idle.shown);
    expect(idle.shown.assessment.findings.flatMap(({remedy}) => sqlFlawsIn(remedy))).toEqual([]);
    played += 1;
    if (fixOffer(idle.shown, actionKinds, [idle.finding]).action !== undefined) {
      repaired.add(code);
      expect(playedRepairs).toContain(code);
    }
    for (const [index, {text, condition, moves}] of idle.ways.entries()) {
      const applies = condition === undefined || staged.holds?.test(condition) === true;
      if (!applies || moves.length === 0) continue;
      const followed = await playOn(code, staged, index);
      expect(harmOf(followed, idle, text), text).toEqual([]);
      // If pgaf is mistaken about a healthy cluster, it cannot see that a command has worked.
      if (staged.seen === undefined) expect(followed.refused, text).toEqual([]);
    }
  });
});

test('the comparison finds the harm of bad advice: maintenance of the standbys while the primary is cut off', async () => {
  const idle = await playOn('R30', situations.R30, undefined);
  const followed = await playOn('R30', situations.R30, {
    text: '',
    condition: undefined,
    moves: ['pg_node2', 'pg_node3'].map(name => ({kind: 'repair', fault: `maintenance on ${name}`, words: ''})),
  });
  expect(idle.truth.writesPossible).toBe(true);
  expect(harmOf(followed, idle)).toContain('writes are not possible in the end');
});

test('every code that the source gives to a finding is in the list', () => {
  const folder = new URL('../../source/cluster/', import.meta.url);
  const source = readdirSync(folder, {recursive: true, encoding: 'utf8'})
    .filter(file => /(findings|reasons|flaws)\.ts$/.test(file) && file !== 'findings/findings.ts')
    .map(file => readFileSync(new URL(file, folder), 'utf8'))
    .join('\n');
  const written = new Set([...source.matchAll(/'(R\d\d)'/g)].map(([, code]) => code));
  expect([...written].filter(code => !findingCodes.some(known => known === code))).toEqual([]);
  expect(findingCodes.filter(code => !source.includes(`'${code}'`) && !/^R(09|10)$/.test(code))).toEqual([]);
});
