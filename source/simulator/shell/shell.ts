import {Readable} from 'node:stream';
import type {
  ContainerProgram,
  ContainerPrograms,
  ProgramContainer,
  SimulatedProcess,
} from '../model/machines/program.ts';
import {capturedOutput, outputOf} from './output.ts';

/** A command, and the operator that joins it to the next one. */
type ShellCommand = {argv: string[]; next?: string};

const quoted = /'([^']*)'|"((?:[^"\\$`]|\\.)*)"|\\(.)/gs;
const token = new RegExp(`(&&|\\|\\||[;|>\\n])|((?:${quoted.source}|[^\\s'"\\\\;|&<>()$\`])+)|\\S`, 'gs');

/** Parses simple commands with `;`, `&&`, `||`, `|` and `>`, as in pgaf's fixes. Returns undefined for any other syntax, such as a variable. */
function parseLine(line: string): readonly ShellCommand[] | undefined {
  let command: ShellCommand = {argv: []};
  const commands = [command];
  for (const [, operator, word] of line.matchAll(token)) {
    if (word !== undefined) {
      command.argv.push(
        word.replaceAll(quoted, (_, single, double, escaped) => single ?? escaped ?? unescaped(double)),
      );
    } else if (operator === undefined) {
      return undefined;
    } else {
      command.next = operator;
      command = {argv: []};
      commands.push(command);
    }
  }
  return commands.filter(({argv}) => argv.length > 0);
}

function unescaped(doubleQuoted: string): string {
  return doubleQuoted.replaceAll(/\\(["\\$`])/g, '$1');
}

/** Simulates `sh -c LINE`. */
export async function runLine(
  process: SimulatedProcess,
  place: ProgramContainer,
  programs: ContainerPrograms,
  line: string,
): Promise<number> {
  const commands = parseLine(line);
  if (commands === undefined) {
    await outputOf(process).error('sh: 1: the simulated shell does not know this script\n');
    return 2;
  }
  let status = 0;
  let isSkipped = false;
  /** The output of the previous command, and where it goes. */
  let handed: {by: string; text: string} | undefined;
  for (const {argv, next} of commands) {
    const child = {...process, argv, ...(handed !== undefined && {stdin: Readable.from([handed.text])})};
    const run = (each: SimulatedProcess) => startProgram(each, place, programs);
    if (isSkipped) {
      if (next === '|' || next === '>') continue;
    } else if (handed?.by === '>') {
      place.world.files(place.host).set(argv[0] ?? '', handed.text);
    } else if (next === '|' || next === '>') {
      handed = {by: next, text: await capturedOutput(child, run)};
      continue;
    } else {
      status = await run(child);
    }
    if (process.signal.aborted) break;
    handed = undefined;
    isSkipped = next === '&&' ? status !== 0 : next === '||' && status === 0;
  }
  return status;
}

export async function startProgram(
  process: SimulatedProcess,
  place: ProgramContainer,
  programs: ContainerPrograms,
): Promise<number> {
  const argv = process.argv.slice(process.argv[0] === 'exec' ? 1 : 0);
  const [name = ''] = argv;
  const program = programs(name);
  if (program !== undefined) return program({...process, argv}, place);
  await outputOf(process).error(`sh: 1: ${name}: not found\n`);
  return 127;
}

/** Finds a program of a table by its name or path. */
export function programIn(
  table: Readonly<Record<string, ContainerProgram>>,
  path: string,
): ContainerProgram | undefined {
  const name = path.slice(path.lastIndexOf('/') + 1);
  return Object.hasOwn(table, name) ? table[name] : undefined;
}
