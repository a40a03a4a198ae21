import {type Evidence, gatherEvidence} from '../analysis/evidence.ts';
import {type Group, groupsOf} from '../analysis/group.ts';
import {loadOf} from '../load/node-load.ts';
import {latest} from '../sample.ts';
import type {Snapshot} from '../snapshot.ts';
import {commitsOf} from '../writes/commits.ts';
import {errorsPerMinute} from './error-facts.ts';
import {isUnusual, type TriageFact} from './fact.ts';

/** A measure of the application's work. `usual` is null until pgaf has watched for a while. */
export type WorkloadFigure = {
  name: 'commits/s' | 'writes/s' | 'reads/s' | 'ms/write' | 'errors/min' | '% rollbacks';
  now: number;
  usual: number | null;
};

/** The work of the primary and the errors of the whole cluster, as far as pgaf has measured them. */
export function workFigures(snapshot: Snapshot, now: number): readonly WorkloadFigure[] {
  const evidence = gatherEvidence(snapshot, now);
  const group = groupsOf(evidence).find(({primary}) => primary?.postgres !== undefined);
  if (group?.primary === undefined) return [];
  const {host} = group.primary;
  const {rates, usualRates, usualCommits, writeMs, usualWriteMs} = loadOf(host, now) ?? {};
  const {server} = latest(host?.nodeSetup)?.value ?? {};
  const usualErrors = server && Object.values(server.usualErrors ?? {}).reduce((sum, count) => sum + count, 0);
  const {rolledBack} = commitsOf(evidence, group);
  const all = [
    ['commits/s', meanCommitRate(evidence, group), usualCommits],
    ['writes/s', rates?.writes, usualRates?.writes],
    ['reads/s', rates?.reads, usualRates?.reads],
    ['ms/write', writeMs || undefined, usualWriteMs],
    ['errors/min', errorsPerMinute(snapshot), usualErrors],
    ['% rollbacks', rolledBack.fraction > 0 ? 100 * rolledBack.fraction : undefined, undefined],
  ] as const;
  return all.flatMap(([name, value, usual = null]) => (value === undefined ? [] : {name, now: value, usual}));
}

/** The commits in a second, over the last samples of the load. A single second says little about an irregular application. */
export function meanCommitRate(evidence: Evidence, group: Group): number | undefined {
  const {perSecond, rolledBack} = commitsOf(evidence, group);
  const ended = loadOf(group.primary?.host, evidence.now)?.commits ?? perSecond;
  // The rate counts transaction IDs, less the rollbacks that the statistics show. Reads hide those there.
  const share = Math.max(...(group.primary?.postgres?.work?.shares ?? [1]));
  const unseen = share === 0 ? 1 : Math.min(1, (1 - rolledBack.fraction) / share);
  return ended && ended * unseen;
}

/** A figure stands out if it is this many times its usual value, or that part of it, and if the difference is not tiny. */
const notable = {times: 3, difference: 3, milliseconds: 20};

export function trendOf({name, now, usual}: WorkloadFigure): '↑' | '↓' | '' {
  const least = name === 'ms/write' ? notable.milliseconds : notable.difference;
  if (usual === null || Math.abs(now - usual) < least) return '';
  return now >= notable.times * usual ? '↑' : now * notable.times <= usual ? '↓' : '';
}

/** Whether pgaf may say that it has found no problem. */
export function isAllUsual(facts: readonly TriageFact[], figures: readonly WorkloadFigure[]): boolean {
  return !facts.some(isUnusual) && figures.every(each => trendOf(each) === '');
}
