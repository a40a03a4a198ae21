import {readdirSync, readFileSync} from 'node:fs';
import {waitUntil} from '../wait.ts';

/** Environment variables that mark every process that a lab starts outside its machines, so that the lab can identify it later. */
export function marks(lab: string, role: string): Record<string, string> {
  return {PGAF_LAB: lab, PGAF_LAB_ROLE: role};
}

/** A process of a lab, found by its marks. */
type LabProcess = {pid: number; role: string};

/** The living processes of a lab: those whose environment carries its marks. No recorded number is trusted. */
export function labProcesses(lab: string): LabProcess[] {
  const found: LabProcess[] = [];
  for (const entry of readdirSync('/proc')) {
    if (!/^\d+$/.test(entry)) continue;
    const environment = readProcess(entry, 'environ').split('\0');
    if (!environment.includes(`PGAF_LAB=${lab}`)) continue;
    const role = environment.find(line => line.startsWith('PGAF_LAB_ROLE='))?.slice('PGAF_LAB_ROLE='.length);
    if (role !== undefined) found.push({pid: Number(entry), role});
  }
  return found;
}

/** The number of the process that the lab started for this role. */
export function leader(lab: string, role: string): number | undefined {
  const family = labProcesses(lab).filter(process => process.role === role);
  const living = family.flatMap(({pid}) => {
    const stat = statOf(pid);
    return stat === undefined ? [] : [{pid, parent: Number(stat[1]), start: Number(stat[19])}];
  });
  return eldest(living);
}

/**
 * The oldest process among those whose parent is not in the list. A younger one also lacks a parent there if its parent has just exited. The lowest pid
 * is not always the oldest, because pids wrap around.
 */
export function eldest(family: readonly {pid: number; parent: number; start: number}[]): number | undefined {
  const numbers = new Set(family.map(({pid}) => pid));
  const [first] = family.filter(({parent}) => !numbers.has(parent)).toSorted((one, other) => one.start - other.start);
  return first?.pid;
}

/** The first child of a process. */
export function firstChild(pid: number): number | undefined {
  const [child] = readProcess(String(pid), `task/${pid}/children`).split(' ');
  return child === undefined || child === '' ? undefined : Number(child);
}

/** The start time of a process in clock ticks since boot, which distinguishes processes with the same pid. */
export function startOf(pid: number): string | undefined {
  return statOf(pid)?.[19];
}

/** Whether this exact process is alive. `start` is its value from startOf. A zombie is not alive. */
export function lives(pid: number, start: string): boolean {
  const stat = statOf(pid);
  return stat?.[19] === start && stat[0] !== 'Z';
}

/** Kills the lab's processes that `which` picks, and waits until they are gone. */
export async function killProcesses(lab: string, which: (role: string) => boolean): Promise<void> {
  const living = () => labProcesses(lab).filter(({pid, role}) => pid !== process.pid && which(role));
  const allGone = () => {
    for (const {pid} of living()) signalProcess(pid, 'SIGKILL');
    return living().length === 0;
  };
  await waitUntil('the processes of the lab are gone', 10_000, allGone, 50);
}

/** Sends a signal; a process that is gone already is no failure. */
export function signalProcess(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'ESRCH')) throw error;
  }
}

// The fields of /proc/PID/stat from the third on: the second is the name, which may hold spaces and parentheses.
function statOf(pid: number): string[] | undefined {
  const text = readProcess(String(pid), 'stat');
  return text === '' ? undefined : text.slice(text.lastIndexOf(')') + 2).split(' ');
}

/** Reads a file of /proc/PID. A process may exit at any moment, so an unreadable file counts as empty. */
export function readProcess(pid: string, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    return '';
  }
}
