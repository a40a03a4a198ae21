import {unheardStandbys} from '../../cluster/analysis/failover/guard-refusal.ts';
import {isGuarded} from '../../cluster/analysis/monitor/guard-state.ts';
import {statesOf} from '../../cluster/replication-state.ts';
import type {MonitorNode, MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import {formatSwitchoverTime, switchoverSeconds} from '../../cluster/writes/usual-switchover.ts';
import {duration} from '../../text/duration.ts';
import {literal} from '../../text/quoting.ts';
import {fewNames} from '../../text/words.ts';
import type {Action, ActionKind, Check, Request, Situation, Step} from '../action.ts';
import {allOf, mayChange, monitorAnswers, unavailable} from '../checks/availability.ts';
import {check} from '../checks/check.ts';
import {monitorOf, primaryOf, settingsOf, standbysOf} from '../checks/cluster-facts.ts';
import {
  choiceIsCertain,
  describeNode,
  hasNoStandby,
  monitorIsFresh,
  nobodyInMaintenance,
  quorumReports,
  someoneCanBePromoted,
  standbysHaveReplayed,
  withMonitor,
} from '../checks/guards.ts';
import {formationIdentity} from '../checks/identity.ts';
import {leftBehind} from '../checks/left-behind.ts';
import {lastReport} from '../checks/node-fault.ts';
import {waitsForNoStandby} from '../checks/node-states.ts';
import {groupIsClear, groupOf, withinGroup} from '../checks/one-group.ts';
import {monitorQuery, overruleStatement, perform, withNodesLocked} from '../commands.ts';
import {standbysTakeOver} from '../setup/setup-guards.ts';
import {anotherPrimary, performTimesOut} from './new-primary.ts';
import {explicitSuccessor, promotionStep, successorIsUndamaged} from './successor.ts';

/**
 * Replaces an unhealthy primary that the monitor itself does not replace, because its keeper still reports (R27): `pg_autoctl perform
 * failover`. The standbys are checked as in a switchover; the primary has to report, or it would keep accepting writes (R11).
 */
export const failover: ActionKind = {
  id: 'failover',
  usage: 'failover [--group N]',
  title: 'Failover',
  help: 'promote a standby in place of an unhealthy primary',
  tier: 'service',
  of: request => withinGroup(failoverOf(request), () => groupOf(request)),
};

function failoverOf(request: Request): Action {
  return {
    kind: failover,
    request,
    title: 'Failover',
    tier: 'service',
    available(situation) {
      const reading = monitorOf(situation);
      const isClear = groupIsClear(situation, request);
      if (isClear.available && reading !== undefined && primaryOf(reading, groupOf(request)) === undefined)
        return unavailable('no node is the primary: a change is under way, or the cluster is down');
      return allOf(mayChange(situation), monitorAnswers(situation), isClear);
    },
    preflight: situation => withMonitor(situation, reading => guards(situation, reading, primaryOf(reading))),
    plan: situation => plan(situation, request),
    verify: (before, now) => anotherPrimary(before, now),
    identity: formationIdentity,
  };
}

function guards(situation: Situation, reading: MonitorReading, primary: MonitorNode | undefined): readonly Check[] {
  if (primary !== undefined && waitsForNoStandby(primary))
    return [monitorIsFresh(situation), hasNoStandby(situation, reading, primary)];
  return [
    monitorIsFresh(situation),
    ...(primary === undefined ? [] : [primaryReports(primary)]),
    ...quorumReports(situation, reading, primary),
    ...standbysHaveReplayed(situation, standbysOf(reading, primary)),
    nobodyInMaintenance(reading),
    someoneCanBePromoted(reading, primary),
    ...(explicitSuccessor(situation, reading, primary) ? [] : choiceIsCertain(reading, primary)),
    // A damaged primary is better than one that does not work.
    ...successorIsUndamaged(situation, reading, primary, explicitSuccessor(situation, reading, primary)).map(
      (each): Check => ({...each, result: 'warn'}),
    ),
    ...standbysTakeOver(
      situation,
      standbysOf(reading, primary).map(({name}) => name),
    ),
    ...leftBehind(situation, reading, primary, {isEmergency: true}),
  ];
}

/** R11: a primary whose keeper is dead keeps accepting writes while the others wait for it. */
function primaryReports(primary: MonitorNode): Check {
  const reports = primary.reportAgeSeconds <= silentSeconds;
  return check(
    'primary-reports',
    reports && primary.assignedState === 'primary',
    `pg_autoctl of ${primary.name} reports, so that the monitor can stop it`,
    describeNode(primary, 0),
    reports
      ? {fault: `${primary.name} is ${statesOf(primary)}: the monitor allows a failover only while it is primary (R13)`}
      : {
          fault: lastReport(primary, 0, silentSeconds),
          remedy: 'pg_autoctl there would not stop PostgreSQL, which would keep accepting writes (R11)',
        },
  );
}

const silentSeconds = 10;

function plan(situation: Situation, {group}: Request) {
  const reading = monitorOf(situation);
  const primary = reading === undefined ? undefined : primaryOf(reading);
  const {formation} = situation.snapshot.cluster;
  const demoteSeconds = settingsOf(situation).primaryDemoteTimeout / 1000;
  const inside = group === undefined ? [] : ['--group', group];
  const call = `perform_failover(${literal(formation)}, ${group ?? primary?.group ?? 0})`;
  const steered = reading && explicitSuccessor(situation, reading, primary);
  const step = steered
    ? promotionStep(situation, steered.name)
    : perform(situation, call, ['failover', '--formation', formation, ...inside]);
  const overruling = reading && primary && overrulingOf(situation, reading, primary);
  return {
    meaning: [
      `${primary?.name ?? 'the primary'} stops, and the best standby becomes the primary`,
      `this takes ${formatSwitchoverTime(situation.snapshot)}, or up to ${duration(demoteSeconds)} longer if PostgreSQL on the old primary does not respond`,
      ...(overruling === undefined ? [] : [overruling.loss]),
    ],
    steps: step === undefined ? [] : [{...step, tolerates: performTimesOut}, ...(overruling?.steps ?? [])],
    confirmation: primary?.name ?? '',
    usualSeconds: switchoverSeconds(situation.snapshot),
    budgetSeconds: 60 + Math.max(30, demoteSeconds),
  };
}

/** The election guard needs the old primary, or else the standbys in maintenance. Only `--force` starts a failover without both. */
function overrulingOf(
  situation: Situation,
  reading: MonitorReading,
  primary: MonitorNode,
): {loss: string; steps: readonly Step[]} | undefined {
  const unheard = isGuarded(reading) ? unheardStandbys(reading.nodes, reading.formation.numberSyncStandbys) : [];
  if (unheard.length === 0 || (primary.postgresRunning && primary.reportAgeSeconds <= silentSeconds)) return undefined;
  const step = monitorQuery(situation, withNodesLocked(overruleStatement(`nodeid = ${primary.id}`)));
  const names = fewNames([primary, ...unheard].map(({name}) => name));
  return {
    loss: `this overrules the election guard: commits that only ${names} have are lost`,
    steps: step === undefined ? [] : [{...step, title: 'Overrule the election guard'}],
  };
}
