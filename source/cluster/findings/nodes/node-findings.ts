import {duration} from '../../../text/duration.ts';
import {singleQuoteWord} from '../../../text/quoting.ts';
import {stateWords} from '../../analysis/change.ts';
import {onlyKeeperIsSilent, silentAfterSeconds} from '../../analysis/countdown.ts';
import {inMaintenance} from '../../analysis/election.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import {isPossible, knowsEdgesOf} from '../../analysis/fsm-edges.ts';
import {type GroupNode, reports} from '../../analysis/group.ts';
import {refusesHealthCheck, stoppedByDesign} from '../../analysis/health-check.ts';
import {whyKeeperHangs} from '../../analysis/hung-keeper.ts';
import {cutOffFrom, unheardBy} from '../../analysis/network-partition.ts';
import {isPrimaryCalledStandby, isStandbyCalled} from '../../analysis/outdated-monitor.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import {isConnected, isSoundStandby} from '../../analysis/tolerance.ts';
import {refusesSessions} from '../../analysis/writable.ts';
import type {Found} from '../../assessment.ts';
import {whyNoStream} from '../../causes/no-stream.ts';
import {lastErrorLine} from '../../causes/node-errors.ts';
import type {ExplainedCode} from '../../codes/explained-code.ts';
import {bringBack} from '../../remedies/bring-back.ts';
import {execCommand, readLogRemedy} from '../../remedies/exec-command.ts';
import {actionMove, advice, asSentence, inCase, inspectMove, onHost} from '../../remedies/remedy.ts';
import {nextStandbyLoss} from '../../verdict/fatal-loss.ts';
import {nodeFacts} from '../../verdict/node-facts.ts';
import {refusedFinding} from './refused-findings.ts';

type Rule = (
  node: GroupNode,
  evidence: Evidence,
  situation: GroupSituation,
) => (Omit<Found, 'node' | 'evidence'> & {evidence?: readonly string[]}) | undefined;

/** Reports what the monitor's rows show to be wrong with the nodes. */
export function nodeFindings(evidence: Evidence, situation: GroupSituation): readonly Found[] {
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
  if (reports(node)) return undefined;
  const isStopped = node.containerCurrent && node.container?.state === 'exited';
  const condition = isStopped ? 'If it should leave the table or join again' : 'If its machine is gone for good';
  return {
    code: 'R38',
    severity: 'warning',
    title: `${node.name} was dropped and does not report, so it stays in the table`,
    remedy:
      (node.reportAge ?? 0) > lostSeconds
        ? advice`Nothing depends on it. ${condition}: ${inCase(actionMove('drop', node.name, {options: ['lost']}))}`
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
      remedy: advice`A restored snapshot of its VM does this. Save its data if you need it, then copy that of ${primary.name}: ${actionMove('reclone', node.name)}`,
    };
  return {
    code: 'R41',
    severity: 'critical',
    title: `${node.name} cannot change from ${row.reportedState} to ${row.assignedState}: pg_auto_failover has no such step`,
    remedy:
      row.reportedState === 'wait_primary' && row.assignedState === 'draining'
        ? `Wait ${duration(group.settings.primaryDemoteTimeout / 1000)}: the monitor assigns another state when its timeout ends`
        : advice`Read its log: ${readLogRemedy(node)}. Then correct its assigned state on the monitor: :explain R41 says how`,
  };
};

const keeperDead: Rule = (node, _evidence, {group, starting}) => {
  if (starting || refusesSessions(node)) return undefined;
  const primary = node === group.primary;
  if (node.reportAge === null || node.reportAge <= silentAfterSeconds || !onlyKeeperIsSilent(node)) return undefined;
  // A standby does not report while it copies or rewinds its data.
  if (!primary && reports(node)) return undefined;
  return {
    code: 'R11',
    severity: 'warning',
    title: `pg_autoctl of ${node.name} has been silent for ${duration(node.reportAge)}${primary ? ': no failover' : ''}`,
    remedy: primary
      ? advice`Start only pg_autoctl, ${onHost(node.host?.name, `${execCommand(node, ['-d'])} pg_autoctl run`)}. Do not restart the container or switch over: writes would stop`
      : [actionMove('container-restart', node.name)],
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
    remedy: [actionMove('container-restart', node.name)],
  };
};

const cutOff: Rule = (node, evidence, {starting}) => {
  const monitorHost = starting ? undefined : unheardBy(node, evidence);
  if (monitorHost === undefined || node.host === undefined) return undefined;
  const between = `the network between ${node.host.name} and ${monitorHost.name}`;
  if (cutOffFrom(node, evidence) === undefined) {
    const ready = `${execCommand(node)} pg_isready -h ${singleQuoteWord(monitorHost.address)} -p ${monitorHost.monitor?.port}`;
    // pgaf has tried this itself, unless the container did not answer.
    return {
      code: 'node-silent',
      kind: 'cut-off',
      severity: 'warning',
      title: `${node.name} has not reported for ${duration(node.reportAge ?? 0)}: its container runs, and its PostgreSQL does not`,
      remedy: advice`See whether it reaches the monitor, ${inspectMove(node.host.name, ready)}. If there is no response, repair ${between}. If the monitor accepts connections, pg_autoctl hangs: ${inCase(actionMove('container-restart', node.name))}`,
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
  if (node.row === undefined || reports(node) || node.reportAge === null) return undefined;
  if (node === group.primary && change === undefined) return undefined;
  return {
    code: 'node-silent',
    severity: 'warning',
    title: `${node.name} has not reported for ${duration(node.reportAge)} (${stateWords(node)})`,
    remedy: asSentence(bringBack(node)),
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
    remedy: advice`When the work is done: ${inCase(actionMove('maintenance-off', node.name))}`,
  };
};

const catchingUp: Rule = (node, evidence) => {
  const {row} = node;
  if (row?.assignedState !== 'catchingup' || (node.stateAge ?? 0) <= 60) return undefined;
  // A node that does not report is not catching up.
  if (!reports(node)) return undefined;
  return {
    code: 'R23',
    severity: 'warning',
    title: `${node.name} has been catching up for ${duration(node.stateAge ?? 0)} (${stateWords(node)})`,
    evidence: lastErrorLine(evidence, node),
    remedy: advice`Read its log: ${readLogRemedy(node)}`,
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
  if (row === undefined || !reports(node) || inMaintenance(node) || node.silent === 'postgres') return undefined;
  if (!refusesHealthCheck(row, {reportAge: node.reportAge ?? 0, stateAge: node.stateAge ?? 0})) return undefined;
  return refusedFinding(node, row, evidence);
};

const disconnected: Rule = (node, evidence, situation) => {
  const {group, blocked} = situation;
  const {primary} = group;
  if (blocked !== undefined || primary?.postgres === undefined || !isSoundStandby(node) || isConnected(group, node))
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
  if (row === undefined || row.postgresRunning || !reports(node) || inMaintenance(node)) return undefined;
  if (stoppedByDesign.includes(row.reportedState) || row.reportedState !== row.assignedState) return undefined;
  return {
    code: 'R34',
    severity: 'warning',
    title: `PostgreSQL does not run on ${node.name}, although pg_autoctl does`,
    evidence: lastErrorLine(evidence, node),
    remedy: advice`Read its log: ${readLogRemedy(node)}. Read startup.log in PGDATA, too`,
  };
};

const stuck: Rule = (node, evidence, {group}) => {
  const {row} = node;
  if (row === undefined || row.reportedState === row.assignedState || !reports(node)) return undefined;
  if ((node.stateAge ?? 0) <= 60 || node === group.primary) return undefined;
  return {
    code: 'stuck-transition',
    severity: 'warning',
    title: `${node.name} has been changing its state for ${duration(node.stateAge ?? 0)} (${stateWords(node)})`,
    evidence: lastErrorLine(evidence, node),
    remedy: advice`Its log shows what it is doing: ${readLogRemedy(node)}`,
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

export const nodeCodes = [
  {
    code: 'not-streaming',
    topic: 'writes',
    symptoms: ['standbyBehind'],
    name: 'a standby receives nothing from the primary',
    meaning: 'The monitor finds the standby healthy, but the primary has no replication connection from it.',
    effect: 'Writes work as long as another standby acknowledges them. This standby gets older every second.',
    whatToDo: [
      'Its log says why it cannot connect: press `l` on its row',
      'See whether the two nodes reach each other: `pgaf triage --details`',
    ],
    avoid: ['Do not start a switchover until it streams again'],
  },
  {
    code: 'R11',
    topic: 'nodes',
    symptoms: ['nodeUnhealthy'],
    name: 'pg_autoctl is silent, while PostgreSQL runs',
    meaning:
      'The process that reports to the monitor has ended or hangs. The monitor still connects to PostgreSQL, so it does not replace the node: as long as this lasts there is no failover.',
    effect: 'Writes continue. While PostgreSQL answers, the monitor does not replace this node.',
    whatToDo: [
      'On a standby: `:container restart NODE`',
      'On the primary, start pg_autoctl alone, on its host: `docker exec -d CONTAINER pg_autoctl run`. A restart of the container would stop writes',
    ],
    avoid: ['Do not start a switchover, and do not restart the container of a primary: writes would stop'],
  },
  {
    code: 'R23',
    topic: 'nodes',
    symptoms: ['standbyBehind'],
    name: 'a standby has been catching up for a long time',
    meaning:
      'The standby copies, rewinds or replays data, and pg_autoctl is silent during most of that. It cannot be promoted before it has caught up. A copy of a large database takes hours.',
    effect: 'Writes work. There is one standby fewer until it has caught up.',
    whatToDo: [
      'If the finding shows progress: wait',
      'Otherwise its log says what it waits for: press `l` on its row, or `docker logs --tail 100 CONTAINER`',
    ],
    avoid: ['Do not restart a node that copies data: it would begin again'],
  },
  {
    code: 'R34',
    topic: 'nodes',
    symptoms: ['containerStopped'],
    name: 'PostgreSQL does not start',
    meaning:
      'pg_autoctl runs and cannot start PostgreSQL. Common reasons: a wrong setting, a full disk, a port that is in use, or wrong permissions of PGDATA.',
    effect: 'If this is the primary, nobody can write until PostgreSQL starts or another node takes over.',
    whatToDo: [
      'Read the log of the container: press `l` on its row',
      'Read the log of PostgreSQL, in the container (press `s` on its row): startup.log and the newest file in `log`, both in PGDATA',
    ],
    avoid: ['Do not delete files in PGDATA, least of all in pg_wal'],
  },
  {
    code: 'R38',
    topic: 'nodes',
    symptoms: ['wrongMembers'],
    name: 'a dropped node stays in the table',
    meaning:
      'The monitor deletes the row of a dropped node when that node reports once more. This one does not report. Nothing else depends on the row.',
    effect: 'Writes and data are not affected.',
    whatToDo: ['If its machine is gone for good: `:drop NODE --lost`'],
  },
  {
    code: 'R39',
    topic: 'nodes',
    symptoms: ['wrongMembers'],
    name: 'a new standby waits to join',
    meaning:
      'The monitor lets a standby join only while the primary reports and is in a stable state. Standbys join one after the other.',
    effect: 'Writes continue. There is one standby fewer until it has joined.',
    whatToDo: ['Wait until the primary is stable. If it is not, follow its finding first'],
  },
  {
    code: 'R41',
    topic: 'nodes',
    symptoms: ['changeHangs'],
    name: 'the monitor assigned a state that the node cannot reach',
    meaning:
      'pg_auto_failover has no step from the reported state to the assigned one, so the node stays where it is. This is a known fault of the monitor after changes that overlap.',
    effect: 'If it is the primary, nobody can write until its assigned state is correct.',
    whatToDo: [
      'From wait_primary to draining: wait for primary_demote_timeout (30 s by default), the monitor then assigns another state',
      'From demote_timeout to draining: wait, the monitor assigns another state when the election has a winner',
      `From demote_timeout to wait_primary, if no other node accepts writes: correct the assigned state on the host of the monitor (if the role does not exist, with \`-u postgres\` after \`exec\`): \`docker exec MONITOR psql -d pg_auto_failover -c "update pgautofailover.node set goalstate = 'primary' where nodeid = ID"\``,
      'If the finding says that the node has data from before a change of primary: `:reclone NODE`',
      'In any other case read the log of the node first: press `l` on its row',
    ],
    avoid: ['Do not make it the primary while another node accepts writes'],
  },
  {
    code: 'node-silent',
    topic: 'nodes',
    symptoms: ['nodeUnhealthy'],
    name: 'a node does not report to the monitor',
    meaning:
      'pg_autoctl of this node reports once a second, and the monitor has heard nothing for more than 10 s. pgaf itself sees no fault on the host.',
    effect:
      'If it is the primary, the monitor replaces it. If it is a standby, no failover is possible until it reports.',
    whatToDo: [
      'Check the network between the node and the monitor',
      'If the container does not run: `:container start NODE`',
      'If the finding says that pg_autoctl hangs: `:container restart NODE`. A container of `pgaf bootstrap` restarts automatically',
    ],
    avoid: ['Do not start a switchover until it reports'],
  },
  {
    code: 'stuck-transition',
    topic: 'nodes',
    symptoms: ['changeHangs'],
    name: 'a node does not reach its assigned state',
    meaning: 'The monitor assigned a new state more than a minute ago, and the node still reports the old one.',
    effect: 'Writes continue if another node is the primary. There is one standby fewer.',
    whatToDo: ['Its log shows what it is doing: press `l` on its row, or `docker logs --tail 100 CONTAINER`'],
    avoid: ['Do not start another change until this one has ended'],
  },
  {
    code: 'R47',
    topic: 'settings',
    symptoms: ['plannedWork'],
    name: 'a node is in maintenance',
    meaning:
      'The node does not count in an election, and the primary keeps WAL for it. pg_autoctl does not start its PostgreSQL after a restart.',
    effect: 'Writes work. If the primary is lost now, nobody can write until the maintenance ends.',
    whatToDo: ['When the work is done: `:maintenance off NODE`'],
    avoid: ['Do not start a switchover during the maintenance'],
  },
] as const satisfies readonly ExplainedCode[];

declare module '../../codes/finding-code.ts' {
  interface FindingCodes {
    node: typeof nodeCodes;
  }
}
