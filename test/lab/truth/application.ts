import {spawn} from 'node:child_process';
import {createInterface} from 'node:readline';
import {fileURLToPath} from 'node:url';
import {connectionString} from '../clients/load.ts';
import {plainEnvironment} from '../command.ts';
import {planOf} from '../lab.ts';
import {marks} from '../machines/processes.ts';

/** An application that writes a row every 200 ms. */
type Application = {
  /** When each row was acknowledged, in ms since 1970, oldest first. */
  acknowledged: readonly number[];
  end: () => void;
};

/** Starts the application in a separate process. */
export function startApplication(lab: string): Application {
  const script = fileURLToPath(new URL('write-rows.ts', import.meta.url));
  const child = spawn(process.execPath, [script, connectionString(planOf(lab))], {
    env: {...plainEnvironment, ...marks(lab, 'truth')},
    cwd: '/',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const acknowledged: number[] = [];
  createInterface(child.stdout).on('line', line => acknowledged.push(Number(line)));
  return {acknowledged, end: () => child.kill('SIGKILL')};
}
