import type {MonitorNode, MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import {freePrimaryStatement} from '../../monitor/free-primary.ts';
import {literal, typedWord} from '../../text/quoting.ts';
import type {ActionKind, Availability, Check, Request, Situation, Step} from '../action.ts';
import {allOf, available, mayChange, monitorAnswers, unavailable} from '../checks/availability.ts';
import {check, warning} from '../checks/check.ts';
import {
  isHealthyStandby,
  locateServer,
  monitorAge,
  monitorOf,
  nodeNamed,
  primaryOf,
  reportsNow,
  standbysOf,
  streams,
} from '../checks/cluster-facts.ts';
import {describeNode, monitorIsFresh, withMonitor} from '../checks/guards.ts';
import {formationIdentity} from '../checks/identity.ts';
import {nodeFault} from '../checks/node-fault.ts';
import {checksOfGroups, groupsIn} from '../checks/one-group.ts';
import {monitorFunction, monitorQuery, withNodesLocked} from '../commands.ts';
import {
  appliesWithoutWaiting,
  byFunction,
  countedButAway,
  isStuckApplying,
  primaryTakesSettings,
  settingApplied,
  wantedOf,
} from './settings.ts';

/**
 * Sets how many standbys have to acknowledge a commit, through the monitor's database. The monitor counts dead standbys as well, and 0 set
 * too early blocks the primary instead of freeing it (R03, R04), so pgaf checks both.
 */
export const setSyncStandbys: ActionKind = {
  id: 'set-sync-standbys',
  usage: 'set sync-standbys N',
  title: 'Synchronous standbys',
  help: 'set how many standbys must acknowledge a commit; 0: one, or none while no standby is healthy',
  tier: 'reversible',
  of: request => ({
    kind: setSyncStandbys,
    request,
    title: setSyncStandbys.title,
    // With number-sync-standbys 0, a failover may lose commits.
    tier: request.value === '0' ? 'service' : 'reversible',
    available: situation => availability(situation, request),
    preflight: situation => withMonitor(situation, reading => guardsOfPlan(situation, reading, wantedOf(request))),
    plan: situation => plan(situation, request),
    verify: (_before, now) => verify(now, request),
    identity: situation => `${formationIdentity(situation)} ${presentOf(situation)}`,
    undo(before) {
      const value = presentOf(before);
      return value === undefined ? undefined : {kind: setSyncStandbys.id, request: {value: String(value)}};
    },
  }),
};

function presentOf(situation: Situation): number | undefined {
  return monitorOf(situation)?.formation.numberSyncStandbys;
}

function availability(situation: Situation, request: Request): Availability {
  const wanted = wantedOf(request);
  const known = allOf(mayChange(situation), monitorAnswers(situation));
  if (!known.available) return known;
  if (!Number.isInteger(wanted) || wanted < 0) return unavailable('number-sync-standbys is a number from 0 up');
  return presentOf(situation) === wanted ? unavailable(`it is already ${wanted}`) : available;
}

/** The plan for 0 does more than call the monitor's function: it frees a stuck primary, or puts standbys into maintenance. */
function guardsOfPlan(situation: Situation, reading: MonitorReading, wanted: number): readonly Check[] {
  const stuck = stuckPrimary(situation, reading, wanted);
  const checks = syncStandbysGuards(situation, reading, wanted, parkedFor(situation, reading, wanted));
  return checks.map(each => (each.id === 'primary' && stuck !== undefined ? canBeFreed(situation, stuck) : each));
}

/** The primary that 0 would free (R04). */
function stuckPrimary(situation: Situation, reading: MonitorReading, wanted: number): MonitorNode | undefined {
  const primary = primaryOf(reading, 0);
  const hasStandby = standbysOf(reading, primary).some(
    node => node.replicationQuorum && isHealthyStandby(situation, primary, node),
  );
  return wanted === 0 && isStuckApplying(primary) && !hasStandby ? primary : undefined;
}

function canBeFreed(situation: Situation, primary: MonitorNode): Check {
  const age = monitorAge(situation);
  return check(
    'primary',
    primary.postgresRunning && reportsNow(situation, primary),
    `R04: ${primary.name} is stuck in ${primary.reportedState}; 0 lets the monitor decide again`,
    describeNode(primary, age),
    {fault: nodeFault(primary, age, 'primary')},
  );
}

/** The monitor refuses to start a maintenance while the primary is stuck. */
function parkedFor(situation: Situation, reading: MonitorReading, wanted: number): readonly MonitorNode[] {
  return wanted === 0 && stuckPrimary(situation, reading, wanted) === undefined
    ? runningWithoutWal(situation, reading)
    : [];
}

/**
 * The checks for a call of the monitor's function, after the standbys in `parked` have gone into maintenance. number-sync-standbys applies to the whole
 * formation, but the monitor makes only the primary of group 0 apply it at once.
 */
export function syncStandbysGuards(
  situation: Situation,
  reading: MonitorReading,
  wanted: number,
  parked: readonly MonitorNode[] = [],
): readonly Check[] {
  const primary = primaryOf(reading, 0);
  const standbys = standbysOf(reading, primary).filter(node => !parked.includes(node));
  return [
    monitorIsFresh(situation),
    primaryTakesSettings(situation, primary),
    ...(wanted === 0
      ? [...nobodyIsTakenForAlive(situation, reading, standbys), asynchronous()]
      : checksOfGroups(situation, reading, (seen, own) =>
          waitsForNobody(own) ? [] : [enoughAreHealthy(seen, own, wanted, groupsIn(reading).length > 1)],
        )),
    appliesWithoutWaiting(situation, primary, standbys, wanted),
  ];
}

/** The standbys that run and receive nothing, if no standby streams. The monitor would count them for ever, so they go into maintenance first. */
function runningWithoutWal(situation: Situation, reading: MonitorReading): readonly MonitorNode[] {
  const primary = primaryOf(reading, 0);
  const standbys = standbysOf(reading, primary);
  if (standbys.some(node => node.replicationQuorum && isHealthyStandby(situation, primary, node))) return [];
  return countedButAway(situation, primary, standbys).filter(
    node =>
      reportsNow(situation, node) &&
      streams(situation, primary, node) === false &&
      locateServer(situation, node.name)?.inspected?.state === 'running',
  );
}

function maintenanceStep(situation: Situation, {id, name}: MonitorNode): readonly Step[] {
  return byFunction(monitorFunction(situation, `start_maintenance(${id})`)).map(step => ({
    ...step,
    title: `put ${name} into maintenance, so that the primary does not wait for it`,
    until: (_before, now) =>
      nodeNamed(now, name)?.assignedState === 'maintenance'
        ? {state: 'done', message: `${name} is in maintenance`}
        : {state: 'pending', waitingFor: `the maintenance of ${name}`},
  }));
}

/** R03: number-sync-standbys 0 unblocks writes when both standbys are lost, but only after the monitor has stopped counting them. */
function nobodyIsTakenForAlive(
  situation: Situation,
  reading: MonitorReading,
  standbys: readonly MonitorNode[],
): readonly Check[] {
  const primary = primaryOf(reading, 0);
  const away = countedButAway(situation, primary, standbys);
  const title = 'no standby is counted that is dead or isolated';
  if (away.length === 0)
    return [check('counted', true, title, 'every secondary that the monitor counts in the quorum streams')];
  const silence = reading.settings.nodeConsideredUnhealthyTimeout / 1000;
  return away.map(node =>
    check(
      `counted-${node.name}`,
      false,
      `R04: ${node.name} is dead or isolated, and still counted as secondary`,
      describeNode(node, monitorAge(situation)),
      {
        fault: `${node.name} is down or isolated, but the monitor still counts it: the primary would wait for it forever (R04)`,
        remedy:
          reportsNow(situation, node) && locateServer(situation, node.name)?.inspected?.state === 'running'
            ? `:maintenance on ${typedWord(node.name)} first: the monitor does not see that it is isolated (R30)`
            : `wait until it is assigned catchingup (${silence} s after its last report), or :maintenance on ${typedWord(node.name)}`,
      },
    ),
  );
}

function asynchronous(): Check {
  return warning(
    'asynchronous',
    false,
    'commits do not wait for a standby while none is connected',
    'number-sync-standbys becomes 0',
    {
      fault: 'with no standby connected, commits are acknowledged by the primary alone and can be lost in a failover',
      remedy: 'set it back as soon as two standbys are secondary (R49)',
    },
  );
}

/** A group with one node has no standby that commits could wait for. Group 0 is the exception: there the monitor demands standbys. */
function waitsForNobody({nodes}: MonitorReading): boolean {
  return nodes.filter(node => node.assignedState !== 'dropped').length === 1 && nodes[0]?.group !== 0;
}

/** Checks that enough standbys are healthy. The monitor's own check looks only at group 0, and also counts dead standbys. */
function enoughAreHealthy(
  situation: Situation,
  reading: MonitorReading,
  wanted: number,
  isOneOfSeveral: boolean,
): Check {
  const primary = primaryOf(reading);
  const group = isOneOfSeveral ? `group ${reading.nodes[0]?.group}: ` : '';
  const quorum = standbysOf(reading, primary).filter(node => node.replicationQuorum);
  const healthy = quorum.filter(node => isHealthyStandby(situation, primary, node));
  return check(
    'healthy',
    healthy.length > wanted,
    `${group}${wanted + 1} standbys of the quorum are healthy, so that one may fail`,
    `${healthy.length} of ${quorum.length}: ${healthy.map(node => node.name).join(', ') || 'none'}`,
    {
      fault: `${group}number-sync-standbys ${wanted} needs ${wanted + 1} healthy standbys in the quorum, so that one can fail; ${healthy.length} ${healthy.length === 1 ? 'is' : 'are'} healthy`,
      remedy: 'with fewer, commits wait and elections do not complete (R06)',
    },
  );
}

function plan(situation: Situation, {value = ''}: Request) {
  const {formation} = situation.snapshot.cluster;
  const call = `set_formation_number_sync_standbys(${literal(formation)}, ${Number(value)})`;
  const reading = monitorOf(situation);
  const primary = reading === undefined ? undefined : primaryOf(reading, 0);
  const parked = reading === undefined ? [] : parkedFor(situation, reading, Number(value));
  const stuck = reading && stuckPrimary(situation, reading, Number(value));
  return {
    meaning: [
      ...parked.map(({name}) => `${name} receives no WAL, and goes into maintenance until it is repaired`),
      value === '0'
        ? 'commits that wait for a standby complete; while no standby is healthy, commits wait for none'
        : `every commit waits for ${value} ${value === '1' ? 'standby' : 'standbys'}, so that a failover loses none`,
      ...(value === '0'
        ? []
        : [
            `while only ${value} ${value === '1' ? 'standby is' : 'standbys are'} healthy, there is no failover; with fewer, nobody can write (R06)`,
          ]),
      'nothing is interrupted',
    ],
    steps: [
      ...parked.flatMap(node => maintenanceStep(situation, node)),
      ...byFunction(
        stuck === undefined
          ? monitorFunction(situation, call)
          : monitorQuery(situation, withNodesLocked(freePrimaryStatement(formation, stuck))),
      ),
    ],
    confirmation: primary?.name ?? '',
    change: {what: 'number-sync-standbys', from: String(presentOf(situation) ?? '?'), to: value},
    usualSeconds: 2,
    budgetSeconds: 30,
  };
}

function verify(now: Situation, {value = ''}: Request) {
  const present = presentOf(now);
  return settingApplied(now, 0, {
    holds: present === Number(value),
    message: `number-sync-standbys is ${value}`,
    otherwise: `number-sync-standbys is ${present ?? 'not known'}`,
  });
}
