import type {Situation, Step} from '../../../source/actions/action.ts';
import {switchover as switchoverKind} from '../../../source/actions/primary/switchover.ts';
import type {ActionAdapters, RunSignals} from '../../../source/actions/run/action-adapters.ts';
import type {ActionRun} from '../../../source/actions/run/action-run.ts';
import {openAction} from '../../../source/actions/run/action-run.ts';
import {runAction} from '../../../source/actions/run/run-action.ts';
import {assess} from '../../../source/cluster/assess.ts';
import type {Sample} from '../../../source/cluster/sample.ts';
import type {Snapshot} from '../../../source/cluster/snapshot.ts';
import type {LockAttempt} from '../../../source/monitor/hold-lock.ts';
import {bad, good, type Outcome} from '../../../source/outcome/outcome.ts';
import {
  at,
  host,
  monitorNode,
  monitorReading,
  postgresReading,
  replicationRow,
  snapshot,
  withNodes,
} from '../../snapshots/snapshot.ts';

export const switchover = switchoverKind.of({});

/** A switchover run on a cluster whose snapshots the test supplies one by one. */
export function steeredSwitchover(first: Snapshot = snapshot()) {
  let now = at;
  let seen = first;
  const listeners = new Set<() => void>();
  const command = Promise.withResolvers<Outcome<{exitCode: number | null}>>();
  const executed: Step[] = [];
  const runs: ActionRun[] = [];
  const recorded: ActionRun[] = [];
  let print: (line: string) => void = () => undefined;
  let audit: Outcome<void> = good(undefined);
  let releases = 0;
  let refreshes = 0;
  let lock: LockAttempt = {
    kind: 'unknown',
    release() {
      releases += 1;
    },
  };
  const situation = (): Situation => ({snapshot: seen, assessment: assess(seen, now), now, docker: new Map()});
  const adapters: ActionAdapters = {
    execute(step, onLine) {
      if (step.prepares === true) return Promise.resolve(good({exitCode: 0}));
      executed.push(step);
      print = onLine;
      onLine('03:12:47 INFO  Listening monitor notifications');
      return command.promise;
    },
    lock: () => Promise.resolve(lock),
    record(run) {
      recorded.push(run);
      return audit;
    },
    situation,
    subscribe(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    refresh() {
      refreshes += 1;
    },
    now: () => now,
    onChange: run => runs.push(run),
  };
  return {
    adapters,
    /** Makes the command print this text and exit. */
    refuse(words: string, exitCode = 1) {
      print(words);
      command.resolve(good({exitCode}));
    },
    executed,
    /** How often the lock was released. */
    released: () => releases,
    refreshed: () => refreshes,
    listeners,
    recorded,
    /** Makes further writes to the audit log fail. */
    breakAudit() {
      audit = bad('internal', 'no space left on device');
    },
    takeLock(by: string) {
      lock = {kind: 'taken', by};
    },
    situation,
    last: () => runs.at(-1),
    command,
    /** Supplies a new snapshot, `laterMs` later. */
    see(next: Snapshot, laterMs: number) {
      return this.seeAsItIs(refreshed(next, now + laterMs), laterMs);
    },
    /** Like `see`, but the readings keep their own timestamps. */
    async seeAsItIs(next: Snapshot, laterMs: number) {
      now += laterMs;
      seen = next;
      for (const listener of listeners) listener();
      await settled();
    },
    /** Resolves when the command runs. */
    async start(signals: RunSignals = {}) {
      const ended = runAction(openAction(switchover, situation()), switchover.identity(situation()), adapters, signals);
      await settled();
      return {ended};
    },
    startConfirmedAs(identity: string) {
      return runAction(openAction(switchover, situation()), identity, adapters);
    },
    startForced() {
      return runAction(openAction(switchover, situation(), true), switchover.identity(situation()), adapters);
    },
  };
}

/** Resolves after the pending work of this event loop turn. */
export function settled(): Promise<void> {
  return new Promise(resolve => setImmediate(resolve));
}

/** Returns the snapshot with its readings dated `now`, except those with a `tookMs`. */
export function refreshed(of: Snapshot, now: number): Snapshot {
  const dated = <Value>(sample: Sample<Value> | undefined) =>
    sample !== undefined && 'value' in sample && sample.tookMs === undefined ? {...sample, at: now - 200} : sample;
  const hosts = of.hosts.map(each => ({...each, postgres: dated(each.postgres), containers: dated(each.containers)}));
  return {...of, monitor: dated(of.monitor), hosts};
}

export const electing = {
  ...withNodes([
    monitorNode(1, {reportedState: 'draining', assignedState: 'report_lsn', postgresRunning: false}),
    monitorNode(2, {assignedState: 'report_lsn'}),
    monitorNode(3, {assignedState: 'report_lsn'}),
  ]),
  hosts: [
    host(1, {postgres: {error: bad('postgres-down', 'Postgres is not running').problem, at, source: 'psql'}}),
    host(2),
    host(3),
  ],
};

export const switched = {
  ...snapshot({
    monitor: {
      value: monitorReading([
        monitorNode(1, {reportedState: 'secondary', assignedState: 'secondary', timeline: 6}),
        monitorNode(2, {reportedState: 'primary', assignedState: 'primary', timeline: 6, replicationState: 'quorum'}),
        monitorNode(3, {timeline: 6}),
      ]),
      at,
      source: 'monitor',
    },
  }),
  hosts: [
    host(1, {postgres: {value: postgresReading(2, {timeline: 6}), at, source: 'psql'}}),
    host(2, {
      postgres: {
        value: postgresReading(1, {timeline: 6, replication: [replicationRow(1), replicationRow(3)]}),
        at,
        source: 'psql',
      },
    }),
    host(3, {postgres: {value: postgresReading(3, {timeline: 6}), at, source: 'psql'}}),
  ],
};
