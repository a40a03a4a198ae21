import {standbyNamesOf} from '../monitor-functions/find-nodes.ts';
import {beginRound} from './health-checks.ts';
import {insidePids, listeningLines, servingLines, startLines} from './keeper/service-lines.ts';
import {log} from './log-lines.ts';
import type {Simulation} from './simulation.ts';

/** The monitor's container runs: its Postgres takes connections a second or so later, its health checks begin then. */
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

/** The monitor's Postgres is gone; what it was about to do is void. */
export function stopMonitor(simulation: Simulation): void {
  const {monitor} = simulation;
  monitor.answers = false;
  monitor.recovers = false;
  if (monitor.round !== undefined) monitor.round.cancelled = true;
  monitor.round = undefined;
}

/** Calls `pgautofailover.synchronous_standby_names()`; undefined: that has crashed the monitor's Postgres. */
export function askStandbyNames(simulation: Simulation, formation: string, group: number): string | undefined {
  const names = standbyNamesOf(simulation.monitor.database, formation, group);
  if (names === undefined && simulation.monitor.answers) crashMonitor(simulation);
  return names;
}

/** The most numbers that a sequence loses when its server crashes (SEQ_LOG_VALS of PostgreSQL). */
const lostSequenceValues = 32;

/**
 * A backend of the monitor's Postgres has ended by a signal: the server ends all others, recovers from its WAL, and takes connections again.
 * What was committed stays; the server itself has not started again (pg_postmaster_start_time).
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
