import {setTimeout as sleep} from 'node:timers/promises';
import type {Lab} from '../lab/lab.ts';

/** The ticks of a VM's processes and of their ended children, by program. A `docker exec` and what it has run count for the shim. */
async function ticksOf(lab: Lab, host: string): Promise<ReadonlyMap<string, number>> {
  const {stdout} = await lab.exec(host, ['sh', '-c', 'cat /proc/[0-9]*/stat 2>/dev/null']);
  const sums = new Map<string, number>();
  for (const [, name = '', fields = ''] of stdout.matchAll(/\((.*)\) (.*)/g)) {
    const own = fields
      .split(' ')
      .slice(11, 15)
      .reduce((sum, each) => sum + Number(each), 0);
    sums.set(name, (sums.get(name) ?? 0) + own);
  }
  return sums;
}

/** Watches a VM for a while. Returns the share of one core, in percent, that the programs with these names have used. */
export async function cpuOf(lab: Lab, host: string, seconds: number): Promise<(names: RegExp) => number> {
  const before = await ticksOf(lab, host);
  await sleep(seconds * 1000);
  const after = [...(await ticksOf(lab, host))];
  return names =>
    after.reduce((sum, [name, count]) => sum + (names.test(name) ? count - (before.get(name) ?? 0) : 0), 0) / seconds;
}
