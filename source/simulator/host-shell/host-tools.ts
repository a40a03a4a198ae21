import type {ContainerProgram, SimulatedProcess} from '../model/machines/program.ts';
import {print} from '../shell/output.ts';

/** The small programs that a host has in its own way: its users are not those of a container. */
export const hostTools: Readonly<Record<string, ContainerProgram>> = {
  whoami: print(process => `${userOf(process)}\n`),
  id: print(process => {
    const user = userOf(process);
    const number = user === 'root' ? 0 : 1000;
    if (process.argv.includes('-u')) return process.argv.includes('-n') ? `${user}\n` : `${number}\n`;
    return `uid=${number}(${user}) gid=${number}(${user}) groups=${number}(${user}),998(docker)\n`;
  }),
};

function userOf({environment}: SimulatedProcess): string {
  return environment.USER || 'root';
}
