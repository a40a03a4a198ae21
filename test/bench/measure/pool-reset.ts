import {serverPrograms} from '../../connect/postgres-pair.ts';
import {must, plainEnvironment} from '../../lab/command.ts';
import {loopbackPool, shopper} from '../../router/loopback-pool.ts';
import type {Measure} from '../report.ts';
import {median} from '../statistics.ts';

const clients = 8;
const loads = [['-S'], ['-S', '-M', 'prepared'], ['-N']];

/** The rate of a pool with and without its reset after each transaction. The two take turns, so a busy machine slows both. */
export async function measurePoolReset(): Promise<Measure[]> {
  const router = await loopbackPool('on a VM', clients);
  const pgbench = async (port: number, words: readonly string[]) => {
    const argv = [`${serverPrograms()}/pgbench`, '-h', '127.0.0.1', '-p', `${port}`, '-U', shopper.user, ...words];
    const env = {...plainEnvironment, PGPASSWORD: shopper.password};
    return Number(/^tps = ([\d.]+)/m.exec(await must([...argv, shopper.database], {env, timeout: 300_000}))?.[1]);
  };
  const measures: Measure[] = [];
  try {
    await pgbench(router.plainPort, ['-i', '-q', '-s', '2']);
    for (const load of loads) {
      const rates: [number[], number[]] = [[], []];
      for (let round = 0; round < 9; round++)
        for (const resets of [0, 1] as const) {
          await router.tellPool(`set server_reset_query_always = ${resets}`);
          rates[resets].push(await pgbench(router.poolPort, [...load, '-n', '-c', `${clients}`, '-t', '200']));
        }
      const [without = 0, ours = 0] = rates.map(median);
      const what = `pgbench ${load.join(' ')}: the reset of the pool costs`;
      const note = `${Math.round(ours)} and ${Math.round(without)} a second`;
      measures.push({what, unit: '%', console: 100 * (1 - ours / without), note});
    }
  } finally {
    await router.close();
  }
  return measures;
}
