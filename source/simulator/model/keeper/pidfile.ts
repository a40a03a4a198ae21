import {autoctlFiles, overlayPath} from '../machines/container-files.ts';
import {makeFolders, parentOf} from '../machines/files.ts';
import type {ContainerState} from '../simulation.ts';
import {insidePids} from './service-lines.ts';

/**
 * pg_autoctl's pidfile in a container whose /tmp is no tmpfs: it outlives the process when that is killed, and the next one has the same
 * number. With a tmpfs there is nothing to keep.
 */
export function takePidfile(container: ContainerState): boolean {
  if (container.tmpfs) return true;
  const {files} = container.host;
  const path = pidfileOf(container);
  // A process that does not exist holds nothing: then the file is removed, as pg_autoctl does (pidfile.c).
  if (files.entry(path)?.content.trim() === String(insidePids.autoctl)) return false;
  makeFolders(files, parentOf(path), {owner: 'root', mode: 0o755});
  files.write(path, `${insidePids.autoctl}\n`, {owner: 'root', mode: 0o644});
  return true;
}

/** pg_autoctl ends in good order. */
export function removePidfile(container: ContainerState): void {
  container.host.files.remove(pidfileOf(container), false);
}

/** What it says when another one seems to run, and the status with which it ends (cli_create_node.c, supervisor.c). */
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
