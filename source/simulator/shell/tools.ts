import {baseName, parentOf} from '../model/machines/files.ts';
import type {ContainerProgram} from '../model/machines/program.ts';
import {df} from './disk-tools.ts';
import {fileChanges} from './file-changes.ts';
import {fileReaders} from './file-readers.ts';
import {interruptible} from './interruptible.ts';
import {machineTools} from './machine-tools.ts';
import {print} from './output.ts';
import {textTools} from './text-tools.ts';

/** The basic shell tools that both hosts and containers have, by name. */
export const tools: Readonly<Record<string, ContainerProgram>> = {
  ...interruptibleTools({
    ...machineTools,
    ...fileChanges,
    df,
    basename: print(({argv: [, path = '']}) => `${baseName(path)}\n`),
    dirname: print(({argv: [, path = '']}) => `${path.includes('/') ? parentOf(path) : '.'}\n`),
  }),
  // These tools read standard input, so they handle Ctrl-C themselves.
  ...fileReaders,
  ...textTools,
};

/** Wraps programs, so that Ctrl-C ends them on a terminal. */
export function interruptibleTools(
  programs: Readonly<Record<string, ContainerProgram>>,
): Readonly<Record<string, ContainerProgram>> {
  return Object.fromEntries(Object.entries(programs).map(([name, program]) => [name, interruptible(program)]));
}
