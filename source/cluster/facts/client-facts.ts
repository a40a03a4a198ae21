import {duration, shortTime} from '../../text/duration.ts';
import {counted, fewNames} from '../../text/words.ts';
import type {Evidence, NodeEvidence} from '../analysis/evidence.ts';
import type {Group} from '../analysis/group.ts';
import type {NodeClients} from '../application/node-clients.ts';
import {routedClients} from '../application/routed-clients.ts';
import {weight} from '../load/assess-load.ts';
import {type BusyGroup, isIdle} from '../load/load-readings.ts';
import {formatFactor, formatLatency, waitNames} from '../load/load-text.ts';
import {loadOf, type StatementLoad} from '../load/node-load.ts';
import {clientName} from '../load/statement-loads.ts';
import {poolQueueOf} from '../readings/containers/router-reading.ts';
import {current} from '../sample.ts';
import {formatBlamedSession} from '../sessions/blamed-session.ts';
import {formatClient} from '../sessions/session.ts';
import {commitsOf} from '../writes/commits.ts';
import {degree, largest, type TriageFact} from './fact.ts';
import {meanCommitRate} from './figures.ts';

const total = (all: readonly {count: number}[]) => all.reduce((sum, {count}) => sum + count, 0);

export function commitFacts(evidence: Evidence, groups: readonly Group[]): readonly TriageFact[] {
  const facts = groups.flatMap((group): readonly TriageFact[] => {
    const {primary} = group;
    if (primary?.postgres === undefined) return [];
    const {perSecond: counted, quietSeconds, rolledBack} = commitsOf(evidence, group);
    const perSecond = counted ? meanCommitRate(evidence, group) || counted : 0;
    const {usualCommits = 0, writeMs, usualWriteMs, rates, usualRates} = loadOf(primary.host, evidence.now) ?? {};
    // A vacuum commits too, and only the counters of the statements tell it from the application.
    const isMissed = rates?.writes === 0 && rates.seconds * (usualRates?.writes ?? 0) >= 5;
    const last =
      isMissed && (quietSeconds ?? 0) < 60
        ? `no write of a client in the ${duration(rates.seconds)} that pgaf has counted`
        : quietSeconds === undefined
          ? counted === undefined
            ? 'not counted yet'
            : 'none seen'
          : `the last ${duration(quietSeconds)} ago`;
    const usually =
      usualCommits > 0 ? `, usually ${formatFactor(usualCommits)}${perSecond > 0 ? '' : ' a second'}` : '';
    const parts = [
      `${perSecond > 0 ? `${formatFactor(perSecond)} a second` : last}${usually}`,
      ...(writeMs === undefined ? [] : [formatLatency({of: 'write', ms: writeMs, usualMs: usualWriteMs})]),
      ...(rolledBack.fraction > 0 ? [`${Math.round(100 * rolledBack.fraction)} % are rolled back`] : []),
    ];
    const slower = writeMs !== undefined && usualWriteMs ? degree(writeMs / usualWriteMs - 1, 5) : 0;
    const unusual = Math.max(
      degree((quietSeconds ?? 0) * Math.min(1, usualCommits), 10),
      slower,
      rolledBack.fraction,
      isMissed ? 0.5 : 0,
    );
    return [{kind: 'commits', node: primary.name, text: parts.join('; '), unusual}];
  });
  return [largest(facts, ({unusual}) => unusual) ?? []].flat();
}

export function clientFacts({snapshot}: Evidence, served: readonly NodeClients[]): readonly TriageFact[] {
  const read = served.filter(({node, clients}) => clients.only === current(node.host?.seldom)?.clients?.only);
  if (read.length === 0) return [];
  const none = `none is connected${read.length < served.length ? ` to ${fewNames(read.map(({node}) => node.name))}` : ''}`;
  const routers = served.flatMap(({clients}) => clients.routers ?? clients.pools ?? []);
  const nodes = served.flatMap(({node, clients: {sessions = []}}) => {
    const [most] = sessions;
    if (most === undefined) return [];
    const isStandby = node.postgres?.inRecovery === true;
    const who = formatClient({...most, address: routers.includes(most.address) ? 'a router' : most.address});
    const text = `${counted(total(sessions), 'session')} on ${isStandby ? 'the standby ' : ''}${node.name}, ${sessions.length > 1 ? 'most ' : ''}of ${who}`;
    return [{name: node.name, isStandby, text}];
  });
  const routed = routedClients(snapshot);
  const main = largest(routed, ({count}) => count);
  const parts = [
    ...(main === undefined ? [] : [`${total(routed)} on the routers, most from ${main.address}`]),
    ...nodes.map(({text}) => text),
  ];
  const unusual = nodes.length > 0 && nodes.every(({isStandby}) => isStandby) ? 0.7 : 0;
  return [{kind: 'clients', node: nodes[0]?.name ?? null, text: parts.join('; ') || none, unusual}];
}

function busyGroups(nodes: readonly NodeEvidence[]): readonly (BusyGroup & {node: string})[] {
  return nodes.flatMap(({name, postgres}) =>
    (postgres?.activity?.busyGroups ?? []).map(group => ({...group, node: name})),
  );
}

/** The server groups sessions by their age too. */
function countLike(all: readonly BusyGroup[], {text, wait, role}: BusyGroup): number {
  return total(all.filter(each => each.text === text && each.wait === wait && each.role === role));
}

export function waitFacts({nodes, snapshot, now}: Evidence): readonly TriageFact[] {
  const all = busyGroups(nodes);
  // A statement that waits for the disk at this moment has mostly worked, and one that sleeps is not held up.
  const urgency = ({wait, seconds}: BusyGroup) =>
    wait === 'disk' ? seconds / 10 : wait === 'other' ? seconds / 2 : seconds;
  const longest = largest(
    all.filter(({wait}) => wait !== 'cpu' && wait !== 'client'),
    urgency,
  );
  const pool = poolQueueOf(
    snapshot.hosts.map(({routing}) => routing),
    now,
  );
  const ofPool: TriageFact = {
    kind: 'wait',
    node: null,
    text: `${counted(pool.clients, 'client')} for a connection of a pool, up to ${shortTime(1000 * pool.seconds)}`,
    unusual: degree(pool.seconds, 2),
  };
  const unaccepted = snapshot.hosts.flatMap(({name, routerTraffic}) =>
    (current(routerTraffic)?.backlog ?? []).map(
      ({port, count}): TriageFact => ({
        kind: 'wait',
        node: null,
        text: `${counted(count, 'connection')} to ${name}:${port}, which the router has not accepted`,
        unusual: degree(count, 5),
      }),
    ),
  );
  const queued = [...(pool.clients > 0 ? [ofPool] : []), ...unaccepted];
  if (longest === undefined) return queued;
  const {node, wait, event, seconds, holder, text} = longest;
  const count = countLike(all, longest);
  const what = `${wait === 'other' ? 'something else' : `${wait === 'disk' ? 'the' : 'a'} ${waitNames[wait]}`}${event === undefined ? '' : ` (${event})`}`;
  const held = holder && ` of ${isIdle(holder) ? 'the idle ' : ''}session ${holder.pid} of ${clientName(holder)}`;
  const words = `${counted(count, 'session')} of ${clientName(longest)} on ${node} ${count === 1 ? 'has' : 'have'} waited ${shortTime(1000 * seconds)} for ${what}${held ?? ''}: ${text}`;
  return [{kind: 'wait', node, text: words, unusual: degree(urgency(longest), 2)}, ...queued];
}

/**
 * The time of a statement includes its commit only if a sample has met it, and for a quick one that is chance. So only a longer time is shown, and the
 * usual one only if it was clearly shorter.
 */
const measurableMs = 20;

export function statementFacts({nodes, now}: Evidence): readonly TriageFact[] {
  const all = nodes.flatMap(({name, host}) => {
    const {statements = [], rates} = loadOf(host, now) ?? {};
    // A few samples give no rate, and so no comparison with the usual one.
    const uncounted = (each: StatementLoad) => ({...each, now: {...each.now, perSecond: 0}, change: undefined});
    return statements.map(each => ({...(rates === undefined ? uncounted(each) : each), node: name}));
  });
  const most = largest(
    all.filter(each => each.now.busy > 0 || each.now.perSecond > 0),
    weight,
  );
  if (most === undefined) return [];
  const {
    now: {ms, busy, perSecond},
    usual,
    change,
    node,
    text,
  } = most;
  const times = [
    ...(perSecond >= 1 ? [`${formatFactor(perSecond)} a second`] : []),
    ...(ms >= measurableMs
      ? [`${shortTime(ms)} each${usual !== undefined && ms >= 2 * usual.ms ? `, usually ${shortTime(usual.ms)}` : ''}`]
      : []),
    ...(ms < measurableMs && change?.kind === 'more-work' ? [`${formatFactor(change.times)} times the work`] : []),
    ...(change?.kind === 'new' ? ['new'] : []),
    ...(change?.kind === 'more-calls' ? [`${formatFactor(change.times)} times as often`] : []),
    ...(busy >= 1.5 ? [`${formatFactor(busy)} sessions`] : []),
  ];
  const more = change === undefined ? 0 : perSecond - 3 * (usual?.perSecond ?? 0);
  const unusual = Math.max(degree(busy - (usual?.busy ?? 0), 1), degree(more, 300));
  return [{kind: 'statement', node, text: `${[...times, `of ${clientName(most)}`].join(', ')}: ${text}`, unusual}];
}

export function transactionFacts(served: readonly NodeClients[]): readonly TriageFact[] {
  const all = busyGroups(served.map(({node}) => node));
  const open = all.map(group => {
    const {node, transactionSeconds: seconds, pid, text} = group;
    const count = countLike(all, group);
    const who = `${count === 1 ? `session ${pid}` : `${count} sessions`} of ${clientName(group)} on ${node}`;
    return {
      node,
      seconds,
      harm: isIdle(group) ? count * seconds : seconds,
      words: `${who}${isIdle(group) ? ', idle after' : ''}: ${text}`,
    };
  });
  const prepared = served.flatMap(({node: {name}, clients: {prepared: each}}) =>
    each === undefined
      ? []
      : {node: name, seconds: each.seconds, harm: each.seconds, words: `prepared as ${each.name} in ${each.database}`},
  );
  // A group has the mean age of its sessions, and a busy server lists only its largest groups.
  const single = served.flatMap(({node: {name}, clients: {oldest: each}}) => {
    if (each === undefined || each.of === 'pgaf' || each.of === 'pg_autoctl') return [];
    const group = all.find(({node, pid}) => node === name && pid === each.pid);
    if (group !== undefined && (group.count === 1 || each.transactionSeconds < 2 * group.transactionSeconds)) return [];
    const words = `${formatBlamedSession(each)} on ${name}, ${each.state}${group === undefined ? '' : `: ${group.text}`}`;
    return {node: name, seconds: each.transactionSeconds, harm: each.transactionSeconds, words};
  });
  const oldest = largest([...open, ...single, ...prepared], ({seconds}) => seconds);
  if (oldest === undefined) return [];
  const {node, seconds, words, harm} = oldest;
  return [{kind: 'transaction', node, text: `${shortTime(1000 * seconds)} old, ${words}`, unusual: degree(harm, 60)}];
}
