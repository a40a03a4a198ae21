import {gatherEvidence} from '../analysis/evidence.ts';
import {groupsOf} from '../analysis/group.ts';
import {loadOf} from '../load/node-load.ts';
import {latest} from '../sample.ts';
import type {Snapshot} from '../snapshot.ts';
import {commitsOf} from '../writes/commits.ts';
import {errorsPerMinute} from './error-facts.ts';

/** A measure of the application's work. `usual` is null until pgaf has watched for a while. */
export type Figure = {
  name: 'commits/s' | 'writes/s' | 'reads/s' | 'ms/write' | 'errors/min' | '% rollbacks';
  now: number;
  usual: number | null;
};

/** The work of the primary and the errors of the whole cluster, as far as pgaf has measured them. */
export function workFigures(snapshot: Snapshot, now: number): readonly Figure[] {
  const evidence = gatherEvidence(snapshot, now);
  const group = groupsOf(evidence).find(({primary}) => primary?.postgres !== undefined);
  if (group?.primary === undefined) return [];
  const {host} = group.primary;
  const {rates, usualRates, usualCommits, writeMs, usualWriteMs} = loadOf(host, now) ?? {};
  const {server} = latest(host?.nodeSetup)?.value ?? {};
  const usualErrors = server && Object.values(server.usualErrors ?? {}).reduce((sum, count) => sum + count, 0);
  const {perSecond, rolledBack} = commitsOf(evidence, group);
  const all = [
    ['commits/s', perSecond, usualCommits],
    ['writes/s', rates?.writes, usualRates?.writes],
    ['reads/s', rates?.reads, usualRates?.reads],
    ['ms/write', writeMs || undefined, usualWriteMs],
    ['errors/min', errorsPerMinute(snapshot), usualErrors],
    ['% rollbacks', rolledBack.fraction > 0 ? 100 * rolledBack.fraction : undefined, undefined],
  ] as const;
  return all.flatMap(([name, value, usual = null]) => (value === undefined ? [] : {name, now: value, usual}));
}
