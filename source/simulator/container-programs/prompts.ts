import {machineName} from '../model/machines/container-files.ts';
import type {ContainerPlace} from '../model/machines/program.ts';
import type {ShellPrompt} from '../shell/shell.ts';

/** The prompt of bash in a container. */
export const containerPrompt: ShellPrompt = (_process, place, directory) =>
  `postgres@${machineName(place)}:${directory}$ `;

/** What a container's PostgreSQL is, as the files of its PGDATA tell. */
export function roleWord({world, host, container}: ContainerPlace): string {
  const role = world.containers(host).find(each => each.name === container)?.role;
  if (role === 'monitor') return 'monitor';
  const postgres = world.postgres(host, container);
  if (!postgres.ok) return 'down';
  return postgres.value.inRecovery ? 'standby' : 'primary';
}
