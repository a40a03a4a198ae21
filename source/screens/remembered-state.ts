import {assess} from '../cluster/assess.ts';
import type {Sample} from '../cluster/sample.ts';
import type {MonitorReading} from '../cluster/servers/monitor-reading.ts';
import type {ConsoleState} from '../console/store.ts';

/**
 * Until the monitor answers, shows its last reading from the previous console, marked as old in the header. Only the screens get this state, so that no
 * key, hook or alarm acts on it.
 */
export function withRememberedMonitor(state: ConsoleState, monitor: Sample<MonitorReading> | undefined): ConsoleState {
  if (monitor === undefined || state.snapshot.monitor !== undefined) return state;
  // Make the reading count as old, even if the previous console was closed only a moment ago.
  const at = Math.min(monitor.at, state.now - oldMs);
  const snapshot = {...state.snapshot, monitor: {...monitor, at}};
  // Keep the live verdict and findings, so that data that has not arrived yet raises no alarm.
  const {findings, verdict} = state.assessment;
  return {...state, snapshot, assessment: {...assess(snapshot, state.now), findings, verdict}};
}

/** A monitor reading of this age is old enough that no rule treats it as current. */
const oldMs = 6000;
