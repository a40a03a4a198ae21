import type {MonitorReading} from '../../servers/monitor-reading.ts';

/** Whether the election guard checks the decisions of this monitor. */
export function isGuarded(reading: MonitorReading | undefined): boolean {
  return reading?.electionGuard === 'current' || reading?.electionGuard === 'outdated';
}

/** What an installation of the election guard would repair. Undefined if there is nothing to install, or if that is not known. */
export function guardDefect(reading: MonitorReading | undefined): 'missing' | 'disabled' | 'outdated' | undefined {
  const state = reading?.electionGuard;
  return state === 'current' || state === 'unsupported' ? undefined : state;
}
