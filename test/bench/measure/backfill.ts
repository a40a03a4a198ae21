import {spawn} from 'node:child_process';
import {consoleProgram} from '../../robot/driver/console-program.ts';
import {openSshArguments} from '../../robot/driver/open-ssh.ts';
import type {ClusterUnderTest} from '../cluster-under-test.ts';
import {dockerOn, whileContainerRuns} from '../own-container.ts';
import type {Measure} from '../report.ts';
import {median} from '../statistics.ts';

const lines = 1_000_000;
const lineBytes = 144;
const runs = 3;

/** Every line differs from the previous one, as in a real log. */
const writer = `
  srand(1);
  my $noise = join "", map { ("a".."z", " ", " ")[rand 28] } 1..4096;
  for my $n (1..${lines}) { print substr(sprintf("line %09d %s", $n, substr($noise, ($n * 37) % 3900, 140)), 0, ${lineBytes - 1}), "\\n"; }`;

/** Measures how long pgaf takes to read a million log lines of one container over SSH, compared with plain ssh. */
export function measureBackfill(cluster: ClusterUnderTest): Promise<Measure[]> {
  return whileContainerRuns(cluster, ['perl', '-e', writer], async ({host, name, configurationFile}) => {
    const ended = (await dockerOn(host, ['wait', name])).trim();
    if (ended !== '0') throw new Error(`the log writer ended with ${ended}`);
    const words = [...host.docker, 'logs', '--tail', String(lines), name].join(' ');
    const program = [consoleProgram.bundle, '--config', configurationFile, 'logs', `${name}@${host.name}`];
    const alone: number[] = [];
    const ours: number[] = [];
    // The two alternate, because the load from other programs varies.
    for (let run = 0; run < runs; run++) {
      alone.push(await linesPerSecond('ssh', [...openSshArguments(host.ssh), `${words} 2>&1`]));
      ours.push(await linesPerSecond(consoleProgram.node, [...program, '--tail', String(lines)]));
    }
    const note = `median of ${runs}`;
    return [
      {what: 'a million old lines: ssh HOST docker logs', unit: '/s', console: median(alone), note},
      {what: 'a million old lines: pgaf logs', unit: '/s', console: median(ours), note},
      // A budget is an upper limit, so this row is pgaf's time divided by ssh's time. The limit is 1 / 0.6.
      {
        ...{what: 'a million old lines: time of pgaf, of ssh', unit: '%', budget: 100 / 0.6},
        console: (100 * median(alone)) / median(ours),
      },
    ];
  });
}

function linesPerSecond(command: string, argv: readonly string[]): Promise<number> {
  return new Promise((resolve, reject) => {
    const begin = performance.now();
    let count = 0;
    const child = spawn(command, argv, {stdio: ['ignore', 'pipe', 'inherit']});
    child.stdout.on('data', (chunk: Buffer) => {
      for (let at = chunk.indexOf(10); at !== -1; at = chunk.indexOf(10, at + 1)) count += 1;
    });
    child.once('error', reject);
    child.once('close', () => {
      if (count < lines) reject(new Error(`${command} gave ${count} of ${lines} lines`));
      else resolve((count * 1000) / (performance.now() - begin));
    });
  });
}
