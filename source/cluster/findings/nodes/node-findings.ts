import {duration} from '../../../text/duration.ts';
import {singleQuoteWord} from '../../../text/quoting.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import {formatState} from '../../analysis/failover/change.ts';
import {onlyKeeperIsSilent, silentAfterSeconds} from '../../analysis/failover/countdown.ts';
import {inMaintenance} from '../../analysis/failover/election.ts';
import {isConnected, isReadyStandby} from '../../analysis/failover/fault-tolerance.ts';
import {isPossible, knowsEdgesOf} from '../../analysis/failover/state-transitions.ts';
import {type GroupNode, isReporting} from '../../analysis/group.ts';
import {partitionedHost, unheardBy} from '../../analysis/hosts/network-partition.ts';
import {refusesHealthCheck, stoppedByDesign} from '../../analysis/monitor/health-check.ts';
import {isPrimaryCalledStandby, isStandbyCalled} from '../../analysis/monitor/outdated-monitor.ts';
import {whyKeeperHangs} from '../../analysis/nodes/hung-keeper.ts';
import {refusesSessions} from '../../analysis/replication/writable.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import type {RuleFinding} from '../../assessment.ts';
import {whyNoStream} from '../../causes/no-stream.ts';
import {lastErrorLine} from '../../causes/node-errors.ts';
import {dropIfLost} from '../../fixes/drop-fix.ts';
import {execCommand, readLogFix} from '../../fixes/exec-command.ts';
import {advice, asConditional, asSentence, fixAction, fixCommand, inspectionCommand} from '../../fixes/fix.ts';
import {fixToRestoreNode} from '../../fixes/restore-node.ts';
import {nextStandbyLoss} from '../../verdict/fatal-loss.ts';
import {nodeFacts} from '../../verdict/node-facts.ts';
import {refusedFinding} from './refused-findings.ts';

type Rule = (
  node: GroupNode,
  evidence: Evidence,
  situation: GroupSituation,
) => (Omit<RuleFinding, 'node' | 'evidence'> & {evidence?: readonly string[]}) | undefined;

/** Reports what the monitor's rows show to be wrong with the nodes. */
export function nodeFindings(evidence: Evidence, situation: GroupSituation): readonly RuleFinding[] {
  const {group} = situation;
  if (!group.monitorCurrent) return [];
  return group.nodes.flatMap(node =>
    rules
      .flatMap(rule => rule(node, evidence, situation) ?? [])
      .map(found => ({...found, node: node.name, evidence: [...(found.evidence ?? []), ...nodeFacts(evidence, node)]})),
  );
}

/** Only a node that has been silent for this long can be called lost for good (R38). */
export const lostSeconds = 60;

const dropped: Rule = node => {
  if (node.row?.assignedState !== 'dropped') return undefined;
  if (isReporting(node)) return undefined;
  const isStopped = node.containerCurrent && node.container?.state === 'exited';
  const drop = dropIfLost(node, {options: ['lost']});
  const leave =
    drop === undefined ? 'If it has left for good: :explain R38' : advice`If its machine is gone for good: ${drop}`;
  const back =
    drop === undefined && node.container !== undefined
      ? advice`If it should join again: ${asConditional(fixAction('rejoin', node.name))}. `
      : '';
  // pg_autoctl does not report before it has its copy, so it never learns of the drop.
  if (isStopped && node.row.reportedState === 'wait_standby')
    return {
      code: 'R38',
      severity: 'warning',
      title: `${node.name} was dropped before it had a copy of the data`,
      remedy: advice`Copy the data again: ${fixAction('reclone', node.name)}. ${leave}`,
    };
  return {
    code: 'R38',
    severity: 'warning',
    title: `${node.name} was dropped and does not report, so it stays in the table`,
    remedy:
      (node.reportAge ?? 0) > lostSeconds
        ? advice`Nothing depends on it. ${back}${leave}`
        : 'Nothing depends on it. It leaves the table when it reports again',
  };
};

const impossible: Rule = (node, evidence, {group}) => {
  const {row} = node;
  const version = evidence.monitor?.reading.version ?? '';
  if (row === undefined || !knowsEdgesOf(version) || isPossible(row.reportedState, row.assignedState)) return undefined;
  if ((node.stateAge ?? 0) <= 5) return undefined;
  if (row.reportedState === 'demote_timeout' && row.assignedState === 'draining')
    return {
      code: 'R41',
      severity: 'warning',
      title: `${node.name} has stepped down on its own, and cannot take part in the election`,
      remedy: `Leave ${node.name} as it is. It follows the winner automatically`,
    };
  // A rewind is not enough: an old copy of a primary writes other WAL on a timeline that the cluster has used already.
  const isOldCopy = isPrimaryCalledStandby(row) || isStandbyCalled(row, 'demoted');
  const {primary} = group;
  if (isOldCopy && primary?.proof.writable === true && (primary.postgres?.timeline ?? 0) > (row.timeline ?? 0))
    return {
      code: 'R41',
      severity: 'critical',
      title: `${node.name} has data from before a change of primary, and cannot follow ${primary.name}`,
      remedy: advice`A restored snapshot of its VM does this. Save its data if you need it, then copy that of ${primary.name}: ${fixAction('reclone', node.name)}`,
    };
  return {
    code: 'R41',
    severity: 'critical',
    title: `${node.name} cannot change from ${row.reportedState} to ${row.assignedState}: pg_auto_failover has no such step`,
    remedy:
      row.reportedState === 'wait_primary' && row.assignedState === 'draining'
        ? `Wait ${duration(group.settings.primaryDemoteTimeout / 1000)}: the monitor assigns another state when its timeout ends`
        : advice`Read its log: ${readLogFix(node)}. Then correct its assigned state on the monitor: :explain R41 says how`,
  };
};

const keeperDead: Rule = (node, _evidence, {group, starting}) => {
  if (starting || refusesSessions(node)) return undefined;
  const primary = node === group.primary;
  if (node.reportAge === null || node.reportAge <= silentAfterSeconds || !onlyKeeperIsSilent(node)) return undefined;
  // A standby does not report while it copies or rewinds its data.
  if (!primary && isReporting(node)) return undefined;
  return {
    code: 'R11',
    severity: 'warning',
    title: `pg_autoctl of ${node.name} has been silent for ${duration(node.reportAge)}${primary ? ': no failover' : ''}`,
    remedy: primary
      ? advice`Start only pg_autoctl, ${fixCommand(node.host?.name, `${execCommand(node, ['-d'])} pg_autoctl run`)}. Do not restart the container or switch over: writes would stop`
      : [fixAction('container-restart', node.name)],
  };
};

const hung: Rule = node => {
  const why = whyKeeperHangs(node);
  if (why === undefined) return undefined;
  return {
    code: 'node-silent',
    kind: 'hung-keeper',
    severity: 'warning',
    title: `pg_autoctl of ${node.name} hangs: it has not reported for ${duration(node.reportAge ?? 0)}, and PostgreSQL is down`,
    evidence: [`in its container: ${why}`],
    remedy: [fixAction('container-restart', node.name)],
  };
};

const cutOff: Rule = (node, evidence, {starting}) => {
  const monitorHost = starting ? undefined : unheardBy(node, evidence);
  if (monitorHost === undefined || node.host === undefined) return undefined;
  const between = `the network between ${node.host.name} and ${monitorHost.name}`;
  if (partitionedHost(node, evidence) === undefined) {
    const ready = `${execCommand(node)} pg_isready -h ${singleQuoteWord(monitorHost.address)} -p ${monitorHost.monitor?.port}`;
    // pgaf has tried this itself, unless the container did not answer.
    return {
      code: 'node-silent',
      kind: 'cut-off',
      severity: 'warning',
      title: `${node.name} has not reported for ${duration(node.reportAge ?? 0)}: its container runs, and its PostgreSQL does not`,
      remedy: advice`See whether it reaches the monitor, ${inspectionCommand(node.host.name, ready)}. If there is no response, repair ${between}. If the monitor accepts connections, pg_autoctl hangs: ${asConditional(fixAction('container-restart', node.name))}`,
    };
  }
  return {
    code: 'node-silent',
    kind: 'cut-off',
    severity: 'warning',
    title: `${between} is cut: ${node.name} runs, and has not reached the monitor for ${duration(node.reportAge ?? 0)}`,
    remedy: `Repair ${between}. ${node.name} then joins again automatically`,
  };
};

const silent: Rule = (node, _evidence, {group, change, starting}) => {
  if (starting) return undefined;
  if (node.row === undefined || isReporting(node) || node.reportAge === null) return undefined;
  if (node === group.primary && change === undefined) return undefined;
  return {
    code: 'node-silent',
    severity: 'warning',
    title: `${node.name} has not reported for ${duration(node.reportAge)} (${formatState(node)})`,
    remedy: asSentence(fixToRestoreNode(node)),
  };
};

/** A node that has been in maintenance for more than a day was probably forgotten. */
const forgottenSeconds = 86_400;

const maintenance: Rule = node => {
  if (node.row?.assignedState !== 'maintenance' || node.row.reportedState !== 'maintenance') return undefined;
  const age = node.stateAge ?? 0;
  return {
    code: 'R47',
    severity: 'warning',
    title: `${node.name} has been in maintenance for ${duration(age)}${age > forgottenSeconds ? ': perhaps somebody forgot to end it' : ''}`,
    remedy: advice`When the work is done: ${asConditional(fixAction('maintenance-off', node.name))}`,
  };
};

const catchingUp: Rule = (node, evidence) => {
  const {row} = node;
  if (row?.assignedState !== 'catchingup' || (node.stateAge ?? 0) <= 60) return undefined;
  // A node that does not report is not catching up.
  if (!isReporting(node)) return undefined;
  return {
    code: 'R23',
    severity: 'warning',
    title: `${node.name} has been catching up for ${duration(node.stateAge ?? 0)} (${formatState(node)})`,
    evidence: lastErrorLine(evidence, node),
    remedy: advice`Read its log: ${readLogFix(node)}`,
  };
};

const neverJoins: Rule = node => {
  const waits = node.row?.assignedState === 'wait_standby' && node.row.reportedState === 'wait_standby';
  if (!waits || (node.stateAge ?? 0) <= 30) return undefined;
  return {
    code: 'R39',
    severity: 'warning',
    title: `${node.name} has waited for ${duration(node.stateAge ?? 0)} to join`,
    remedy:
      'It joins automatically once the primary reports and no other change is under way. Repair the primary first',
  };
};

const unhealthy: Rule = (node, evidence, {change}) => {
  const {row} = node;
  if (change?.kind === 'join' && !change.overdue) return undefined;
  if (row === undefined || !isReporting(node) || inMaintenance(node) || node.silent === 'postgres') return undefined;
  if (!refusesHealthCheck(row, {reportAge: node.reportAge ?? 0, stateAge: node.stateAge ?? 0})) return undefined;
  return refusedFinding(node, row, evidence);
};

const disconnected: Rule = (node, evidence, situation) => {
  const {group, blocked} = situation;
  const {primary} = group;
  if (blocked !== undefined || primary?.postgres === undefined || !isReadyStandby(node) || isConnected(group, node))
    return undefined;
  if ((node.stateAge ?? 0) <= 5 || (primary.stateAge ?? 0) <= 5 || node.problem !== undefined) return undefined;
  const why = whyNoStream(evidence, primary.name, [node]);
  return {
    code: 'not-streaming',
    severity: 'warning',
    title: `${node.name} receives nothing from ${primary.name}, although the monitor finds it healthy`,
    evidence: [...why.evidence, ...nextStandbyLoss(situation)],
    remedy: why.remedy,
  };
};

const postgresStopped: Rule = (node, evidence) => {
  const {row} = node;
  if (row === undefined || row.postgresRunning || !isReporting(node) || inMaintenance(node)) return undefined;
  if (stoppedByDesign.includes(row.reportedState) || row.reportedState !== row.assignedState) return undefined;
  return {
    code: 'R34',
    severity: 'warning',
    title: `PostgreSQL does not run on ${node.name}, although pg_autoctl does`,
    evidence: lastErrorLine(evidence, node),
    remedy: advice`Read its log: ${readLogFix(node)}. Read startup.log in PGDATA, too`,
  };
};

const stuck: Rule = (node, evidence, {group}) => {
  const {row} = node;
  if (row === undefined || row.reportedState === row.assignedState || !isReporting(node)) return undefined;
  if ((node.stateAge ?? 0) <= 60 || node === group.primary) return undefined;
  return {
    code: 'stuck-transition',
    severity: 'warning',
    title: `${node.name} has been changing its state for ${duration(node.stateAge ?? 0)} (${formatState(node)})`,
    evidence: lastErrorLine(evidence, node),
    remedy: advice`Its log shows what it is doing: ${readLogFix(node)}`,
  };
};

const rules: readonly Rule[] = [
  dropped,
  impossible,
  keeperDead,
  hung,
  cutOff,
  silent,
  maintenance,
  catchingUp,
  neverJoins,
  unhealthy,
  disconnected,
  postgresStopped,
  stuck,
];
