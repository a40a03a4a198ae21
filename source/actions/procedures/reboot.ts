import {machineName} from '../../cluster/analysis/failover/machine-loss.ts';
import {outagesInForce} from '../../cluster/analysis/hosts/planned-outage.ts';
import {current, latest} from '../../cluster/sample.ts';
import type {MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import type {HostSnapshot} from '../../cluster/snapshot.ts';
import {describeSwitchoverCost} from '../../cluster/writes/usual-switchover.ts';
import {typedWord} from '../../text/quoting.ts';
import type {Action, ActionOutcome, Check, CommandStep, Plan, Progress, Situation, SubActionRunner} from '../action.ts';
import {check, warning} from '../checks/check.ts';
import {
  isHealthyStandby,
  isInMaintenance,
  locateServer,
  monitorLocation,
  monitorOf,
  nodeNamed,
  primaryOf,
  reportsNow,
} from '../checks/cluster-facts.ts';
import {withMonitor} from '../checks/guards.ts';
import {groupsIn} from '../checks/one-group.ts';
import {outageBegin} from '../maintenance/outage.ts';
import {outageEnd} from '../maintenance/outage-end.ts';
import {promotion} from '../primary/promotion.ts';
import {movesToMonitor, successorOf} from '../primary/successor.ts';
import {byExitStatus} from '../run/by-exit-status.ts';
import {allInAssignedState, bothDone} from './procedure.ts';
import {rollingGuards} from './rolling.ts';

/** A VM, and the node or monitor that stands for it in a planned outage. */
export type Machine = {server: string; host: HostSnapshot; isRebooted: boolean; isInOutage: boolean};

/** Turns a rolling restart into one that reboots the VMs. Each gets a planned outage, so the others can fail over even if it does not come back. */
export function withReboots(restart: Action, sinceOf: (situation: Situation) => number | undefined): Action {
  const machinesIn = (situation: Situation) => machinesOf(situation, sinceOf(situation));
  const resumption = (situation: Situation) =>
    `:rolling-restart --reboot --since ${new Date(sinceOf(situation) ?? situation.now).toISOString().slice(0, 19)}Z`;

  async function conduct({perform, situation}: SubActionRunner): Promise<ActionOutcome> {
    const start = situation();
    const machines = machinesIn(start);
    const parts = machines.flatMap(machine => [
      ...(machine.isInOutage ? [] : [outageBegin.of({node: machine.server})]),
      ...(machine.isRebooted ? [] : [rebootOf(restart, machine)]),
      outageEnd.of({node: machine.server}),
    ]);
    for (const part of [...parts, ...switchBack(start, machines)]) {
      const {kind, message} = await perform(part);
      if (kind !== 'done')
        return {kind: 'failed', message: `${part.title}: ${message}; to resume: ${resumption(start)}`};
    }
    return {kind: 'done', message: `every VM was rebooted; ${situation().assessment.verdict.primary} is the primary`};
  }

  const plan = (situation: Situation): Plan => ({
    meaning: [
      `reboots ${
        machinesIn(situation)
          .map(({host}) => host.name)
          .join(', then ') || 'no VM'
      }, each in a planned outage; the primary moves away before its turn`,
      ...describeSwitchoverCost(situation, 'open transactions are lost then'),
      'where sudo needs a password, pgaf says what to type, and waits',
      `to resume after an interruption: ${resumption(situation)}`,
    ],
    steps: machinesIn(situation).map(({host}) => rebootCommand(host.name)),
    confirmation: situation.snapshot.cluster.name,
    usualSeconds: 90 * machinesIn(situation).length,
    budgetSeconds: Number.POSITIVE_INFINITY,
    isStepwise: true,
  });
  return {
    ...restart,
    title: 'Rolling reboot',
    preflight: situation => withMonitor(situation, reading => guards(situation, reading, machinesIn(situation))),
    plan,
    conduct,
  };
}

/** The VMs on which something is left to do: one whose outage has begun, then the standbys, and the primary last. */
function machinesOf(situation: Situation, since: number | undefined): readonly Machine[] {
  const reading = monitorOf(situation);
  const monitor = monitorLocation(situation);
  const nodes = reading?.nodes.filter(({assignedState}) => assignedState !== 'dropped').map(({name}) => name) ?? [];
  const servers = [...(monitor !== undefined && monitor.host.node === undefined ? [monitor.container] : []), ...nodes];
  const away = outagesInForce(situation.snapshot).map(({server}) => server);
  const rank = ({server, isInOutage}: Machine) =>
    isInOutage ? 0 : reading && server === primaryOf(reading)?.name ? 2 : 1;
  return servers
    .flatMap((server): readonly Machine[] => {
      const host = locateServer(situation, server)?.host;
      const isRebooted = since !== undefined && (latest(host?.boot)?.value.at ?? 0) >= since;
      return host === undefined ? [] : [{server, host, isRebooted, isInOutage: away.includes(server)}];
    })
    .filter(({isRebooted, isInOutage}) => isInOutage || !isRebooted)
    .toSorted((one, other) => rank(one) - rank(other));
}

function guards(situation: Situation, reading: MonitorReading, machines: readonly Machine[]): readonly Check[] {
  const {hosts} = situation.snapshot;
  const isPlain = groupsIn(reading).length === 1 && new Set(hosts.map(machineName)).size === hosts.length;
  const pidfile = hosts.find(({nodeDisk, monitorDisk}) =>
    [nodeDisk, monitorDisk].some(disk => current(disk)?.keepsPidfile),
  );
  return [
    ...rollingGuards(situation, reading),
    check('machines', isPlain, 'the cluster is one group, with one node on each VM', '', {
      fault: 'the formation has several groups, or a VM has several nodes',
      remedy: 'reboot each VM yourself, between :outage begin and :outage end of its nodes',
    }),
    ...rebootGuards(machines.filter(({isRebooted}) => !isRebooted).map(({host}) => host)),
    warning('pidfile', pidfile === undefined, 'no old pidfile can block a start', '', {
      fault: `if ${pidfile?.name} does not stop cleanly, an old pidfile blocks the start of pg_autoctl (R36)`,
    }),
    warning('asynchronous', false, 'every commit is acknowledged by a standby', 'number-sync-standbys becomes 0', {
      fault: "while a VM is off, a failover can lose the newest commits; while the monitor's VM is off, there is none",
    }),
  ];
}

/** The checks of the VMs that are about to reboot. */
export function rebootGuards(hosts: readonly HostSnapshot[]): readonly Check[] {
  const unknown = hosts.find(({boot}) => current(boot) === undefined);
  const [manual] = hosts.flatMap(({node, monitor, containers}) =>
    (current(containers) ?? []).filter(
      ({name, restartPolicy = ''}) =>
        [node?.container, monitor?.container].includes(name) && !['always', 'unless-stopped'].includes(restartPolicy),
    ),
  );
  return [
    check('boot', unknown === undefined, 'pgaf can tell when a VM has rebooted', '', {
      fault: `pgaf cannot tell when ${unknown?.name} has booted`,
    }),
    check('restart-policy', manual === undefined, 'Docker starts the containers after a boot', '', {
      fault: `Docker would not start ${manual?.name} after a boot`,
      remedy: `on its VM: docker update --restart unless-stopped ${typedWord(manual?.name)}`,
    }),
    ...hosts
      .filter(host => host.runsThisProgram)
      .map(host =>
        warning('own-machine', false, 'pgaf runs outside the VMs', '', {
          fault: `pgaf runs on ${host.name}, and ends with its reboot: note the command that resumes`,
        }),
      ),
  ];
}

function switchBack(situation: Situation, machines: readonly Machine[]): readonly Action[] {
  const reading = monitorOf(situation);
  const primary = reading && primaryOf(reading);
  const next = reading && successorOf(situation, reading, primary);
  const isNeeded =
    primary &&
    next &&
    machines.some(({server}) => server === primary.name) &&
    movesToMonitor(situation, reading, primary, next);
  return isNeeded ? [promotion.of({node: primary.name})] : [];
}

const notAllowed = 'this account may not reboot without a password';

/** The connection may end before the command does. */
function rebootCommand(host: string): CommandStep {
  const script = `if [ "$(id -u)" = 0 ]; then reboot; else sudo -n reboot; fi 2>/dev/null || echo '${notAllowed}'`;
  return {kind: 'command', host, argv: ['sh', '-c', script], title: `reboot ${host}`, endsConnection: true};
}

export function rebootOf(restart: Action, {server, host: {name}}: Pick<Machine, 'server' | 'host'>): Action {
  let needsPerson = false;
  const hostIn = ({snapshot}: Situation) => snapshot.hosts.find(host => host.name === name);
  const hasRebooted = (before: Situation, now: Situation): Progress => {
    const [old, present] = [latest(hostIn(before)?.boot)?.value.id, current(hostIn(now)?.boot)?.id];
    if (present !== undefined && present !== old) return {state: 'done', message: `${name} has rebooted`};
    const isUp = current(hostIn(now)?.link) !== undefined;
    needsPerson &&= isUp;
    return {state: 'pending', waitingFor: needsPerson ? `you to type on ${name}: sudo reboot` : `${name} to reboot`};
  };
  const step: CommandStep = {
    ...rebootCommand(name),
    deadlineSeconds: 3600,
    read(line) {
      needsPerson ||= line === notAllowed;
    },
    until: (before, now) => bothDone(hasRebooted(before, now), () => isReadyAfterReboot(now, server)),
  };
  return {
    ...restart,
    title: `Reboot of ${name}`,
    request: {node: server, options: ['reboot']},
    preflight: ({assessment: {verdict}}) => [
      check('standby', verdict.writable === true && verdict.primary !== server, 'another VM accepts writes', '', {
        fault: verdict.summary,
      }),
    ],
    plan: () => ({
      meaning: [],
      steps: [step],
      confirmation: name,
      usualSeconds: 60,
      budgetSeconds: Number.POSITIVE_INFINITY,
      isStepwise: true,
    }),
    verify: (_before, _now, results) => byExitStatus(results),
    identity: () => '',
  };
}

/** After its start, the monitor allows no failover for some seconds. */
export function isReadyAfterReboot(now: Situation, server: string): Progress {
  const reading = monitorOf(now);
  if (reading === undefined || reading.uptimeSeconds * 1000 < reading.settings.startupGracePeriod)
    return {state: 'pending', waitingFor: 'the monitor to start'};
  const node = nodeNamed(now, server);
  const works =
    node === undefined ||
    (isInMaintenance(node)
      ? reportsNow(now, node)
      : isHealthyStandby(now, primaryOf(reading), node) &&
        current(locateServer(now, server)?.host.postgres) !== undefined);
  return works ? allInAssignedState(now) : {state: 'pending', waitingFor: `${server} to follow the primary`};
}
