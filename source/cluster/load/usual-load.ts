import type {PostgresReading} from '../servers/postgres-reading.ts';
import {type LoadTotals, sumOf} from './load-totals.ts';
import type {SlowTimes, SuspectChange} from './node-load.ts';

/** What a server does while it is not slow. All primaries of a group share it, so a failover does not wipe it. */
export type UsualLoad = {
  tally: LoadTotals;
  /** The clients that have been connected, as `role (application)`. */
  clients: readonly string[];
  /** What has changed lately. A single `pgaf status` has not seen it happen. */
  changes?: readonly SuspectChange[];
  /** The slowdown that was under way at `seenAt`, on the server that started at `startedAt`. A single `pgaf status` learns from it what it has not seen itself. */
  slowdown?: {
    startedAt: number;
    since: number;
    seenAt: number;
    isLossy: boolean;
    resentPart: number;
    times?: SlowTimes | undefined;
    changes: readonly SuspectChange[];
  };
};

/** What a server did this many seconds of work ago counts half. */
const halfLifeSeconds = 3600;
const [mostStatements, mostClients] = [100, 50];

export const emptyBaseline: UsualLoad = {tally: sumOf([]), clients: []};

/** Adds a time in which the server was not slow. */
export function withLearned(usual: UsualLoad, tally: LoadTotals, clients: readonly string[]): UsualLoad {
  const {server, statements} = sumOf([usual.tally, tally], 0.5 ** (tally.server.seconds / halfLifeSeconds));
  const most = [...statements]
    .sort(([, one], [, other]) => other.calls + other.busy - one.calls - one.busy)
    .slice(0, mostStatements);
  return {
    ...usual,
    tally: {server, statements: new Map(most)},
    clients: [...new Set([...clients, ...usual.clients])].slice(0, mostClients),
  };
}

/** Whether pgaf has watched long enough to call something unusual. */
export function isKnown({tally: {server}}: UsualLoad): boolean {
  return server.samples >= 4 && server.seconds >= 4 && server.commits + server.transactions > 0;
}

/** The nodes of a group share a system identifier. Each standby has readers of its own. */
export function usualKey({inRecovery, systemIdentifier = ''}: PostgresReading, host: string): string {
  return inRecovery ? `standby on ${host}` : `primary of ${systemIdentifier}`;
}
