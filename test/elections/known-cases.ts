import type {MonitorEvent} from './monitor/table.ts';
import type {PlayedSchedule} from './play.ts';

const hasWon = ({goal}: MonitorEvent) => /^(fast_forward|prepare_promotion|stop_replication)$/.test(goal);

/** The last event of each other node, before the event at an index. */
function othersBefore(events: readonly MonitorEvent[], index: number): readonly MonitorEvent[] {
  const last = new Map(events.slice(0, index).map(event => [event.id, event]));
  return [...last.values()].filter(({id}) => id !== events[index]?.id);
}

type Decision = (event: MonitorEvent, others: readonly MonitorEvent[]) => boolean;

const decisions: Record<string, Decision> = {
  'two winners': (event, others) => hasWon(event) && others.some(hasWon),
  'a promotion without an election': ({reported, goal}, others) =>
    reported === 'secondary' && goal === 'prepare_promotion' && others.length > 1,
  'a loser returns to the old primary': ({reported, goal}, others) =>
    reported === 'report_lsn' && goal === 'secondary' && others.some(hasWon),
};

/** The wrong decisions in a schedule that has lost a commit or had two primaries. The search itself knows nothing of them. */
export function wrongDecisions({violations, events}: PlayedSchedule): readonly string[] {
  if (!violations.has('lost commit') && !violations.has('two primaries')) return [];
  return Object.entries(decisions)
    .filter(([, isWrong]) => events.some((event, index) => isWrong(event, othersBefore(events, index))))
    .map(([name]) => name);
}
