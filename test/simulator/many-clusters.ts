import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {join} from 'node:path';
import {fileURLToPath} from 'node:url';
import {onTestFinished} from 'vitest';
import {temporaryFolder} from '../robot/driver/console-program.ts';

type ManyClusters = {
  /** The configuration file with all the clusters. */
  config: string;
  /** Breaks or repairs something, such as `2:kill pg_node1`. */
  play(fault: string): void;
  close(): void;
};

/** Starts simulated clusters c01, c02 and so on in a separate process, which ends after the test. */
export async function manyClusters(count: number, ...faults: string[]): Promise<ManyClusters> {
  const clusters = await openManyClusters(temporaryFolder(), count, ...faults);
  onTestFinished(clusters.close);
  return clusters;
}

/** Like `manyClusters`, but the caller has to close them. Their keys are in the folder. */
export async function openManyClusters(folder: string, count: number, ...faults: string[]): Promise<ManyClusters> {
  const program = fileURLToPath(new URL('many-clusters-program.ts', import.meta.url));
  const words = ['--disable-warning=ExperimentalWarning', program, folder, String(count), ...faults];
  const child = spawn(process.execPath, words, {stdio: ['pipe', 'pipe', 'inherit']});
  const failed = once(child, 'exit').then(() => {
    throw new Error('the simulated clusters could not be started');
  });
  await Promise.race([once(child.stdout, 'data'), failed]);
  // From here on, the exit of the process is not a failure, because `close` ends it.
  failed.catch(() => undefined);
  return {
    config: join(folder, 'pgaf.yaml'),
    play: fault => void child.stdin.write(`${fault}\n`),
    close: () => void child.kill('SIGKILL'),
  };
}
