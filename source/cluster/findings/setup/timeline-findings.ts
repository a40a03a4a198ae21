import {fewNames} from '../../../text/words.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import type {RuleFinding} from '../../assessment.ts';
import {advice, fixAction, joinFixes} from '../../fixes/fix.ts';
import {holdsStaleTimeline, restartsOnSignal} from '../../readings/containers/keeper-process.ts';
import {latest} from '../../sample.ts';
import {serverOf} from '../../setup/flaws.ts';

/** Reports the nodes whose pg_autoctl holds an old timeline. The primary comes first, because a stop of its PostgreSQL brings the fault out. */
export function timelineFindings({nodes, snapshot}: Evidence): readonly RuleFinding[] {
  // With two nodes the monitor holds no election.
  if (nodes.length < 3) return [];
  // Nobody knows whether another version has this fault, and the fix could fail it over.
  if (!restartsOnSignal('node-active', latest(snapshot.monitor)?.value.version)) return [];
  const stale = nodes
    .filter(node => holdsStaleTimeline(serverOf(node)?.setup.keeper))
    .toSorted((one, other) => Number(one.postgres?.inRecovery) - Number(other.postgres?.inRecovery));
  const [first] = stale;
  if (first === undefined) return [];
  const restarts = stale.slice(0, 3).map(({name}) => [fixAction('restart-autoctl', name)]);
  return [
    {
      code: 'stale-timeline',
      severity: 'info',
      node: first.name,
      title: `pg_autoctl holds an old timeline, so an election can get stuck: ${fewNames(stale.map(({name}) => name))}`,
      evidence: [
        'pg_autoctl started before the last failover, and reports the timeline of its start while PostgreSQL is down',
        'if PostgreSQL stops on such a primary, nobody may be able to write until the election is repaired (R09)',
      ],
      remedy: advice`Restart pg_autoctl; PostgreSQL keeps running: ${joinFixes(restarts, ', then ')}`,
    },
  ];
}
