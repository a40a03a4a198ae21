import {guardDefect} from '../../cluster/analysis/monitor/guard-state.ts';
import {installGuardArgv, installGuardStatements} from '../../monitor/install-guard.ts';
import type {ActionKind, Availability, Plan, Situation} from '../action.ts';
import {allOf, available, hostIsReachable, mayChange, monitorAnswers, unavailable} from '../checks/availability.ts';
import {check} from '../checks/check.ts';
import {monitorLocation, monitorOf} from '../checks/cluster-facts.ts';
import {monitorIsFresh} from '../checks/guards.ts';
import {inContainer} from '../commands.ts';

/** Installs or updates the election guard. A cluster that pgaf did not create gets it in no other way. */
export const installGuard: ActionKind = {
  id: 'install-guard',
  usage: 'install-guard',
  title: 'Installation of the election guard',
  help: 'make the monitor refuse a promotion that would lose commits',
  tier: 'reversible',
  of: request => ({
    kind: installGuard,
    request,
    title: installGuard.title,
    tier: 'reversible',
    available: situation =>
      allOf(
        mayChange(situation),
        monitorAnswers(situation),
        isNeeded(situation),
        hostIsReachable(situation, monitorLocation(situation)?.container),
      ),
    preflight(situation) {
      const needed = isNeeded(situation);
      const fault = needed.available ? '' : needed.reason;
      return [
        monitorIsFresh(situation),
        {...check('guard', needed.available, 'pgaf has a guard that the monitor lacks', '', {fault}), absolute: true},
      ];
    },
    plan,
    verify: (_before, now) =>
      monitorOf(now)?.electionGuard === 'current'
        ? {state: 'done', message: 'the monitor has the election guard'}
        : {state: 'pending', waitingFor: 'the monitor to show its election guard'},
    identity: situation => monitorLocation(situation)?.inspected?.id ?? '',
  }),
};

function isNeeded(situation: Situation): Availability {
  const reading = monitorOf(situation);
  if (guardDefect(reading) !== undefined) return available;
  if (reading?.electionGuard === 'current') return unavailable('the monitor has the election guard already');
  return unavailable(
    reading?.electionGuard === 'unsupported'
      ? `pgaf has no election guard for pg_auto_failover ${reading.version}`
      : 'pgaf has not read whether the monitor has the election guard',
  );
}

function plan(situation: Situation): Plan {
  const place = monitorLocation(situation);
  // The container's environment may name an application's role.
  const step = place && inContainer(situation, place, installGuardArgv(place.port), {PGUSER: ''}, {interactive: true});
  return {
    meaning: [
      "creates the schema pgaf in the monitor's database, and triggers on pgautofailover.node and pgautofailover.event; nothing restarts",
      'a failover then waits while a lost node may have the only copy of a commit; `pgaf finish-election` overrules that',
      'to remove it, run in that database: drop schema pgaf cascade',
    ],
    steps:
      step === undefined
        ? []
        : [{...step, title: 'install the election guard', input: installGuardStatements, isRepeatable: true}],
    details: installGuardStatements.split('\n'),
    confirmation: situation.snapshot.cluster.name,
    usualSeconds: 2,
    budgetSeconds: 60,
  };
}
