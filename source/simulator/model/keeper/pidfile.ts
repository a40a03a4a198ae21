import {autoctlFiles, overlayPath} from '../machines/container-files.ts';
import type {ContainerState} from '../simulation.ts';
import {insidePids} from './service-lines.ts';

/**
 * Takes pg_autoctl's pidfile, or returns false if a stale one blocks the start. Unless /tmp is a tmpfs, the file survives a kill, and the next
 * pg_autoctl in the container has the same pid.
 */
export function takePidfile(container: ContainerState): boolean {
  if (container.tmpfs) return true;
  const {files} = container.host;
  const path = pidfileOf(container);
  // A pidfile with the pid of a process that does not exist is replaced, as pg_autoctl does (pidfile.c).
  if (files.get(path)?.trim() === String(insidePids.autoctl)) return false;
  files.set(path, `${insidePids.autoctl}\n`);
  return true;
}

/** Removes the pidfile, as pg_autoctl does on a clean exit. */
export function removePidfile(container: ContainerState): void {
  container.host.files.delete(pidfileOf(container));
}

/** The error and the exit status of pg_autoctl when the pidfile suggests that another instance runs (cli_create_node.c, supervisor.c). */
export function pidfileRefusal(create: boolean): {message: string; status: number} {
  const pid = insidePids.autoctl;
  return create
    ? {message: `pg_autoctl is already running with pid ${pid}`, status: 3}
    : {
        message: `An instance of pg_autoctl is already running with PID ${pid}, as seen in pidfile "${autoctlFiles.pid}"`,
        status: 12,
      };
}

function pidfileOf({name}: ContainerState): string {
  return overlayPath(name, autoctlFiles.pid);
}
