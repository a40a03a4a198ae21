import {expectedOutageSeconds, formatFailoverTime} from '../../cluster/analysis/failover/timeouts.ts';
import type {MonitorNode, MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import {formatSwitchoverTime} from '../../cluster/writes/usual-switchover.ts';
import {typedWord} from '../../text/quoting.ts';
import type {ActionKind, Check, Plan, Progress, Request, Situation} from '../action.ts';
import {check, warning} from '../checks/check.ts';
import {
  candidatesOf,
  isMonitor,
  locateServer,
  monitorOf,
  nodeNamed,
  primaryOf,
  settingsOf,
  standbysOf,
} from '../checks/cluster-facts.ts';
import {waitsForNoStandby} from '../checks/node-states.ts';
import {monitorStoppingGuards, stoppingGuards} from '../checks/stopping-guards.ts';
import {anotherPrimary} from '../primary/new-primary.ts';
import {containerAction, containerStep, formatLocation} from './container-target.ts';

/** `docker stop` of a node's or the monitor's container, with time for a clean shutdown. The monitor treats a stopped primary as failed (R02). */
export const containerStop: ActionKind = {
  id: 'container-stop',
  usage: 'container stop NAME',
  title: 'Stop container',
  help: 'stop the container of a node or of the monitor',
  tier: 'service',
  of: request =>
    containerAction(containerStop, request, {
      noun: 'Stop',
      from: ['running', 'paused', 'restarting'],
      guards,
      plan,
      verify,
      undo: 'container-start',
    }),
};

function guards(situation: Situation, {node: name}: Request): readonly Check[] {
  if (isMonitor(situation, name)) return monitorStoppingGuards(situation, 'until it is started again');
  const reading = monitorOf(situation);
  if (reading === undefined)
    return [
      check('monitor', false, 'the monitor answers', 'it does not', {
        fault: 'the monitor does not answer: a node that is stopped now does not start again (R59)',
        remedy: 'start the monitor first; without it, a primary that loses its last standby may stop PostgreSQL (R19)',
      }),
    ];
  const node = nodeNamed(situation, name);
  if (node === undefined) return [];
  return [
    ...stoppingGuards(situation, reading, node, {
      what: 'a stop of its container',
      outage: `${formatFailoverTime(reading.settings)} (R02)`,
      startsAgain: false,
    }),
    failoverWithout(reading, node),
  ];
}

/** Warns if no failover can complete while the node is stopped. */
function failoverWithout(reading: MonitorReading, node: MonitorNode): Check {
  const [other, ...more] = standbysOf(reading, node);
  if (other !== undefined && more.length === 0) {
    const fault = `nothing can take over while ${node.name} is stopped`;
    const fix = `${other.name} is the only other node: if it fails too, writes stop until one of the two is back`;
    return warning('election', false, fault, fix, {fault, remedy: fix});
  }
  const elects = other !== undefined && node.replicationQuorum;
  return warning(
    'election',
    !elects,
    'a failover can complete without it',
    elects ? 'an election waits for every node of the quorum' : 'a failover does not need it',
    {
      fault: `if the primary then fails, no standby takes over: the election waits for ${node.name} (R05, R07)`,
      remedy: `to patch or reboot its VM, type instead: :outage begin ${typedWord(node.name)}`,
    },
  );
}

function plan(situation: Situation, {node: name}: Request): Plan {
  const isPrimary = isReplaced(situation, name);
  const isLast = !isPrimary && wasPrimary(situation, name);
  const what = formatLocation(locateServer(situation, name), name);
  const settings = settingsOf(situation);
  const outage = expectedOutageSeconds(settings);
  return {
    meaning: isMonitor(situation, name)
      ? [`${what} stops; writes continue`, 'there is no failover until it is started again']
      : isPrimary
        ? [
            `${what} stops; the monitor treats that as a failure, and promotes a standby after ${formatFailoverTime(settings)}`,
            `clients see ${formatFailoverTime(settings)} without a writable primary; with a switchover first, ${formatSwitchoverTime(situation.snapshot)}`,
          ]
        : isLast
          ? [`${what} stops, and nothing can take over: nobody can write until it is started again`]
          : [`${what} stops, and stays stopped even if its machine reboots; the primary keeps WAL for it`],
    steps: containerStep(situation, name, 'stop'),
    confirmation: name ?? '',
    usualSeconds: isPrimary ? outage : 5,
    budgetSeconds: isPrimary ? outage + 95 : 90,
  };
}

function wasPrimary(situation: Situation, name: string | undefined): boolean {
  const reading = monitorOf(situation);
  const node = nodeNamed(situation, name);
  return reading !== undefined && node !== undefined && primaryOf(reading, node.group) === node;
}

/** Whether the node is the primary, and the monitor will promote another node once it is gone. */
function isReplaced(situation: Situation, name: string | undefined): boolean {
  const reading = monitorOf(situation);
  const node = nodeNamed(situation, name);
  if (reading === undefined || node === undefined || !wasPrimary(situation, name)) return false;
  return !waitsForNoStandby(node) && candidatesOf(reading, node).length > 0;
}

function verify(before: Situation, now: Situation, {node: name}: Request): Progress {
  const is = locateServer(now, name)?.inspected;
  if (is === undefined) return {state: 'pending', waitingFor: `docker to show ${name}`};
  if (is.state !== 'exited') return {state: 'unchanged', message: `the container of ${name} is ${is.state}`};
  const stopped = `the container of ${name} is stopped`;
  if (!isReplaced(before, name))
    return wasPrimary(before, name)
      ? {
          state: 'done',
          message: `${stopped}; nobody can write until :container start ${typedWord(name)}`,
          endsWrites: true,
        }
      : {state: 'done', message: stopped};
  const election = anotherPrimary(before, now, {group: nodeNamed(before, name)?.group});
  if (election.state === 'done') return {...election, message: `${stopped}; ${election.message}`};
  return {state: 'pending', waitingFor: election.state === 'pending' ? election.waitingFor : 'the monitor to notice'};
}
