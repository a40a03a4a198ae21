import {atRest, type ClusterUnderTest} from '../cluster-under-test.ts';
import {showsWholeTable} from '../screen-marks.ts';
import {type Subject, whileOpen} from '../subject.ts';

/** What a program costs while nothing happens. */
export type IdleCost = {
  bytesPerSecond: number;
  residentMegabytes: number;
  proportionalMegabytes: number;
  /** The transactions per second and the connections that the program adds on the monitor. */
  transactionsPerSecond: number;
  connections: number;
  /** Scans of the monitor's event table a second: nobody but a console reads it, so this counts reads without noise. */
  eventScansPerSecond: number;
};

/** The monitor's base load: the nodes' reports, the health checks, and any other clients. */
type MonitorLoad = Pick<IdleCost, 'transactionsPerSecond' | 'connections' | 'eventScansPerSecond'>;

const settleSeconds = 3;

/** Measures a program that idles on its first screen. The monitor's base load is measured before and after, for half as long each. */
export async function measureIdle(
  cluster: ClusterUnderTest,
  subject: Subject,
  nodeNames: readonly string[],
  seconds: number,
): Promise<IdleCost> {
  await atRest(cluster);
  const before = await measureMonitorLoad(cluster, seconds / 2);
  const cost = await costOf(cluster, subject, nodeNames, seconds);
  const after = await measureMonitorLoad(cluster, seconds / 2);
  return {
    ...cost,
    transactionsPerSecond:
      cost.transactionsPerSecond - (before.transactionsPerSecond + after.transactionsPerSecond) / 2,
    connections: cost.connections - before.connections,
    eventScansPerSecond: cost.eventScansPerSecond - before.eventScansPerSecond,
  };
}

/** Percent of a core that each of two programs uses while both are open, so that the machine is equally fast for both. */
export function measureIdleCpu(
  [one, other]: readonly [Subject, Subject],
  nodeNames: readonly string[],
  seconds: number,
): Promise<readonly [number, number]> {
  const percentOf = (subject: Subject) =>
    whileOpen(subject, 120, 35, async robot => {
      await robot.waitFor(showsWholeTable(nodeNames), 20_000);
      await pause(settleSeconds);
      const before = await subject.cpuSeconds(robot);
      const start = performance.now();
      await pause(seconds);
      const used = (await subject.cpuSeconds(robot)) - before;
      return (used / ((performance.now() - start) / 1000)) * 100;
    });
  return Promise.all([percentOf(one), percentOf(other)]);
}

function costOf(
  cluster: ClusterUnderTest,
  subject: Subject,
  nodeNames: readonly string[],
  seconds: number,
): Promise<IdleCost> {
  return whileOpen(subject, 120, 35, async robot => {
    await robot.waitFor(showsWholeTable(nodeNames), 20_000);
    // The cost of starting up must not count as idle cost.
    await pause(settleSeconds);
    const bytes = robot.rawBytes();
    const start = performance.now();
    const load = await measureMonitorLoad(cluster, seconds);
    const elapsed = (performance.now() - start) / 1000;
    const written = robot.rawBytes() - bytes;
    const {resident, proportional} = await subject.memory(robot);
    return {
      ...load,
      bytesPerSecond: written / elapsed,
      residentMegabytes: resident / 1e6,
      proportionalMegabytes: proportional / 1e6,
    };
  });
}

async function measureMonitorLoad(cluster: ClusterUnderTest, seconds: number): Promise<MonitorLoad> {
  const before = await monitorCounters(cluster);
  await pause(seconds);
  const after = await monitorCounters(cluster);
  const elapsed = (after.at - before.at) / 1000;
  return {
    transactionsPerSecond: (after.transactions - before.transactions) / elapsed,
    eventScansPerSecond: (after.eventScans - before.eventScans) / elapsed,
    connections: after.connections,
  };
}

type Counters = {transactions: number; eventScans: number; connections: number; at: number};

async function monitorCounters(cluster: ClusterUnderTest): Promise<Counters> {
  const [row] = await cluster.query(
    `select xact_commit + xact_rollback as transactions,
            (select seq_scan + idx_scan from pg_stat_user_tables
              where schemaname = 'pgautofailover' and relname = 'event') as "eventScans",
            (select count(*) from pg_stat_activity where datname = current_database()) as connections
       from pg_stat_database where datname = current_database()`,
  );
  const count = (name: string) => Number(row?.[name]);
  return {
    transactions: count('transactions'),
    eventScans: count('eventScans'),
    connections: count('connections'),
    at: performance.now(),
  };
}

function pause(seconds: number): Promise<void> {
  return new Promise(resolve => setTimeout(resolve, seconds * 1000));
}
