import {standbyNamesOf} from '../monitor-functions/find-nodes.ts';
import {beginRound} from './health-checks.ts';
import {insidePids, listeningLines, servingLines, startLines} from './keeper/service-lines.ts';
import {log} from './log-lines.ts';
import type {Simulation} from './simulation.ts';

/** Starts the monitor in its container. PostgreSQL accepts connections about a second later, and the health checks begin then. */
export function startMonitor(simulation: Simulation): void {
  const {monitor, engine} = simulation;
  const {container} = monitor;
  if (container === undefined) return;
  const {life} = container;
  for (const {pid, level, message} of startLines('listener')) log(simulation, container, pid, level, message);
  engine.after(engine.random.between(500, 1200), () => {
    if (container.life !== life) return;
    monitor.database.startedAt = engine.now();
    monitor.life += 1;
    monitor.answers = true;
    if (monitor.database.formations.length === 0) {
      monitor.database.formations.push({
        formationid: 'default',
        kind: 'pgsql',
        dbname: 'postgres',
        opt_secondary: true,
        number_sync_standbys: 0,
      });
    }
    const ready = [...servingLines(monitor.port, 23), ...listeningLines(container.host.address, monitor.port)];
    for (const {pid, level, message} of ready) log(simulation, container, pid, level, message);
    monitor.round = engine.after(engine.random.between(300, 900), () => beginRound(simulation));
  });
}

/** Stops the monitor's PostgreSQL, and cancels its pending health checks. */
export function stopMonitor(simulation: Simulation): void {
  const {monitor} = simulation;
  monitor.answers = false;
  monitor.recovers = false;
  if (monitor.round !== undefined) monitor.round.cancelled = true;
  monitor.round = undefined;
}

/** Calls `pgautofailover.synchronous_standby_names()`. Returns undefined if the call has crashed the monitor's PostgreSQL. */
export function askStandbyNames(simulation: Simulation, formation: string, group: number): string | undefined {
  const names = standbyNamesOf(simulation.monitor.database, formation, group);
  if (names === undefined && simulation.monitor.answers) crashMonitor(simulation);
  return names;
}

/** The most values that a sequence skips after a crash (SEQ_LOG_VALS in PostgreSQL). */
const lostSequenceValues = 32;

/**
 * Simulates a backend crash on the monitor: PostgreSQL ends all other backends, replays its WAL, and accepts connections again. Committed data stays,
 * and pg_postmaster_start_time does not change.
 */
function crashMonitor(simulation: Simulation): void {
  const {monitor, engine} = simulation;
  const {container, database} = monitor;
  stopMonitor(simulation);
  monitor.recovers = true;
  monitor.life += 1;
  engine.emit({kind: 'monitor-crash', at: engine.now()});
  const listener = 'Re-establishing connection. We might miss notifications.';
  if (container !== undefined) log(simulation, container, insidePids.service, 'WARN', listener);
  const life = container?.life;
  engine.after(engine.random.between(300, 1200), () => {
    if (container?.life !== life) return;
    database.lastEventId += Math.floor(engine.random.between(0, lostSequenceValues));
    monitor.answers = true;
    monitor.recovers = false;
    monitor.round = engine.after(engine.random.between(300, 900), () => beginRound(simulation));
  });
}
