import {formatRestart, type HostRestart, lastRestartOf} from '../../cluster/analysis/hosts/last-restart.ts';
import type {NodeAssessment} from '../../cluster/assessment.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import type {Outage} from '../../cluster/writes/outage.ts';
import {clocksOf} from './clocks.ts';
import type {TimelineFact} from './timeline-event.ts';

/** A restart by the timeline's clock, and the node on its VM. */
export type NamedRestart = HostRestart & {node: string | null};

/** Two readings may date the same start this far apart. */
const sameMs = 3000;
/** The first container of a VM stops within this time of the last commit. */
const nearMs = 15_000;
/** A console may be open for months. */
const mostRestarts = 200;

/** Adds the last restart of each host, because a snapshot has no earlier one. Returns the same array if nothing is new. */
export function withRestarts(known: readonly HostRestart[], snapshot: Snapshot): readonly HostRestart[] {
  return snapshot.hosts.reduce((all, host) => {
    const last = lastRestartOf(host);
    if (last === undefined) return all;
    const same = all.find(each => each.host === last.host && Math.abs(each.until - last.until) < sameMs);
    // The evidence of a shutdown may be read after the boot, and is gone after a container's next stop.
    if (same !== undefined && (same.kind !== 'boot' || last.kind === 'boot')) return all;
    return [...all.filter(each => each !== same), last].slice(-mostRestarts - snapshot.hosts.length);
  }, known);
}

export function namedRestarts(
  restarts: readonly HostRestart[],
  snapshot: Snapshot,
  nodes: readonly NodeAssessment[],
): readonly NamedRestart[] {
  const {ofHost} = clocksOf(snapshot);
  return restarts.map(({host, kind, from, until}) => {
    const node = nodes.find(each => each.host === host)?.name ?? null;
    return {host, kind, node, from: ofHost(host, from), until: ofHost(host, until)};
  });
}

export function restartTimeline(restarts: readonly NamedRestart[]): readonly TimelineFact[] {
  return restarts.flatMap((restart): readonly TimelineFact[] => {
    const {host, kind, node, from, until} = restart;
    const text = kind === 'docker' ? `Docker on ${host} starts` : `${host} boots`;
    const start: TimelineFact = {at: until, source: 'docker', about: node, text, tone: 'plain'};
    return kind === 'boot' ? [start] : [{...start, at: from, text: formatRestart(restart), tone: 'bad'}, start];
  });
}

/** Names the reboot or the restart of Docker with which an outage began. Only one on the primary's VM explains an outage in which commits did not wait. */
export function restartBehind(
  {from, oldPrimary, isWait, asked}: Outage,
  restarts: readonly NamedRestart[],
): string | undefined {
  const found = restarts.find(
    each =>
      each.kind !== 'boot' && Math.abs(each.from - from) < nearMs && (each.node === oldPrimary || isWait === true),
  );
  return found === undefined || asked !== undefined ? undefined : formatRestart(found);
}
