import {delayOf, hasOutlasted, type LateAnswer, lateSeconds, silentSeconds} from '../../readings/timing/delays.ts';
import {current, latest} from '../../sample.ts';
import type {MonitorNode} from '../../servers/monitor-reading.ts';
import type {HostSnapshot, Snapshot} from '../../snapshot.ts';
import type {Evidence} from '../evidence.ts';
import {guardRefusals} from '../failover/guard-refusal.ts';

/** The readings of a host that can be late: the name of each for a person, and whether it comes every second. */
const sources = [
  ['link', 'SSH', false],
  ['containers', 'Docker', false],
  ['postgres', 'PostgreSQL', true],
  ['routing', 'the router', true],
] as const;

/** The delays that new samples of a host end. */
export function hostDelays(before: HostSnapshot, more: Partial<HostSnapshot>): readonly LateAnswer[] {
  return sources.flatMap(([key, name, isSteady]) => delayOf(name, before[key], more[key], isSteady) ?? []);
}

/** The delays that a new reading of the monitor ends: its own, and those of the reports to it. `place` is the index of the host. */
export function monitorDelays(
  {monitor, hosts, events}: Snapshot,
  next: Snapshot['monitor'],
): readonly (LateAnswer & {place: number})[] {
  const own = delayOf('the monitor', monitor, next, true);
  const [before = [], rows = []] = [current(monitor)?.nodes, current(next)?.nodes];
  const isRefused = (row: MonitorNode) => guardRefusals(current(monitor), events).has(row.group);
  const ofReports = before
    .filter(row => row.reportAgeSeconds >= lateSeconds && isAtRest(row) && !isRefused(row))
    .flatMap(({id, reportAgeSeconds: seconds}) => {
      const delay = {source: 'pg_autoctl', at: next?.at ?? 0, seconds};
      const place = hosts.findIndex(({identity}) => latest(identity)?.value.nodeId === id);
      const hasReported = rows.some(row => row.id === id && row.reportAgeSeconds < seconds);
      return hasReported && hasOutlasted(hosts[place]?.postgres, delay) ? {...delay, place} : [];
    });
  return [
    ...(own === undefined ? [] : [{...own, place: hosts.findIndex(host => host.monitor !== undefined)}]),
    ...ofReports,
  ];
}

/** pg_autoctl does not report while it changes the state of its node. */
function isAtRest({reportedState, assignedState, stateAgeSeconds, reportAgeSeconds}: MonitorNode): boolean {
  return reportedState === assignedState && stateAgeSeconds > reportAgeSeconds + lateSeconds;
}

/** How long each part of a host has been silent. A report counts as the monitor saw it, so that a late reading of pgaf does not add to it. */
export function silencesOf(
  host: HostSnapshot,
  {snapshot, now, nodeOn, monitor}: Evidence,
): readonly Omit<LateAnswer, 'at'>[] {
  const {reportAge, rowCurrent = false} = nodeOn(host) ?? {};
  return [
    ...sources.map(([key, source, isSteady]) => ({source, seconds: silentSeconds(host[key], now, isSteady)})),
    {source: 'pg_autoctl', seconds: rowCurrent ? (reportAge ?? 0) - (monitor?.ageSeconds ?? 0) : 0},
    {source: 'the monitor', seconds: host.monitor === undefined ? 0 : silentSeconds(snapshot.monitor, now, true)},
  ];
}
