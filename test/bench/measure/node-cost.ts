import {mkdtempSync} from 'node:fs';
import {join} from 'node:path';
import {setTimeout as sleep} from 'node:timers/promises';
import {primaryOf} from '../../lab/clients/witness.ts';
import type {Lab} from '../../lab/lab.ts';
import {openConsole} from '../../robot/driver/console-program.ts';
import type {Measure} from '../report.ts';

/** The cost of one console is smaller than the noise of pg_autoctl, so several run at once. */
const consoles = 5;
const seconds = 120;

/** Measures the processor time that a console costs on the VM of the primary, as the difference from a time without one. */
export async function measureNodeCost(lab: Lab): Promise<Measure[]> {
  const {host} = await primaryOf(lab);
  /** The ticks of the VM's processes and of their ended children, by program. A `docker exec` and what it has run count for the shim. */
  async function ticks(): Promise<ReadonlyMap<string, number>> {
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
  async function percents(): Promise<(names: RegExp) => number> {
    const before = await ticks();
    await sleep(seconds * 1000);
    const after = [...(await ticks())];
    return names =>
      after.reduce((sum, [name, count]) => sum + (names.test(name) ? count - (before.get(name) ?? 0) : 0), 0) / seconds;
  }
  const without = await percents();
  const robots = [];
  for (let count = 0; count < consoles; count++) {
    const home = mkdtempSync(join(lab.directory, 'home-'));
    const robot = openConsole({configuration: lab.configFile, home, columns: 80, rows: 24});
    robots.push(robot);
    await robot.waitFor(/HEALTHY +can write/, 120_000);
  }
  await sleep(15_000);
  const watched = await percents();
  for (const robot of robots) await robot.close();
  const cost = (names: RegExp) => (watched(names) - without(names)) / consoles;
  return [
    {
      what: 'the readings on the primary',
      unit: '%',
      budget: 1,
      console: cost(/^(postgres|psql|containerd-shim)$/),
      note: 'with each docker exec',
    },
    {what: 'their way through Docker and sshd', unit: '%', console: cost(/^(sshd|docker|dockerd|containerd)$/)},
  ];
}
