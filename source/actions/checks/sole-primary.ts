import type {MonitorNode, MonitorReading} from '../../cluster/snapshot.ts';
import type {Check} from '../action.ts';
import {check} from './check.ts';

/**
 * The monitor does not let the only node of a group accept writes when its candidate priority is 0 (group_state_machine.c). pg_autoctl of a
 * primary cannot reach the state that is assigned then, and commits wait for the standby that has left.
 */
export function staysPrimaryAlone({nodes}: MonitorReading, leaving: MonitorNode): readonly Check[] {
  const [last, ...others] = nodes.filter(
    each => each !== leaving && each.group === leaving.group && each.assignedState !== 'dropped',
  );
  if (last === undefined || others.length > 0) return [];
  const {name, candidatePriority} = last;
  const wrong = {
    fault: `${name} would be the only node, with candidate priority 0: the monitor would not let it accept writes`,
    remedy: `:set ${name} priority 50 first`,
  };
  const title = `${name} accepts writes also as the only node`;
  const passes = check(
    'alone',
    candidatePriority !== 0,
    title,
    `its candidate priority is ${candidatePriority}`,
    wrong,
  );
  return [{...passes, absolute: true}];
}
