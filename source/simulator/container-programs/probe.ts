import {probeMark, readOnlyAnswer} from '../../postgres/probe-script.ts';
import type {ContainerPlace, SimulatedProcess} from '../model/machines/program.ts';
import {takeLines} from '../shell/input.ts';
import {outputOf} from '../shell/output.ts';
import {waitFor} from '../shell/wait.ts';

/** How often a commit that waits looks for its standby. Simulated milliseconds. */
const lookMs = 20;

/** What the script of the write probe prints: one commit for each line, which waits for a standby as the simulated application's do. */
export async function probeCommits(
  process: SimulatedProcess,
  place: ContainerPlace,
  [, seconds = '3']: readonly string[],
): Promise<number> {
  const output = outputOf(process);
  await takeLines(process, output, async request => {
    const {exitStatus, text} = await commit(process, place, Number(seconds) * 1000);
    await output.out(`${probeMark} ${request.trim()} ${exitStatus} ${text}\n`);
  });
  return 0;
}

async function commit({signal}: SimulatedProcess, place: ContainerPlace, deadlineMs: number) {
  const {world, host, container} = place;
  const node = world.keeper(host, container)?.nodeName;
  const begin = world.now();
  for (;;) {
    const found = world.postgres(host, container);
    if (!found.ok) return {exitStatus: 2, text: found.error.replaceAll(/\s+/g, ' ')};
    if (found.value.inRecovery || found.value.readOnly) return {exitStatus: 0, text: readOnlyAnswer};
    const isAcknowledged = world.truth().groups.some(({acknowledging}) => acknowledging.includes(node ?? ''));
    const took = world.now() - begin;
    if (isAcknowledged) return {exitStatus: 0, text: `3/5B0 Time: ${(took + 0.8).toFixed(3)} ms`};
    if (took >= deadlineMs || !(await waitFor(world, lookMs, signal)))
      return {exitStatus: 124, text: 'WARNING:  canceling wait for synchronous replication due to user request'};
  }
}
