import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {gatherEvidence} from '../../../source/cluster/analysis/evidence.ts';
import {situationsOf} from '../../../source/cluster/analysis/situation.ts';
import type {WeighedFinding} from '../../../source/cluster/assessment.ts';
import {findingCodes} from '../../../source/cluster/codes/finding-code.ts';
import type {FindingKind} from '../../../source/cluster/codes/finding-kind.ts';
import type {CauseRowName} from '../../../source/cluster/findings/cause-table.ts';
import {causeTable} from '../../../source/cluster/findings/cause-table.ts';
import {rootCauses} from '../../../source/cluster/findings/root-causes.ts';
import {verdictOf, worseFirst} from '../../../source/cluster/verdict/verdict.ts';
import {cluster, now} from '../example-cluster.ts';

type Harm = Pick<WeighedFinding, 'severity' | 'stops'>;

const stopsAll = {severity: 'critical', stops: 'all'} as const;
const stopsSome = {severity: 'warning', stops: 'some'} as const;
const severities = ['info', 'warning', 'critical'];
const effects = [undefined, 'some', 'all'];
const harms: readonly Harm[] = [{severity: 'info'}, {severity: 'warning'}, {severity: 'critical'}, stopsSome, stopsAll];

const isRow = (name: string): name is CauseRowName => name in causeTable;
const isKind = (name: CauseRowName): name is FindingKind => !findingCodes.some(code => code === name);
const rowNames = Object.keys(causeTable).filter(isRow);

const causesOf = (name: CauseRowName): CauseRowName[] =>
  [causeTable[name].givesWayTo, causeTable[name].follows].flatMap(causes => Object.values(causes ?? {}).flat());

function found(name: CauseRowName, harm: Harm = {severity: 'warning'}, number = 1): WeighedFinding {
  const title = `${name} ${harm.severity} ${harm.stops} ${number}`;
  const row = isKind(name) ? ({code: 'no-cause', kind: name} as const) : {code: name};
  return {...row, ...harm, node: `pg_node${number}`, hosts: [`vm${number}`], title, evidence: [title], remedy: 'wait'};
}

/** Most rows have nothing to do with each other, so a case is mostly made of one row, its causes and theirs. */
const family = (name: CauseRowName) => [name, ...causesOf(name).flatMap(each => [each, ...causesOf(each)])];
const anyName = fc.constantFrom(...rowNames);
const findings = anyName.chain(name => {
  const names = fc.oneof({arbitrary: fc.constantFrom(...family(name)), weight: 5}, anyName);
  const one = fc.tuple(names, fc.constantFrom(...harms), fc.constantFrom(1, 1, 2)).map(parts => found(...parts));
  return fc.uniqueArray(one, {selector: ({title}) => title, minLength: 1, maxLength: 8});
});
const runs = {numRuns: 1000};

const evidence = gatherEvidence(cluster({}), now);

function verdictWith(observed: readonly WeighedFinding[]) {
  const shown = rootCauses(observed).map(each => ({...each, remedy: 'wait'}));
  return verdictOf(evidence, situationsOf(evidence), shown);
}

const worst = (all: readonly WeighedFinding[], field: keyof Harm, order: readonly unknown[]) =>
  Math.max(...all.map(each => order.indexOf(each[field])));

test('the table of causes has no cycle', () => {
  const circles: string[] = [];
  const done = new Set();
  const walk = (name: CauseRowName, path: readonly CauseRowName[]) => {
    if (path.includes(name)) circles.push([...path, name].join(' < '));
    else if (!done.has(name)) for (const cause of causesOf(name)) walk(cause, [...path, name]);
    done.add(name);
  };
  for (const name of rowNames) walk(name, []);
  expect(circles).toEqual([]);
  expect(rowNames.filter(name => causeTable[name].replacesAll).flatMap(causesOf)).toEqual([]);
});

test('the order in which the rules report does not matter', async () => {
  const shuffled = findings.chain(all => fc.tuple(fc.constant(all), fc.shuffledSubarray(all, {minLength: all.length})));
  await fc.assert(
    fc.property(shuffled, ([one, other]) => void expect(rootCauses(other)).toEqual(rootCauses(one))),
    runs,
  );
});

test('a further finding never makes the verdict better', async () => {
  const writes = [false, null, true];
  await fc.assert(
    fc.property(findings, all => {
      const [before, after] = [verdictWith(all.slice(1)), verdictWith(all)];
      expect(worseFirst.indexOf(after.level)).toBeLessThanOrEqual(worseFirst.indexOf(before.level));
      expect(writes.indexOf(after.writable)).toBeLessThanOrEqual(writes.indexOf(before.writable));
    }),
    runs,
  );
});

test('hiding a finding never hides its severity or its effect on writes, and the worst comes first', async () => {
  await fc.assert(
    fc.property(findings, all => {
      const shown = rootCauses(all);
      expect(worst(shown, 'stops', effects)).toBe(worst(all, 'stops', effects));
      expect(worst(shown.slice(0, 1), 'severity', severities)).toBe(worst(all, 'severity', severities));
    }),
    runs,
  );
});

test('the effect of a symptom reaches the root of a chain, with its evidence', () => {
  const chain = [found('slow-writes', stopsAll), found('meets-limit'), found('near-limit')];
  expect(rootCauses(chain)).toMatchObject([
    {code: 'near-limit', severity: 'critical', stops: 'all', evidence: [chain[2]?.title, chain[0]?.title]},
  ]);
  expect(verdictWith(chain)).toMatchObject({level: 'down', writable: false});
});

test('a cause on another node explains nothing, and neither does a note', () => {
  const others = [found('lock-waits', undefined, 2), found('lock-waits', {severity: 'info'})];
  expect(rootCauses([found('slow-writes'), ...others])).toHaveLength(3);
});

test('a finding with a fix of its own stays, after its cause', () => {
  const shown = rootCauses([found('R18'), found('R32'), found('gone-machine')]);
  expect(shown.map(({kind, code}) => kind ?? code)).toEqual(['gone-machine', 'R18', 'R32']);
});

test('a guess is shown only for a symptom that nothing certain explains', () => {
  const guess: WeighedFinding = {...found('logged-reason'), isGuess: true};
  const kinds = (...others: WeighedFinding[]) => rootCauses([guess, ...others]).map(({kind, code}) => kind ?? code);
  expect([kinds(), kinds(found('R12')), kinds(found('R12'), found('R40'))]).toEqual([[], ['logged-reason'], ['R40']]);
});

test('a PostgreSQL that has stopped is not slow, and a maintenance explains its stop', () => {
  expect(rootCauses([found('slowdown'), found('postgres-down')])).toMatchObject([{code: 'postgres-down'}]);
  expect(rootCauses([found('postgres-down'), found('R47')])).toMatchObject([{code: 'R47'}]);
});
