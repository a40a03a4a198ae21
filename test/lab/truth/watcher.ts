import {spawn} from 'node:child_process';
import {mkdirSync} from 'node:fs';
import {join} from 'node:path';
import {createInterface} from 'node:readline';
import {type StatusDocument, statusDocumentSchema} from '../../commands/status/status-document.ts';
import {plainEnvironment} from '../command.ts';
import type {Lab} from '../lab.ts';
import {marks} from '../machines/processes.ts';

/** `pgaf status --watch --json`, which says every second how the cluster is. */
export type Watcher = {
  /** Everything that it has said, oldest first. */
  said: readonly StatusDocument[];
  end: () => void;
};

/** Starts it; `program` is the built one. */
export function startWatcher(lab: Lab, program: string): Watcher {
  const home = join(lab.directory, 'truth-home');
  mkdirSync(home, {recursive: true});
  const child = spawn(process.execPath, [program, 'status', '--watch', '--json', '--config', lab.configFile], {
    env: {...plainEnvironment, ...marks(lab.name, 'truth'), HOME: home},
    cwd: home,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const said: StatusDocument[] = [];
  createInterface(child.stdout).on('line', line => said.push(statusDocumentSchema.parse(JSON.parse(line))));
  return {said, end: () => child.kill('SIGTERM')};
}
