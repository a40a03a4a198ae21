import type {ContainerProgram} from '../model/machines/program.ts';
import {interruptible} from '../shell/interruptible.ts';
import {programIn, runLine} from '../shell/shell.ts';
import {tools} from '../shell/tools.ts';
import {consoleScripts} from './console-scripts.ts';
import {pgAutoctl} from './pg-autoctl/pg-autoctl.ts';
import {psql} from './psql.ts';

/** Finds a program of the simulated image by its name or path; undefined when the image has no such program. */
export function containerProgram(name: string): ContainerProgram | undefined {
  return programIn(programs, name);
}

const runScript = consoleScripts(containerProgram);

const sh: ContainerProgram = async (process, place) => {
  const [, , script = '', ...parameters] = process.argv;
  return (await runScript(process, place, script, parameters)) ?? runLine(process, place, containerProgram, script);
};

const programs = {...tools, psql, pg_autoctl: interruptible(pgAutoctl), sh};
