import type {FindingCode} from '../../source/cluster/codes/finding-code.ts';

/** The codes for which the key `!` starts a remedy in a situation of advice.test.ts, which checks this list. */
export const playedRepairs: readonly FindingCode[] = [
  'asynchronous',
  'damaged-node',
  'differs-from-primary',
  'docker-route',
  'logins-refused',
  'loopback-trust',
  'lost-slot',
  'near-limit',
  'next-failover-blocks',
  'no-candidate',
  'not-identified',
  'not-registered',
  'primary-in-recovery',
  'psql-failed',
  'R03',
  'R04',
  'R05',
  'R06',
  'R07',
  'R08',
  'R09',
  'R10',
  'R11',
  'R15',
  'R18',
  'R19',
  'R20',
  'R21',
  'R25',
  'R26',
  'R27',
  'R29',
  'R31',
  'R32',
  'R36',
  'R37',
  'R43',
  'R49',
  'R50',
  'read-only',
  'router-down',
  'router-without-password',
  'server-error',
  'slot-keeps-wal',
  'stale-timeline',
  'watcher-down',
  'would-lock-out',
  'would-not-start',
  'wraparound',
];

/** The codes whose remedy needs sessions, routers or Compose files, which the simulated cluster lacks. The tests on the lab start these. */
const labRepairs: readonly FindingCode[] = [
  'connections',
  'container-missing',
  'lock-waits',
  'no-router',
  'out-of-memory',
  'sequence-runs-out',
  'slow-writes',
];

export function isRepairedByKey(code: string): boolean {
  return [...playedRepairs, ...labRepairs].some(each => each === code);
}
