import {type GuardRefusal, guardRefusals} from '../../cluster/analysis/failover/guard-refusal.ts';
import type {MonitorNode} from '../../cluster/servers/monitor-reading.ts';
import {literal, typedWord} from '../../text/quoting.ts';
import type {Check, Plan, Situation} from '../action.ts';
import {check, warning} from '../checks/check.ts';
import {monitorOf, nodeNamed} from '../checks/cluster-facts.ts';
import {monitorQuery, overruleStatement, withNodesLocked} from '../commands.ts';

/** The promotion that the election guard refuses in the group of this node. */
export function refusalBeside(situation: Situation, name: string): GuardRefusal | undefined {
  const own = nodeNamed(situation, name);
  return own && guardRefusals(monitorOf(situation), situation.snapshot.events).get(own.group);
}

/** The monitor chooses by priority, so another node must not be confirmed. */
export function isSuccessor(successors: readonly MonitorNode[], node: MonitorNode): Check {
  const [next] = successors;
  const isNext = successors.some(({id}) => id === node.id);
  const wrong =
    next === undefined
      ? {fault: 'no healthy standby with a candidate priority above 0 can take over'}
      : {
          fault: `the monitor would promote ${next.name}, and not ${node.name}`,
          remedy: `:finish-election ${typedWord(next.name)}`,
        };
  return {...check('successor', isNext, `the monitor may choose ${node.name}`, '', wrong), absolute: true};
}

/** `pgaf repair --yes` does not pass a check with this id, unless the finding is named. */
export function overruleWarning(awaited: MonitorNode): Check {
  return warning('decision', false, 'the election guard allows a promotion', '', {
    fault: `this overrules the election guard: ${awaited.name} may have the only copy of acknowledged commits`,
    remedy: `nothing is lost if ${awaited.name} takes part in the election instead`,
  });
}

/** Lets the election go on without the awaited node, unless that has reported another state since. */
export function overrulePlan(situation: Situation, {awaited, successors}: GuardRefusal, name: string): Plan {
  const {id, reportedState, assignedState} = awaited;
  const isStillAway = `nodeid = ${id} AND reportedstate = ${literal(reportedState)} AND goalstate = ${literal(assignedState)}`;
  const step = monitorQuery(situation, withNodesLocked(overruleStatement(isStillAway)));
  return {
    meaning: [
      `${successors.map(each => each.name).join(' or ') || name} becomes the primary`,
      `acknowledged commits that only ${awaited.name} has are lost`,
      `${awaited.name} needs a rewind or a new copy if it has any`,
    ],
    steps: step === undefined ? [] : [{...step, title: 'Overrule the election guard'}],
    confirmation: name,
    usualSeconds: 15,
    budgetSeconds: 180,
  };
}
