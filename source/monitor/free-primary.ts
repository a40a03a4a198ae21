import type {MonitorNode} from '../cluster/servers/monitor-reading.ts';
import {literal} from '../text/quoting.ts';

/** The start of a statement that sets number_sync_standbys to 0 in any state of the primary. The formation's name follows as a literal. */
export const zeroSyncStandbys = 'UPDATE pgautofailover.formation SET number_sync_standbys = 0 WHERE formationid =';

/**
 * Frees a primary that waits for a standby on its way to the state `primary`. The monitor refuses set_formation_number_sync_standbys then, and decides
 * again only when the primary has reached its goal. An unchanged priority gives it the goal apply_settings, from where it is sent to wait_primary.
 */
export function freePrimaryStatement(
  formation: string,
  {name, candidatePriority}: Pick<MonitorNode, 'name' | 'candidatePriority'>,
): string {
  const again = `set_node_candidate_priority(${literal(formation)}, ${literal(name)}, ${candidatePriority})`;
  return `${zeroSyncStandbys} ${literal(formation)}; SELECT pgautofailover.${again}`;
}
