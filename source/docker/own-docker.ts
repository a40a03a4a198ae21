import {execFile, spawn} from 'node:child_process';
import type {Problem} from '../cluster/problem.ts';
import type {ProcessEnd, Session} from '../ssh/host-connection.ts';

/** The Docker of the machine that pgaf runs on. It may not be installed. */
export type OwnDocker = {
  /** The architecture of a local image, as Docker names it. Undefined if the image or Docker is missing. */
  architectureOf(image: string): Promise<string | undefined>;
  /** Runs `docker save`. The caller must read stdout and stderr. `signal` kills the process. */
  save(image: string, signal: AbortSignal): ImageOutput;
};

/** A local or remote process that writes an image to its standard output. */
export type ImageOutput = Pick<Session, 'stdout' | 'stderr' | 'ended' | 'close'>;

const answerMs = 5000;

/** The Docker of this machine, as `docker` finds it in this environment (PATH, DOCKER_HOST, its context). */
export function ownDocker(environment: NodeJS.ProcessEnv): OwnDocker {
  return {
    architectureOf(image) {
      const argv = ['image', 'inspect', '--format', '{{.Architecture}}', image];
      return new Promise(resolve => {
        execFile('docker', argv, {timeout: answerMs, env: environment}, (error, stdout) => {
          const architecture = stdout.trim();
          resolve(error === null && architecture !== '' ? architecture : undefined);
        });
      });
    },
    save(image, signal) {
      const child = spawn('docker', ['save', image], {stdio: ['ignore', 'pipe', 'pipe'], signal, env: environment});
      const {promise: ended, resolve} = Promise.withResolvers<ProcessEnd>();
      child.on('error', error => resolve({exitCode: null, signal: null, problem: problemOf(error, signal)}));
      child.on('close', (exitCode, killedBy) => resolve({exitCode, signal: killedBy}));
      return {stdout: child.stdout, stderr: child.stderr, ended, close: () => child.kill()};
    },
  };
}

function problemOf(error: Error, signal: AbortSignal): Problem {
  return signal.aborted
    ? {kind: 'cancelled', message: 'it was interrupted'}
    : {kind: 'command-failed', message: `docker cannot be run here: ${error.message}`};
}
