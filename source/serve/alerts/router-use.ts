import {type AssessedSnapshot, assess} from '../../cluster/assess.ts';
import type {RouterAssessment} from '../../cluster/readings/containers/router-reading.ts';
import {current} from '../../cluster/sample.ts';
import {withoutClientText} from '../../cluster/secrets/client-text.ts';
import type {AlertMemory} from './memory.ts';

type RouterUse = NonNullable<AlertMemory['routerUse']>;

const hourMs = 3_600_000;
/** A router counts as used for this long after its last client. */
const usedMs = 7 * 24 * hourMs;
/** Short connections can escape the count of clients. So a router is left out only if a write was committed within this time, or has another obstacle. */
const writingSeconds = 60;
const routerCodes: readonly string[] = ['router-down', 'router-disagrees', 'pool-stopped', 'no-router'];
/** A pool that serves nobody for this long, while nothing commits, is an outage. */
const stalledSeconds = 8;

/** Judges the routers by what they mean to the application. One assessment cannot do that, because a router that is down has no clients. */
export function withRouterUse(
  before: AlertMemory,
  seen: AssessedSnapshot,
  at: number,
): {memory: AlertMemory; assessed: AssessedSnapshot} {
  if (seen.assessment.routers === undefined) return {memory: before, assessed: seen};
  const routerUse = followUse(before.routerUse ?? {}, seen, at);
  const assessed = withoutUnused(routerUse, seen);
  const {verdict, routers = []} = assessed.assessment;
  const isStalled =
    verdict.level === 'degraded' && routers.some(router => hasStalledPool(router) && routerUse[router.host] !== null);
  const poolStalledAt = isStalled ? (before.poolStalledAt ?? at) : undefined;
  const memory = {...before, routerUse, poolStalledAt};
  const noWritesSeconds = Math.min((at - (poolStalledAt ?? at)) / 1000, secondsSinceCommit(seen) ?? 0);
  if (noWritesSeconds < stalledSeconds) return {memory, assessed};
  const down = {...verdict, level: 'down', writable: false, noWritesSeconds} as const;
  return {memory, assessed: {...assessed, assessment: {...assessed.assessment, verdict: down}}};
}

function followUse(before: RouterUse, {snapshot: {hosts}}: AssessedSnapshot, at: number): RouterUse {
  const entries = hosts.flatMap(({name, routerTraffic, routing}): [string, number | null][] => {
    const [last, clients] = [before[name], current(routerTraffic)?.clients];
    // The routers also connect to each other.
    const isUsed =
      current(routing)?.pool === 'full' ||
      clients?.some(({address}) => hosts.every(other => other.name === name || other.address !== address));
    if (isUsed === undefined) return last === undefined ? [] : [[name, last]];
    // The time changes once an hour, because each change of the memory is written to disk.
    const isRecent = typeof last === 'number' && at - last < (isUsed ? hourMs : usedMs);
    return [[name, isRecent ? last : isUsed ? at : null]];
  });
  return Object.fromEntries(entries);
}

/** Assesses the cluster as if it did not have the faulty routers that nobody uses. */
function withoutUnused(use: RouterUse, seen: AssessedSnapshot): AssessedSnapshot {
  const {verdict, routers = []} = seen.assessment;
  const faulty = routers.filter(
    router =>
      use[router.host] === null &&
      (router.state === 'down' ||
        hasStalledPool(router) ||
        (router.state === 'running' && router.writes !== verdict.primary)),
  );
  if (faulty.length === 0) return seen;
  const isWriting = (secondsSinceCommit(seen) ?? writingSeconds) < writingSeconds;
  const isExplained = seen.assessment.findings.some(({stops, code}) => stops === 'all' && !routerCodes.includes(code));
  const hosts = seen.snapshot.hosts.map(host => {
    const {router: _router, routing: _routing, ...rest} = host;
    const hasOtherFault = host.node !== undefined && current(host.postgres) === undefined;
    return faulty.some(each => each.host === host.name) && (isWriting || isExplained || hasOtherFault) ? rest : host;
  });
  const snapshot = {...seen.snapshot, hosts};
  return withoutClientText({...seen, snapshot, assessment: assess(snapshot, seen.now)});
}

function hasStalledPool({pool}: RouterAssessment): boolean {
  return pool?.state === 'down' || pool?.state === 'paused' || pool?.state === 'full';
}

/** Infinite if pgaf has watched the primary and has seen no commit. Undefined if it does not know. */
function secondsSinceCommit({snapshot, assessment: {nodes, verdict}}: AssessedSnapshot): number | undefined {
  const host = nodes.find(({name}) => name === verdict.primary)?.host;
  const {work, serverTime = 0} = current(snapshot.hosts.find(({name}) => name === host)?.postgres) ?? {};
  if (work?.writing !== undefined) return (serverTime - work.writing.lastAt) / 1000;
  return work?.rates?.commits === 0 ? Number.POSITIVE_INFINITY : undefined;
}
