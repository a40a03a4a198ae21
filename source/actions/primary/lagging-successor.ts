import {formatPossibleLoss, type LagBarrier, lagBarrier} from '../../cluster/analysis/failover/lag-barrier.ts';
import {isGuarded} from '../../cluster/analysis/monitor/guard-state.ts';
import {formatLsn} from '../../cluster/lsn.ts';
import type {MonitorNode} from '../../cluster/servers/monitor-reading.ts';
import type {Check, Plan, Situation} from '../action.ts';
import {warning} from '../checks/check.ts';
import {monitorOf, nodeNamed} from '../checks/cluster-facts.ts';
import {monitorQuery, overruleStatement, withNodesLocked} from '../commands.ts';
import {isSuccessor, overruleWarning} from './overrule-guard.ts';

/** The lag that prevents a failover in the group of this node. */
export function barrierBeside(situation: Situation, name: string): LagBarrier | undefined {
  const [reading, own] = [monitorOf(situation), nodeNamed(situation, name)];
  const nodes = reading?.nodes.filter(({group}) => group === own?.group) ?? [];
  return reading && lagBarrier(nodes, reading.formation.numberSyncStandbys, reading.settings.promoteWalLogThreshold);
}

export function lagChecks(situation: Situation, barrier: LagBarrier, node: MonitorNode): readonly Check[] {
  const {successors, risk, lost} = barrier;
  return [
    isSuccessor(successors, node),
    ...(overrules(situation, barrier) ? [overruleWarning(lost)] : []),
    warning('synchronous', risk === undefined, 'commits waited for a standby', '', {
      fault: `acknowledged commits can be lost: ${risk}`,
      remedy: `nothing is lost if ${lost.name} comes back instead`,
    }),
  ];
}

/** The election guard would refuse next what the monitor refuses now. */
function overrules(situation: Situation, {risk}: LagBarrier): boolean {
  return risk !== undefined && isGuarded(monitorOf(situation));
}

/** Gives the lost primary the LSN of the newest standby, as the repair `lagging-standbys` does. The monitor then fails over by its own rules. */
export function lagPlan(situation: Situation, barrier: LagBarrier, name: string): Plan {
  const {lost, newest, successors} = barrier;
  // The person has accepted the loss of this much WAL, and a later report may show more.
  const isUnchanged = `nodeid = ${lost.id} AND reportedlsn = '${formatLsn(lost.lsn)}'`;
  const statements = [
    ...(overrules(situation, barrier) ? [overruleStatement(isUnchanged)] : []),
    `UPDATE pgautofailover.node SET reportedlsn = '${formatLsn(newest.lsn)}' WHERE ${isUnchanged}`,
  ];
  const step = monitorQuery(situation, withNodesLocked(statements.join('; ')));
  return {
    meaning: [
      `${successors.map(each => each.name).join(' or ')} becomes the primary`,
      formatPossibleLoss(barrier),
      `${lost.name} is rewound when it returns`,
    ],
    steps: step === undefined ? [] : [{...step, title: 'Let the monitor disregard the lag'}],
    confirmation: name,
    usualSeconds: 15,
    budgetSeconds: 180,
  };
}
