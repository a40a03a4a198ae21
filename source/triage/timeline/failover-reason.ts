import type {AuditEntry} from '../../audit/audit-entries.ts';
import type {FailoverSummary} from './failovers.ts';
import {failoverText} from './monitor-facts.ts';
import {operatorTimeline} from './operator-facts.ts';
import type {TimelineEvent, TimelineSource} from './timeline-event.ts';

/** The summary of a change of the primary. `reason` is the timeline line that explains it, or null if no source does. */
export type ExplainedFailover = FailoverSummary & {reason: string | null};

/** A log message from up to this many milliseconds before writes ended can be the reason why they ended. */
const beforeMs = 15_000;
/** The audit log and the record of an outage may date the same moment this far apart. */
const apartMs = 3000;

/** The sources in which to look for the reason, the one nearest to the cause first. The later ones only notice that a node is gone. */
const witnesses: readonly TimelineSource[] = ['docker', 'PostgreSQL', 'pg_autoctl', 'monitor'];

/** The actions that can ask the monitor to move the primary. */
const moving =
  /^(?:switchover|promote|failover|maintenance-on|outage-begin|drop|reclone|restart|rolling-restart|upgrade|bootstrap.*)$/;
/** The actions that stop the node that they name. */
const stopping = /^(?:container-stop|container-restart|restart|restart-autoctl|drop)$/;

export function reasonOf(
  failover: FailoverSummary,
  lines: readonly TimelineEvent[],
  audit: readonly AuditEntry[],
): string | null {
  const {cause, oldPrimary, from, until} = failover;
  const action = operatorTimeline(audit.filter(entry => hasCaused(entry, failover))).at(-1);
  if (action !== undefined || cause !== 'failover') return action?.text ?? null;
  const signs = lines
    .filter(({at}) => at >= from - beforeMs && at <= (until ?? Number.POSITIVE_INFINITY))
    // The monitor's line that announces the failover is not a reason.
    .filter(({about, tone, text}) => about === oldPrimary && tone === 'bad' && text !== failoverText(about));
  return witnesses.flatMap(witness => signs.filter(({source}) => source === witness))[0]?.text ?? null;
}

/** Whether an action that can have this effect was running when writes ended. */
function hasCaused({line, ended}: AuditEntry, {cause, oldPrimary, from}: FailoverSummary): boolean {
  const at = Date.parse(line.at);
  const [began, over] = ended ? [at - (line.durationSeconds ?? 0) * 1000, at] : [at, at + beforeMs];
  if (line.outcome === 'refused' || from < began - apartMs || from > over + apartMs) return false;
  return cause === 'failover' ? stopping.test(line.action) && line.target === oldPrimary : moving.test(line.action);
}
