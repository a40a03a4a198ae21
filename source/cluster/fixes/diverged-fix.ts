import type {Evidence, NodeEvidence} from '../analysis/evidence.ts';
import {isCreatedByPgaf} from '../readings/containers/start-script-revision.ts';
import {advice, type Fix, fixAction} from './fix.ts';

/** A container of pgaf begins a missed rewind within this time, unless it has the start script of an older pgaf. */
const rewindSeconds = 90;

/** The fix for a standby whose data has diverged (R28). A reclone keeps the old data if that has commits of its own. */
export function divergedFix(evidence: Evidence, {name, row, container}: NodeEvidence, primary: string): Fix {
  const reclone = fixAction('reclone', name);
  if (row?.reportedState === 'demoted')
    return `Wait: pg_autoctl rewinds ${name}, or copies the data of ${primary} again`;
  if (row === undefined || !hasMissedRewind(evidence, row.id))
    return advice`Copy the data of ${primary} again, which keeps the commits that only ${name} has: ${reclone}`;
  return isCreatedByPgaf(container) && row.stateAgeSeconds < rewindSeconds
    ? `Wait a minute: ${name} is a former primary, and its container restarts to rewind it`
    : advice`${name} is a former primary that an election kept from being rewound. Copy the data of ${primary} again: ${reclone}`;
}

/** The monitor calls a demoted node to an election, and treats it as an ordinary standby afterwards. */
function hasMissedRewind({snapshot}: Evidence, id: number): boolean {
  const before = snapshot.events.findLast(
    ({nodeId, reportedState}) => nodeId === id && reportedState !== 'report_lsn' && reportedState !== 'join_secondary',
  );
  return before?.reportedState === 'demoted' && before.assignedState === 'report_lsn';
}
