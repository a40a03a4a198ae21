import type {AuditEntry} from '../../audit/audit-entries.ts';
import type {PlannedActionMemory} from './memory.ts';

/** What the audit log has of the planned work. `reading`: its answer is still to come. */
export type RecordedActions = readonly AuditEntry[] | 'reading';

/** Reads everybody's actions since a time of the machine's clock. A log that cannot be read has none. */
export type ActionLogReader = (since: number) => Promise<readonly AuditEntry[]>;

/** How long an alert waits for an action's outcome. The action syncs the disks before it records that, and busy VMs are slow to send their log. */
export const outcomeMs = 60_000;
const againMs = 2000;
/** The clock of the operator's machine may be this far behind. */
const skewMs = 60_000;

/** Returns a function that is called with every assessment. It reads the audit log only after planned work has released its lock. */
export function followActions(
  read: ActionLogReader | undefined,
): (planned: PlannedActionMemory | undefined, at: number, now: number) => RecordedActions {
  let known: {endedAt: number; entries: RecordedActions} | undefined;
  let nextAt = 0;
  return (planned, at, now) => {
    if (read === undefined || planned?.by === null) return [];
    if (planned?.endedAt === undefined) return 'reading';
    if (known?.endedAt !== planned.endedAt) known = {endedAt: planned.endedAt, entries: 'reading'};
    const asked = known;
    if (at >= nextAt) {
      nextAt = Number.POSITIVE_INFINITY;
      void read(now - (at - planned.beganAt) - skewMs).then(entries => {
        // The log never shrinks, so a shorter answer is one that the VMs have failed to give.
        if (asked.entries === 'reading' || entries.length >= asked.entries.length) asked.entries = entries;
        nextAt = at + againMs;
      });
    }
    return asked.entries;
  };
}

/** The newest run of each piece of the work. The lock on the monitor has only the beginning of a long title, in ASCII. */
export function runsOf({works = []}: PlannedActionMemory, entries: readonly AuditEntry[]): readonly AuditEntry[] {
  const begun = entries.filter(({line}) => line.outcome !== 'refused');
  const titleOf = ({line}: AuditEntry) => line.title.replaceAll(/[^\x20-\x7e]/gu, '?');
  const runs = works.flatMap(
    work =>
      begun.findLast(each => titleOf(each) === work) ?? begun.findLast(each => titleOf(each).startsWith(work)) ?? [],
  );
  return [...new Set(runs)];
}
