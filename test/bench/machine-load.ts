import {cpus, loadavg} from 'node:os';

/** Describes the machine and its load in one sentence. Measurements on a busy machine are not valid. */
export function describeMachine(loadBefore: number): string {
  const processors = cpus();
  const model = processors[0]?.model.trim() ?? 'processor unknown';
  const load = [loadBefore, loadAverage()].map(value => value.toFixed(1));
  return `${processors.length} x ${model}, Node ${process.versions.node}, load average before ${load.join(', after ')}`;
}

/** The load average of the last minute. */
export function loadAverage(): number {
  return loadavg()[0] ?? Number.NaN;
}
