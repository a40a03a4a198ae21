import {autoctlFiles, containerFiles} from '../model/machines/container-files.ts';
import {dataDirectory} from '../model/machines/places.ts';
import type {ContainerPlace} from '../model/machines/program.ts';

/** What the script of a report prints: the files with the settings of PostgreSQL and pg_autoctl. */
export function settingsText(place: ContainerPlace): string {
  const isSetting = (path: string) =>
    path === autoctlFiles.config || /^[^/]+\.conf$/.test(path.slice(dataDirectory.length + 1));
  return [...containerFiles(place)]
    .filter(([path]) => isSetting(path))
    .map(([path, text]) => `== ${path}\n${text}`)
    .join('');
}
