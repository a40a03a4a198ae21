import type {PostgresView} from '../model/world.ts';

/** The JSON that the console's seldom statement gives on a simulated server. */
export function seldomReading(view: PostgresView): Record<string, unknown> {
  return {setup_stamp: `${view.startedAt} ${view.inRecovery}`};
}
