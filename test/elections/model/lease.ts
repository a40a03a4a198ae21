import {leaseSeconds} from '../../../source/cluster/analysis/failover/timeouts.ts';
import {shutDown, standbysOf, write} from './postgres.ts';
import {type ClusterModel, isCut, type Node, notify, reachesMonitor, rowOf, type Work} from './world.ts';

type Search = {beganAt: number; mark: number | undefined; roundAt: number; reachedAt: number};

/** The loop of start-script/lease.sh. Its clock runs up to 0.1 % faster or slower than the monitor's. */
export function* runLease(world: ClusterModel, node: Node): Work {
  const rate = 1 + (world.random() - 0.5) / 500;
  let [since, length, isConfirmed, hasSession, nextQuestionAt] = [0, 0, false, false, 0];
  let answer: {askedAt: number; granted: number | null} | undefined;
  let search: Search | undefined;
  for (;;) {
    const {now} = world;
    if (node.postgres.hasStandbySignal) {
      [length, isConfirmed, hasSession, answer, search] = [0, false, false, undefined, undefined];
      yield 2;
      continue;
    }
    if (answer !== undefined) {
      isConfirmed = answer.granted !== null && (length > 0 || now - answer.askedAt < 3);
      if (isConfirmed) [since, length] = [answer.askedAt, answer.granted ?? 0];
      answer = undefined;
    }
    const age = (now - since) * rate;
    search = length > 0 && age >= leaseSeconds.overdue ? (search ?? newSearch(now)) : undefined;
    if (search !== undefined && isOver(world, node, search, {since, hasEnded: age >= length}))
      [length, isConfirmed, search] = [0, false, undefined];
    if (now >= nextQuestionAt) {
      const reaches = reachesMonitor(world, node);
      const granted = reaches ? renew(world, node, hasSession && isConfirmed ? age : undefined) : null;
      hasSession = reaches && node.faults.loses !== 'reply';
      if (hasSession) answer = {askedAt: now, granted};
      else [isConfirmed, nextQuestionAt] = [false, now + (world.monitor.isUp ? 2 : 0)];
    }
    yield (search !== undefined ? 0.1 : length > 0 ? 0.5 : 1) + node.faults.tickDelay * world.random();
  }
}

const newSearch = (now: number): Search => ({beganAt: now, mark: undefined, roundAt: now, reachedAt: 0});

function isOver(world: ClusterModel, node: Node, search: Search, lease: {since: number; hasEnded: boolean}): boolean {
  if (hasGivenBack(world, node, search)) return true;
  if (!lease.hasEnded || world.now - search.beganAt < 1) return false;
  const {role, monitorAt} = node.stored;
  if (Math.floor(monitorAt) > Math.ceil(lease.since + leaseSeconds.overdue) || role !== 'primary') return true;
  if (world.now - search.reachedAt < 4.5) return false;
  if (node.postgres.state === 'primary') world.say(`the lease of n${node.id} ends, and PostgreSQL stops`);
  node.postgres.wanted = 'stopped';
  shutDown(world, node);
  return true;
}

/** One round of `look_for_standbys` takes 0.7 s, and 2 s more if a VM does not answer. */
function hasGivenBack(world: ClusterModel, node: Node, search: Search): boolean {
  const {now, nodes, preset} = world;
  if (node.postgres.state !== 'primary') return false;
  if (search.mark === undefined) {
    search.mark = node.postgres.received.lsn;
    write(node, 'checkpoint');
  }
  if (now < search.roundAt + 0.7) return false;
  const {mark} = search;
  if (standbysOf(world, node).some(({postgres}) => postgres.received.lsn > mark)) return true;
  const isListed = ({postgres}: Node) => postgres.upstream === node && now - postgres.streamedAt < preset.walSender;
  const answering = nodes.filter(other => other !== node && other.hasPower && !isCut(world, node.id, other.id));
  if (!nodes.some(isListed)) search.reachedAt = 0;
  else if (answering.length > 0) search.reachedAt = now;
  search.roundAt = now + (answering.length === nodes.length - 1 ? 0 : 2);
  return false;
}

/** The function pgaf.renew_lease. The guard's part, which judges the lease, is the real one. */
function renew(world: ClusterModel, node: Node, held: number | undefined): number | null {
  const {now, preset} = world;
  const row = rowOf(world, node);
  if (row === undefined) return 0;
  if (['draining', 'demote_timeout', 'demoted'].includes(row.goal)) return null;
  if (
    row.goal !== 'primary' ||
    row.reported !== 'primary' ||
    row.sync !== 'quorum' ||
    preset.demote > preset.unhealthy
  ) {
    row.lease = undefined;
    return 0;
  }
  const heldSince = row.lease !== undefined && held !== undefined && held < 2 ? row.lease.renewedAt - held : undefined;
  row.lease = {renewedAt: now, heldSince, endsAt: now + preset.unhealthy + leaseSeconds.margin};
  return preset.unhealthy;
}

/** The procedure pgaf.wake_nodes. */
export function* runWaker(world: ClusterModel): Work {
  for (;;) {
    const {now, preset, monitor} = world;
    const {rows} = monitor.table;
    const pending = rows.filter(row => row.goal !== row.reported);
    const isAsleep = world.nodes.some(
      node =>
        node.isListening &&
        pending.some(row => row === rowOf(world, node) && row.reportAt <= row.changeAt && now - row.reportAt < 2),
    );
    const timeouts = rows
      .flatMap(row => [
        ...(row.goal === 'primary' && row.health === 0 ? [row.reportAt + preset.unhealthy] : []),
        ...(row.goal === 'demote_timeout' && row.lease !== undefined ? [row.lease.endsAt] : []),
      ])
      .map(at => now - at);
    if (isAsleep || timeouts.some(age => age >= 0 && age <= 0.15)) notify(world);
    const ages = [...timeouts, ...pending.map(row => now - row.changeAt)];
    yield ages.some(age => age >= -1 && age <= 3) ? 0.06 : 0.5;
  }
}
