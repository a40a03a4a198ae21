import {spawn} from 'node:child_process';
import {writeFile} from 'node:fs';
import {getPriority} from 'node:os';
import {createInterface} from 'node:readline';
import {signalProcess} from './machines/processes.ts';

/** How a command ended. `exitCode` is null when a signal or the deadline ended it. */
export type LocalCommandResult = {exitCode: number | null; stdout: string; stderr: string};

/**
 * `timeout` is in ms (default: a minute). `input` goes to standard input. `env` replaces the whole environment. `hear` receives each line of standard
 * error as it arrives.
 */
export type CommandOptions = {
  timeout?: number;
  input?: string;
  env?: Readonly<Record<string, string | undefined>>;
  hear?: (line: string) => void;
};

/** Where the lab finds commands. */
export const searchPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** The environment every process of the lab starts with, so that nothing depends on who started it. */
export const plainEnvironment: Readonly<Record<string, string>> = {
  PATH: searchPath,
  HOME: '/root',
  LANG: 'C.UTF-8',
};

/** Runs argv until it exits. Rejects only if it cannot be started; the caller checks the exit status. */
export function run(argv: readonly string[], options: CommandOptions = {}): Promise<LocalCommandResult> {
  const [command, ...args] = argv;
  if (command === undefined) return Promise.reject(new Error('an empty command'));
  return new Promise((resolve, reject) => {
    // With its own process group, the command's children die with it at the deadline, including the one that nsenter starts in a machine.
    const child = spawn(command, args, {
      env: {...(options.env ?? plainEnvironment)},
      cwd: '/',
      stdio: ['pipe', 'pipe', 'pipe'],
      detached: true,
    });
    // Linux shares the CPU between sessions first, so a low priority has to be that of the session. A kernel without this file does not.
    if (getPriority() > 0) writeFile(`/proc/${child.pid}/autogroup`, `${getPriority()}`, () => undefined);
    const deadline = setTimeout(() => killGroup(child.pid), options.timeout ?? 60_000);
    let stdout = '';
    let stderr = '';
    child.stdout.setEncoding('utf8').on('data', text => {
      stdout += text;
    });
    child.stderr.setEncoding('utf8').on('data', text => {
      stderr += text;
    });
    if (options.hear !== undefined) createInterface(child.stderr).on('line', options.hear);
    // A command may exit without reading its input. That is not an error.
    child.stdin.on('error', () => undefined);
    child.on('error', error => {
      clearTimeout(deadline);
      reject(error);
    });
    child.on('close', exitCode => {
      clearTimeout(deadline);
      resolve({exitCode, stdout, stderr});
    });
    child.stdin.end(options.input ?? '');
  });
}

/** Runs argv and returns its standard output. An exit status other than 0 throws an error with the command's output. */
export async function must(argv: readonly string[], options: CommandOptions = {}): Promise<string> {
  const {exitCode, stdout, stderr} = await run(argv, options);
  if (exitCode === 0) return stdout;
  const printed = `${stdout}\n${stderr}`.trim().split('\n').slice(-15).join('\n');
  throw new Error(`${argv.join(' ')}\nended with ${exitCode ?? 'a signal or its deadline'}: ${printed}`);
}

function killGroup(pid: number | undefined): void {
  if (pid !== undefined) signalProcess(-pid, 'SIGKILL');
}
