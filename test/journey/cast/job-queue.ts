import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {join} from 'node:path';
import {createInterface} from 'node:readline';
import {expect} from 'vitest';
import {must, plainEnvironment} from '../../lab/command.ts';
import {waitUntil} from '../../lab/wait.ts';
import {consoleProgram} from '../../robot/driver/console-program.ts';
import {lab, minutes} from './person.ts';

/** graphile-worker with its defaults. It prints each job that was accepted, and each that has run. */
const program = `
const {run} = await import('graphile-worker');
process.stdin.on('end', () => process.exit()).resume();
// It does not catch every error of a connection that a switchover ends.
process.on('unhandledRejection', error => console.error(error));
const runner = await run({connectionString: process.argv[1], taskList: {note: id => console.log('ran', id)}});
for (let id = 0; ; id += 1) {
  await runner.addJob('note', id).then(() => console.log('added', id), () => undefined);
  await new Promise(resolve => setTimeout(resolve, 500));
}`;

/** `expectAllJobs` expects it to work, and to have run every job that it has accepted. */
export type JobQueue = {expectAllJobs(): Promise<void>; stop(): Promise<unknown>};

/** Starts a job queue from npm on the laptop. */
export async function startJobQueue(setting: string): Promise<JobQueue> {
  const cwd = join(lab.directory, 'job-queue');
  await must(['npm', 'install', '--prefix', cwd, '--ignore-scripts', 'graphile-worker'], {
    env: process.env,
    timeout: 5 * minutes,
  });
  const node = ['env', '-C', cwd, consoleProgram.node, '--input-type=module', '-e', program, setting];
  const [command = '', ...words] = lab.argvInside('laptop', node) ?? [];
  const child = spawn(command, words, {env: plainEnvironment});
  const closed = once(child, 'close');
  let errors = '';
  child.stderr.on('data', text => (errors = `${errors}${text}`.slice(-2000)));
  const jobs = {added: new Set<string>(), ran: new Set<string>()};
  createInterface(child.stdout).on('line', line => {
    const [kind, id = ''] = line.split(' ');
    if (kind === 'added' || kind === 'ran') jobs[kind].add(id);
  });
  const expectAllJobs = async () => {
    const before = jobs.added.size;
    await waitUntil('the queue accepts a job', minutes, () => child.exitCode !== null || jobs.added.size > before);
    expect(child.exitCode, errors).toBeNull();
    const accepted = new Set(jobs.added);
    await expect.poll(() => [...accepted.difference(jobs.ran)], {timeout: minutes}).toEqual([]);
  };
  const stop = () => {
    child.stdin.end();
    return closed;
  };
  return {expectAllJobs, stop};
}
