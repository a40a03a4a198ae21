import type {MonitorNode, MonitorReading} from '../snapshot.ts';

/** States in which PostgreSQL is stopped or cannot be reached by design: health "bad" says nothing there. */
export const stoppedByDesign: readonly string[] = [
  'init',
  'wait_standby',
  'join_secondary',
  'demoted',
  'demote_timeout',
  'draining',
  'dropped',
];

/** pg_autoctl reports once a second; one that has not for this long may be gone. Seconds. */
const punctualSeconds = 4;
/** After a change of its state, the next round of health checks has ended by then. Seconds. */
const settledSeconds = 15;

/** The monitor cannot connect to PostgreSQL of this node, whose own pg_autoctl reports that it runs (R26). */
export function isRefused(row: MonitorNode, {reportAge, stateAge}: {reportAge: number; stateAge: number}): boolean {
  return (
    row.health === 'bad' &&
    row.postgresRunning &&
    reportAge <= punctualSeconds &&
    stateAge > settledSeconds &&
    !stoppedByDesign.includes(row.reportedState)
  );
}

/** The nodes about which it is worth asking why. */
export function refusedNodes({nodes}: MonitorReading): readonly MonitorNode[] {
  return nodes.filter(node => isRefused(node, {reportAge: node.reportAgeSeconds, stateAge: node.stateAgeSeconds}));
}
