import {situationOf} from '../../source/actions/context.ts';
import {assess} from '../../source/cluster/assess.ts';
import type {Snapshot} from '../../source/cluster/snapshot.ts';
import {firstScreen} from '../../source/commands/triage/first-screen.ts';

/** The first screen of triage without styles. */
export function screenText(snapshot: Snapshot, now: number, columns = 80, rows = 24): string {
  const situation = situationOf({snapshot, assessment: assess(snapshot, now), now});
  return firstScreen(situation, {columns, rows}, {unicode: true, colours: 0, attributes: false});
}
