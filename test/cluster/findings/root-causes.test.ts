import fc from 'fast-check';
import {expect, test} from 'vitest';
import {gatherEvidence} from '../../../source/cluster/analysis/evidence.ts';
import {situationsOf} from '../../../source/cluster/analysis/situation.ts';
import {findingCodes} from '../../../source/cluster/codes/codes.ts';
import {causeTable} from '../../../source/cluster/findings/cause-table.ts';
import {rootCauses} from '../../../source/cluster/findings/root-causes.ts';
import {verdictOf, worseFirst} from '../../../source/cluster/verdict/verdict.ts';
import {cluster, now} from '../example-cluster.ts';

const severities = ['info', 'warning', 'critical'];
const effects = [undefined, 'some', 'all'];
const harms = [
  {severity: 'info'},
  {severity: 'warning'},
  {severity: 'critical'},
  {severity: 'warning', stops: 'some'},
  {severity: 'critical', stops: 'all'},
];

const causesOf = name =>
  [causeTable[name].givesWayTo, causeTable[name].follows].flatMap(causes => Object.values(causes ?? {}).flat());

function found(name, harm = {severity: 'warning'}, number = 1) {
  const title = `${name} ${harm.severity} ${harm.stops} ${number}`;
  const row = findingCodes.includes(name) ? {code: name} : {code: 'no-cause', kind: name};
  return {...row, ...harm, node: `pg_node${number}`, hosts: [`vm${number}`], title, evidence: [title], remedy: 'wait'};
}

/** Most rows have nothing to do with each other, so a case is made of one row, its causes and theirs. */
const family = name => [name, ...causesOf(name).flatMap(each => [each, ...causesOf(each)])];
const anyName = fc.constantFrom(...Object.keys(causeTable));
const findingOf = names =>
  fc.tuple(names, fc.constantFrom(...harms), fc.constantFrom(1, 1, 2)).map(parts => found(...parts));
const findings = anyName.chain(name =>
  fc.uniqueArray(findingOf(fc.oneof({arbitrary: fc.constantFrom(...family(name)), weight: 5}, anyName)), {
    selector: ({title}) => title,
    minLength: 1,
    maxLength: 8,
  }),
);
const runs = {numRuns: 1000};

const evidence = gatherEvidence(cluster({}), now);
const verdictWith = observed => verdictOf(evidence, situationsOf(evidence), rootCauses(observed));
const worst = (all, field, order) => Math.max(...all.map(each => order.indexOf(each[field])));

test('the table has no circle', () => {
  const circles = [];
  const done = new Set();
  const walk = path => {
    const name = path.at(-1);
    if (path.indexOf(name) < path.length - 1) circles.push(path.join(' < '));
    else if (!done.has(name)) for (const cause of causesOf(name)) walk([...path, cause]);
    done.add(name);
  };
  for (const name of Object.keys(causeTable)) walk([name]);
  expect(circles).toEqual([]);
  const sweeping = Object.entries(causeTable).filter(([, row]) => row.replacesAll);
  expect(sweeping.flatMap(([name]) => causesOf(name))).toEqual([]);
});

test('the order in which the rules report does not matter', () => {
  const shuffled = findings.chain(all => fc.tuple(fc.constant(all), fc.shuffledSubarray(all, {minLength: all.length})));
  fc.assert(
    fc.property(shuffled, ([one, other]) => void expect(rootCauses(other)).toEqual(rootCauses(one))),
    runs,
  );
});

test('a further finding never makes the verdict better', () => {
  const writes = [false, null, true];
  fc.assert(
    fc.property(findings, all => {
      const [before, after] = [verdictWith(all.slice(1)), verdictWith(all)];
      expect(worseFirst.indexOf(after.level)).toBeLessThanOrEqual(worseFirst.indexOf(before.level));
      expect(writes.indexOf(after.writable)).toBeLessThanOrEqual(writes.indexOf(before.writable));
    }),
    runs,
  );
});

test('hiding a finding never hides its severity or its effect on writes, and the worst comes first', () => {
  fc.assert(
    fc.property(findings, all => {
      const shown = rootCauses(all);
      expect(worst(shown, 'stops', effects)).toBe(worst(all, 'stops', effects));
      expect(severities.indexOf(shown[0].severity)).toBe(worst(all, 'severity', severities));
    }),
    runs,
  );
});

test('the effect of a symptom reaches the root of a chain, with its evidence', () => {
  const chain = [found('slow-writes', harms[4]), found('meets-limit'), found('near-limit')];
  expect(rootCauses(chain)).toMatchObject([
    {code: 'near-limit', severity: 'critical', stops: 'all', evidence: [chain[2].title, chain[0].title]},
  ]);
  expect(verdictWith(chain)).toMatchObject({level: 'down', writable: false});
});

test('a cause on another node explains nothing, and neither does a note', () => {
  const others = [found('lock-waits', undefined, 2), found('lock-waits', {severity: 'info'})];
  expect(rootCauses([found('slow-writes'), ...others])).toHaveLength(3);
});

test('a finding with advice of its own stays, behind its cause', () => {
  const shown = rootCauses([found('R18'), found('R32'), found('gone-machine')]);
  expect(shown.map(({kind, code}) => kind ?? code)).toEqual(['gone-machine', 'R18', 'R32']);
});

test('a guess is shown only for a symptom that nothing certain explains', () => {
  const guess = {...found('logged-reason'), isGuess: true};
  const kinds = (...others) => rootCauses([guess, ...others]).map(({kind, code}) => kind ?? code);
  expect([kinds(), kinds(found('R12')), kinds(found('R12'), found('R40'))]).toEqual([[], ['logged-reason'], ['R40']]);
});
