import type {ContainerState, Simulation} from './simulation.ts';

/** The number of log lines that are kept for each container. */
const keptLines = 2000;

export type AutoctlLevel = 'TRACE' | 'DEBUG' | 'INFO' | 'WARN' | 'ERROR' | 'FATAL';

/** Writes a line as pg_autoctl does: `HH:MM:SS pid LEVEL  message`, on standard error. */
export function log(
  simulation: Simulation,
  container: ContainerState,
  pid: number,
  level: AutoctlLevel,
  message: string,
): void {
  const at = simulation.engine.now() + container.host.clockSkew;
  writeLine(simulation, container, lineText(at, {pid, level, message}));
}

function lineText(at: number, {pid, level, message}: {pid: number; level: AutoctlLevel; message: string}): string {
  return `${new Date(at).toISOString().slice(11, 19)} ${pid} ${level.padEnd(5)} ${message}`;
}

/** Adds a past line to a container's log, without notifying the listeners. */
export function recallLine(
  container: ContainerState,
  at: number,
  line: {pid: number; level: AutoctlLevel; message: string},
): void {
  container.lines.push({at, text: lineText(at, line)});
}

/** Writes a text to a container's log as it is, without pg_autoctl's prefix. */
export function writeLine(simulation: Simulation, container: ContainerState, text: string): void {
  const at = simulation.engine.now();
  container.lines.push({at, text});
  if (container.lines.length > keptLines * 1.25) container.lines.splice(0, container.lines.length - keptLines);
  simulation.engine.emit({
    kind: 'line',
    at,
    host: container.host.name,
    container: container.name,
    text,
  });
}
