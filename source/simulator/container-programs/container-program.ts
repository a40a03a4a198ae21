import type {ContainerProgram} from '../model/machines/program.ts';
import {interruptible} from '../shell/interruptible.ts';
import {createShell} from '../shell/shell.ts';
import {interruptibleTools, tools} from '../shell/tools.ts';
import {consoleScripts} from './console-scripts.ts';
import {pgAutoctl} from './pg-autoctl/pg-autoctl.ts';
import {containerPrompt} from './prompts.ts';
import {psql} from './psql.ts';
import {containerTools} from './tools.ts';

/** Finds a program of the simulated image by its name or path; undefined when the image has no such program. */
export function containerProgram(name: string): ContainerProgram | undefined {
  const plain = name.replace(/^\/(usr\/(local\/)?)?bin\//, '').replace(/^\/usr\/lib\/postgresql\/15\/bin\//, '');
  return Object.hasOwn(programs, plain) ? programs[plain] : undefined;
}

const shell = createShell(containerProgram, containerPrompt, consoleScripts(containerProgram));

const programs: Readonly<Record<string, ContainerProgram>> = {
  ...tools,
  ...interruptibleTools(containerTools),
  psql,
  pg_autoctl: interruptible(pgAutoctl),
  sh: shell,
  bash: shell,
  dash: shell,
};
