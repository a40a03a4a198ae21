import {
  type KeeperProcess,
  type KeeperService,
  mostServiceRestarts,
  restartsOnSignal,
} from '../../cluster/readings/containers/keeper-process.ts';
import {notedRestartScript} from '../../docker/pg-autoctl/keeper-process.ts';
import {typedWord} from '../../text/quoting.ts';
import type {Check, CommandStep, Progress, Situation} from '../action.ts';
import {check} from '../checks/check.ts';
import {hasReportedSince, monitorOf, nodeNamed, type ServerLocation} from '../checks/cluster-facts.ts';
import {containerGuard} from '../checks/container-guard.ts';
import {inContainer} from '../commands.ts';
import {setupsIn} from '../setup/setup-guards.ts';
import {serviceCommand} from './service-command.ts';

/** The running pg_autoctl of a node, from the last reading of its setup. */
export function keeperProcessOf(situation: Situation, name: string): KeeperProcess | undefined {
  return setupsIn(situation).setups.get(name)?.keeper;
}

/** A step that makes pg_autoctl restart one of its services. It leaves a note in the container, which `restartGuards` counts. */
export function restartServiceStep(situation: Situation, place: ServerLocation, service: KeeperService): CommandStep {
  const argv = ['sh', '-c', notedRestartScript, 'sh', ...serviceCommand(monitorOf(situation)), 'restart', service];
  return inContainer(situation, place, argv, {PG_AUTOCTL_DEBUG: '1'});
}

/** A step that restarts the service that reports to the monitor, and waits until the new one has reported. PostgreSQL keeps running. */
export function restartKeeperStep(situation: Situation, place: ServerLocation, name: string): CommandStep {
  return {
    ...restartServiceStep(situation, place, 'node-active'),
    title: `Restart pg_autoctl of ${name}; PostgreSQL keeps running`,
    proof: now => containerGuard(situation, now, place),
    until: (before, now) => newKeeperReports(before, now, name),
  };
}

/** Refuses a restart that would do more than restart the service. There is no check while nothing speaks against it. */
export function restartGuards(situation: Situation, name: string, service: KeeperService): readonly Check[] {
  const version = monitorOf(situation)?.version;
  if (version !== undefined && !restartsOnSignal(service, version))
    return [
      {
        ...check('known-version', false, 'pg_autoctl only restarts its service', version, {
          fault: `pg_auto_failover ${version} may take the signal for this restart as a request to fail over`,
          remedy: `:container restart ${typedWord(name)}`,
        }),
        absolute: true,
      },
    ];
  const restarts = keeperProcessOf(situation, name)?.recentRestarts[service] ?? 0;
  if (restarts < mostServiceRestarts) return [];
  const what = service === 'postgres' ? 'PostgreSQL' : 'pg_autoctl';
  return [
    check(`setup-restarts-${service}`, false, `${what} may be restarted again`, `${restarts} times in five minutes`, {
      fault: `${what} of ${name} was restarted ${restarts} times in five minutes: at the next restart, pg_autoctl ends and stops its container`,
      remedy: 'wait five minutes',
    }),
  ];
}

/** The old service may report once more after it was told to stop. It has ended within this time. */
const lastReportMs = 2000;

export function newKeeperReports(before: Situation, now: Situation, name: string): Progress {
  const node = nodeNamed(now, name);
  return node !== undefined && hasReportedSince({...before, now: before.now + lastReportMs}, now, node)
    ? {state: 'done', message: `pg_autoctl of ${name} was restarted, and reports again`}
    : {state: 'pending', waitingFor: `pg_autoctl of ${name} to report`};
}
