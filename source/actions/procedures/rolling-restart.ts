import type {MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import {describeSwitchoverCost} from '../../cluster/writes/usual-switchover.ts';
import {timeOf} from '../../text/parse-time.ts';
import {formatTime} from '../../text/time-text.ts';
import {machineZone} from '../../text/zone.ts';
import type {Action, ActionKind, Check, Plan, Request, Situation} from '../action.ts';
import {allOf, mayChange, monitorAnswers} from '../checks/availability.ts';
import {warning} from '../checks/check.ts';
import {locateServer, monitorOf, nodeLocations} from '../checks/cluster-facts.ts';
import {withMonitor} from '../checks/guards.ts';
import {formationIdentity} from '../checks/identity.ts';
import {docker} from '../commands.ts';
import {containerAtLocation} from '../members/leaving.ts';
import {withChecksums} from './checksums.ts';
import {withReboots} from './reboot.ts';
import {type NodeRestart, rollingGuards, rollingProgress, rollingSteps} from './rolling.ts';

/**
 * Restarts the containers of all nodes, one at a time, so that a failover is never impossible for longer than one restart takes. `--since`
 * leaves out containers that were started after that time, to resume an interrupted run.
 */
export const rollingRestart: ActionKind = {
  id: 'rolling-restart',
  usage: 'rolling-restart [--reboot] [--checksums] [--since TIME]',
  title: 'Rolling restart',
  help: 'restart the containers of all nodes, or reboot their VMs, one after the other, the primary last',
  tier: 'service',
  of(request) {
    const restart: Action = {
      kind: rollingRestart,
      request,
      title: rollingRestart.title,
      tier: 'service',
      available: situation => allOf(mayChange(situation), monitorAnswers(situation)),
      preflight: situation => withMonitor(situation, reading => guards(situation, reading, request)),
      plan: situation => plan(situation, request),
      verify: (before, now) => rollingProgress(now, restartsOf(before, request)),
      identity: formationIdentity,
    };
    if (request.options?.includes('checksums')) return withChecksums(restart);
    return request.options?.includes('reboot')
      ? withReboots(restart, situation => sinceOf(situation, request))
      : restart;
  },
};

/** Containers that were started within this time were probably restarted by an earlier run. */
const recentMs = 2 * 3_600_000;

function guards(situation: Situation, reading: MonitorReading, request: Request): readonly Check[] {
  const due = restartsOf(situation, request).filter(({isRestarted}) => !isRestarted(situation));
  return [
    ...rollingGuards(situation, reading, node => due.some(({name}) => name === node.name)),
    ...recentlyStarted(situation, request),
  ];
}

/** Suggests `--since` if some containers were started recently, so that an interrupted run does not restart them again. */
function recentlyStarted(situation: Situation, {since}: Request): readonly Check[] {
  if (since !== undefined) return [];
  const recent = nodeLocations(situation).filter(
    ({inspected}) => inspected?.startedAt !== undefined && situation.now - inspected.startedAt < recentMs,
  );
  if (recent.length === 0 || recent.length === nodeLocations(situation).length) return [];
  const oldest = Math.min(...recent.map(({inspected}) => inspected?.startedAt ?? situation.now));
  const minutes = Math.ceil((situation.now - oldest) / 60_000);
  const names = recent.map(place => place.container).join(', ');
  const wrong = {
    fault: `already started in the last ${minutes} min: ${names}`,
    remedy: `to leave out what was restarted already: :rolling-restart --since ${minutes}m`,
  };
  return [warning('recent', false, 'no container was started lately', names, wrong)];
}

function sinceOf({now}: Situation, {since}: Request): number | undefined {
  return since === undefined ? undefined : timeOf(since, now, machineZone);
}

function restartsOf(situation: Situation, request: Request): readonly NodeRestart[] {
  const moment = sinceOf(situation, request);
  return (monitorOf(situation)?.nodes ?? [])
    .filter(node => node.assignedState !== 'dropped')
    .flatMap(node => {
      const place = locateServer(situation, node.name);
      if (place === undefined) return [];
      const first = place.inspected?.startedAt;
      const isRestarted = (now: Situation) => {
        const at = containerAtLocation(now, place)?.startedAt;
        return at !== undefined && (moment === undefined ? at !== first : at >= moment);
      };
      const command = docker(situation, place, ['restart', '-t', '60', place.container]);
      return [{name: node.name, place, command, isRestarted}];
    });
}

function plan(situation: Situation, request: Request): Plan {
  const reading = monitorOf(situation);
  const restarts = restartsOf(situation, request);
  const since = sinceOf(situation, request);
  const time = new Date(since ?? situation.now).toISOString().slice(0, 19);
  return {
    meaning: [
      'each standby is restarted in maintenance; then another node becomes the primary, and the old one is restarted',
      ...describeSwitchoverCost(situation, 'open transactions are lost then'),
      ...(since === undefined
        ? []
        : [`leaves out what was started since ${formatTime(since, situation.now, machineZone)}`]),
      `to resume after an interruption: :rolling-restart --since ${time}Z`,
    ],
    steps: reading === undefined ? [] : rollingSteps(situation, reading, restarts),
    confirmation: situation.snapshot.cluster.name,
    usualSeconds: 20 * restarts.length,
    budgetSeconds: 180 * Math.max(1, restarts.length),
  };
}
