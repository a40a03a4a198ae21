import {machineName} from '../model/machines/container-files.ts';
import type {ShellPrompt} from '../shell/shell.ts';

/** The prompt of bash in a container. */
export const containerPrompt: ShellPrompt = (_process, place, directory) =>
  `postgres@${machineName(place)}:${directory}$ `;
