import {machineOf} from './analysis/hosts/machines.ts';
import type {AssessedSnapshot} from './assess.ts';
import type {Assessment} from './assessment.ts';
import {formatLsn} from './lsn.ts';
import {silenceInForce} from './readings/notes/silence.ts';
import {current, latest, problemOf} from './sample.ts';
import type {Snapshot} from './snapshot.ts';

/** The output of `pgaf status --json`. Programs rely on its field names, so they must not change. `takenAt` is in milliseconds since 1970. */
export function statusDocument(snapshot: Snapshot, assessment: Assessment, takenAt: number) {
  const {verdict} = assessment;
  const monitorHost = snapshot.hosts.find(host => host.monitor !== undefined);
  const reading = current(snapshot.monitor);
  const silence = silenceInForce(snapshot, takenAt);
  const load = assessment.nodes.find(({name}) => name === verdict.primary)?.load;
  return {
    cluster: snapshot.cluster.name,
    formation: snapshot.cluster.formation,
    takenAt: new Date(takenAt).toISOString(),
    verdict: {
      level: verdict.level,
      writable: verdict.writable,
      summary: verdict.summary,
      commits: verdict.commits ?? null,
      writeSeconds: secondsOf(load?.writeMs),
      usualWriteSeconds: secondsOf(load?.usualWriteMs),
      primary: verdict.primary,
      sinceSeconds: rounded(verdict.sinceSeconds),
      toleratesFailures: verdict.toleratesFailures,
    },
    monitor: {
      reachable: reading !== undefined,
      host: monitorHost?.name ?? null,
      container: monitorHost?.monitor?.container ?? null,
      version: reading?.version ?? null,
      error: problemOf(snapshot.monitor)?.message ?? null,
    },
    settings: {
      numberSyncStandbys: reading?.formation.numberSyncStandbys ?? null,
      synchronousStandbyNames: reading?.synchronousStandbyNames ?? null,
    },
    ...(silence && {
      silence: {by: silence.by, until: isoTime(silence.until)},
    }),
    ...(assessment.routers && {routers: assessment.routers}),
    hosts: snapshot.hosts.map(host => ({
      name: host.name,
      address: host.address,
      reachable: current(host.link) !== undefined,
      error: (problemOf(host.link) ?? problemOf(host.containers))?.message ?? null,
      roundTripMs: rounded(current(host.link)?.roundTripMs ?? null),
      containers: (latest(host.containers)?.value ?? []).map(container => ({
        name: container.name,
        image: container.image,
        state: container.state,
        restarts: container.restarts,
        startedAt: container.startedAt === undefined ? null : isoTime(container.startedAt),
      })),
      ...machineOf(assessment, host.name),
    })),
    nodes: assessment.nodes.map(node => ({
      name: node.name,
      id: node.id,
      group: node.group,
      host: node.host,
      address: node.address,
      port: node.port,
      container: node.container,
      reportedState: node.reportedState,
      assignedState: node.assignedState,
      health: node.health,
      writable: node.writable,
      timeline: node.timeline,
      lsn: node.lsn === null ? null : formatLsn(node.lsn),
      lagBytes: node.lagBytes,
      lagSeconds: rounded(node.lagSeconds),
      lagSource: node.lagSource,
      syncState: node.syncState,
      candidatePriority: node.candidatePriority,
      replicationQuorum: node.replicationQuorum,
      reportAgeSeconds: rounded(node.reportAgeSeconds),
      error: node.error?.message ?? null,
      connections: node.clients?.used ?? null,
      maxConnections: node.clients?.allowed ?? null,
      commitsPerSecond: node.work?.commits ?? null,
      rollbacksPerSecond: node.work?.rollbacks ?? null,
      walBytesPerSecond: node.work?.walBytes ?? null,
      busySessions: rounded(node.load?.busy ?? null),
    })),
    findings: assessment.findings.map(finding => ({
      code: finding.code,
      severity: finding.severity,
      node: finding.node,
      title: finding.title,
      evidence: [...finding.evidence],
      remedy: finding.remedy,
    })),
  };
}

/** The document of `pgaf status --all --json`: each cluster as `status --json` shows it, with its environment. */
export function clustersDocument(clusters: readonly AssessedSnapshot[], takenAt: number) {
  return {
    takenAt: new Date(takenAt).toISOString(),
    clusters: clusters.map(({snapshot, assessment, now}) => ({
      environment: snapshot.cluster.environment ?? null,
      ...statusDocument(snapshot, assessment, now),
    })),
  };
}

function secondsOf(milliseconds: number | undefined): number | null {
  return milliseconds === undefined ? null : Math.round(milliseconds * 10) / 10_000;
}

function rounded(value: number | null): number | null {
  return value === null || !Number.isFinite(value) ? null : Math.round(value * 1000) / 1000;
}

/** Formats a time as ISO 8601. Returns null for an invalid time, because a host's clock may report anything. */
export function isoTime(milliseconds: number): string | null {
  const time = new Date(milliseconds);
  return Number.isNaN(time.getTime()) ? null : time.toISOString();
}
