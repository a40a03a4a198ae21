import {containerFiles} from '../model/machines/container-files.ts';
import {dfText} from '../model/machines/disk-reading.ts';
import {hostTime} from '../model/machines/host-clock.ts';
import type {ContainerProgram, ProgramContainer, SimulatedProcess} from '../model/machines/program.ts';
import {inputLines} from './input.ts';
import {outputOf, print} from './output.ts';
import {waitFor} from './wait.ts';

const succeeds: ContainerProgram = async () => 0;

/** The small programs that pgaf, its fixes and its tests run on a host or in a container. The simulated files have no directories and no permissions. */
export const tools: Readonly<Record<string, ContainerProgram>> = {
  true: succeeds,
  false: async () => 1,
  cd: succeeds,
  chmod: succeeds,
  cat,
  grep,
  echo: print(({argv}) => `${argv.slice(1).join(' ')}\n`),
  hostname: print((_process, {host}) => `${host}\n`),
  uname: print((_process, {host}) => `Linux ${host} 6.1.0-28-amd64 x86_64 GNU/Linux\n`),
  df: print((_process, {world, host}) => dfText(world, host, ['/'])),
  date: print(({argv}, {world, host}) => {
    const at = hostTime(world, host);
    return argv[1] === '+%s%N' ? `${at}000000\n` : `${new Date(at).toISOString()}\n`;
  }),
  sleep: async ({argv, signal}, {world}) => ((await waitFor(world, Number(argv[1]) * 1000, signal)) ? 0 : 130),
};

async function cat(process: SimulatedProcess, place: ProgramContainer): Promise<number> {
  const output = outputOf(process);
  const paths = process.argv.slice(1);
  if (paths.length === 0) for await (const line of inputLines(process)) await output.out(`${line}\n`);
  const files = place.container === place.host ? place.world.files(place.host) : containerFiles(place);
  for (const path of paths) {
    const text = files.get(path);
    if (text === undefined) await output.error(`cat: ${path}: No such file or directory\n`);
    else await output.out(text);
  }
  return paths.every(path => files.has(path)) ? 0 : 1;
}

async function grep(process: SimulatedProcess): Promise<number> {
  const pattern = new RegExp(process.argv[1] ?? '');
  const found = (await Array.fromAsync(inputLines(process))).filter(line => pattern.test(line));
  await outputOf(process).out(found.map(line => `${line}\n`).join(''));
  return found.length > 0 ? 0 : 1;
}
