import {expect} from 'vitest';
import {assess} from '../../../source/cluster/assess.ts';
import type {Level} from '../../../source/cluster/assessment.ts';
import type {Sample} from '../../../source/cluster/sample.ts';
import type {MonitorNode, MonitorReading} from '../../../source/cluster/servers/monitor-reading.ts';
import type {Snapshot} from '../../../source/cluster/snapshot.ts';
import {
  failedSample,
  host,
  monitorNode,
  monitorReading,
  now,
  primaryReading,
  replicationRow,
  sample,
} from '../example-cluster.ts';

/** A cluster, and the verdict that pgaf must report for it. */
export type VerdictCase = {
  name: string;
  snapshot: Snapshot;
  level: Level;
  writable: boolean | null;
  tolerates: number | null;
  summary: string;
  /** Findings that have to be there, worst first; `code node`. */
  findings: readonly string[];
};

export const dead = (id: number, more: Partial<MonitorNode> = {}) =>
  monitorNode(id, {reportAgeSeconds: 60, health: 'bad', assignedState: 'catchingup', stateAgeSeconds: 38, ...more});
export const both = (state: MonitorNode['reportedState'], more: Partial<MonitorNode> = {}) => ({
  reportedState: state,
  assignedState: state,
  ...more,
});
export const seeing = (standbys: readonly number[], waitingForSyncRep = 0) =>
  host(1, {postgres: sample(primaryReading({replication: standbys.map(id => replicationRow(id)), waitingForSyncRep}))});
const readOf = (nodes: readonly MonitorNode[]) => ({value: monitorReading(nodes), at: now - 20_000});
export const monitorAway = (
  nodes: readonly MonitorNode[] = [monitorNode(1), monitorNode(2), monitorNode(3)],
): Sample<MonitorReading> => failedSample('monitor-refused', 'pg_monitor refuses connections', readOf(nodes));
/** A host whose Docker hangs: neither the container list nor psql answers, but the node keeps running. */
export const withoutDocker = (id: number) => {
  const problem = 'no answer within 10 s';
  return host(id, {containers: failedSample('docker-down', problem), postgres: failedSample('docker-down', problem)});
};
export const allNodes = [monitorNode(1), monitorNode(2), monitorNode(3)];

export function expectVerdict(row: VerdictCase): void {
  const {verdict, findings} = assess(row.snapshot, now);
  expect(verdict).toMatchObject({
    level: row.level,
    writable: row.writable,
    toleratesFailures: row.tolerates,
    summary: row.summary,
  });
  const seen = findings.map(finding => `${finding.code} ${finding.node}`);
  expect(seen).toEqual(expect.arrayContaining([...row.findings]));
  if (row.level === 'healthy') expect(findings.filter(finding => finding.severity !== 'info')).toEqual([]);
}
