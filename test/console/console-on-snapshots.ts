import {PassThrough} from 'node:stream';
import {expect, onTestFinished, vi} from 'vitest';
import type {ActionKind} from '../../source/actions/action.ts';
import type {ActionRun} from '../../source/actions/run/action-run.ts';
import {retryBackup} from '../../source/backup/tasks/retry-backup.ts';
import type {Snapshot} from '../../source/cluster/snapshot.ts';
import {
  type BootstrapSettings,
  type ClusterConfiguration,
  defaultBootstrap,
} from '../../source/config/configuration.ts';
import type {PreparedCommand} from '../../source/console/actions/prepared-command.ts';
import {startConsole} from '../../source/console/console.ts';
import type {ChosenKeys} from '../../source/console/keys/key-map.ts';
import type {SavedPaneChoice} from '../../source/console/pane/saved-pane.ts';
import type {PageCommand} from '../../source/console/prompt/page-command.ts';
import type {ProbeOpener} from '../../source/console/state/probe-state.ts';
import {bad, good} from '../../source/outcome/outcome.ts';
import type {HostConnection, RemoteProcess} from '../../source/ssh/host-connection.ts';
import type {Collector} from '../../source/watch/collector.ts';
import {at, snapshot} from '../snapshots/snapshot.ts';

/** A console on snapshots that the test supplies, closed after the test. `executed` lists every command that would have run on a host. */
export function consoleOnSnapshots(
  options: {
    environment?: string;
    snapshot?: Snapshot;
    readOnly?: boolean;
    kinds?: readonly ActionKind[];
    prepared?: readonly PreparedCommand[];
    pages?: readonly PageCommand[];
    keys?: ChosenKeys;
    probe?: ProbeOpener;
    pane?: SavedPaneChoice;
    bootstrap?: Partial<BootstrapSettings>;
    /** The answer of a host's psql. */
    answers?(host: string): readonly string[];
  } = {},
) {
  let now = at;
  const asConfigured = (of: Snapshot): Snapshot => ({
    ...of,
    cluster: {...of.cluster, environment: options.environment, readOnly: options.readOnly === true},
  });
  let seen = asConfigured(options.snapshot ?? snapshot());
  const copied: string[] = [];
  const wanted: string[] = [];
  const executed: {host: string; argv: readonly string[]}[] = [];
  const recorded: ActionRun[] = [];
  const outputs: PassThrough[] = [];
  const listeners = new Set<(urgent: boolean) => void>();
  const cluster: ClusterConfiguration = {
    name: 'orders',
    ...(options.environment === undefined ? {} : {environment: options.environment}),
    formation: 'default',
    image: 'citusdata/pg_auto_failover:15',
    readOnly: options.readOnly === true,
    actions: [],
    bootstrap: {...defaultBootstrap, ...options.bootstrap},
    hosts: [1, 2, 3].map(id => ({
      name: `vm${id}`,
      ssh: hostSettings(id),
      docker: ['docker'],
      node: {container: `pg_node${id}`, port: 5432},
    })),
  };
  const collector: Collector = {
    snapshot: () => seen,
    host: name => recordingHost(name, executed, outputs),
    subscribe(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    settled: () => Promise.resolve(),
    identified: () => Promise.resolve(),
    retryNow: () => undefined,
    refresh: () => undefined,
    readSizes: host => wanted.push(`sizes on ${host}`),
    sessions: {
      want: each => wanted.push(each),
      read: () => Promise.resolve(),
      ask: host => Promise.resolve(good(options.answers?.(host) ?? ['1 signalled'])),
    },
    lock: () => Promise.resolve({kind: 'unknown', release: () => undefined}),
    setReadOnly(readOnly) {
      seen = {...seen, cluster: {...seen.cluster, readOnly}};
    },
    close: () => Promise.resolve(),
  };
  const running = startConsole(
    cluster,
    {
      now: () => now,
      // Only keys move the time of this console, so a slow machine must not add a tick.
      ticks: {after: () => () => undefined},
      random: () => 0.5,
      readOnly: options.readOnly === true,
      ...(options.kinds === undefined ? {} : {kinds: options.kinds}),
      ...(options.prepared === undefined ? {} : {prepared: options.prepared}),
      ...(options.pages === undefined ? {} : {pages: options.pages}),
      ...(options.keys === undefined ? {} : {keys: options.keys}),
      ...(options.probe === undefined ? {} : {probe: options.probe}),
      ...(options.pane === undefined ? {} : {pane: options.pane}),
      copy: text => copied.push(text),
      retryBackup: async from => retryBackup(cluster, from),
      saveReport: async () => good(undefined),
      operator: {user: 'ann', sudoUser: undefined, machine: 'bastion', sshConnection: undefined},
      recordExec: () => good(undefined),
      record(run) {
        recorded.push(run);
        return good(undefined);
      },
    },
    () => collector,
  );
  running.setVisibilityCheck(() => true);
  // The promise is not awaited, because a bootstrap that a test leaves running never ends.
  onTestFinished(() => void running.close());
  return {
    running,
    executed,
    copied,
    wanted,
    recorded,
    state: () => running.store.getState(),
    /** Resolves when `count` commands have run. */
    executes: (count: number) => vi.waitFor(() => expect(executed).toHaveLength(count), {interval: 1, timeout: 60_000}),
    /** Makes the running commands print a line. */
    async says(line: string) {
      for (const output of outputs) output.write(`${line}\n`);
      await new Promise(resolve => setImmediate(resolve));
    },
    screen: () => running.store.getState().screens.at(-1)?.name,
    /** Presses keys, each half a second after the one before. */
    press(...keys: string[]) {
      for (const key of keys) {
        now += 500;
        running.press({kind: 'key', key, text: key.length === 1 ? key : ''});
      }
    },
    pressAtOnce(key: string) {
      running.press({kind: 'key', key, text: key.length === 1 ? key : ''});
    },
    paste(text: string) {
      now += 500;
      running.press({kind: 'paste', text});
    },
    see(next: Snapshot) {
      seen = asConfigured(next);
      for (const listener of listeners) listener(true);
    },
  };
}

function hostSettings(id: number) {
  return {
    name: `vm${id}`,
    address: `10.0.0.1${id}`,
    port: 22,
    user: 'root',
    identityFiles: [],
    identitiesOnly: false,
    agentSocket: undefined,
    knownHostsFiles: [],
    jump: [],
  };
}

function recordingHost(
  name: string,
  executed: {host: string; argv: readonly string[]}[],
  outputs: PassThrough[],
): HostConnection {
  const refused = () => Promise.resolve(bad('not-connected', 'nothing is connected in this test'));
  return {
    name,
    link: () => undefined,
    subscribe: () => () => undefined,
    retryNow: () => undefined,
    run: refused,
    stream(argv) {
      // The steps that prepare a switchover end at once. switchover.test.ts checks them.
      if (argv.includes('PGCONNECT_TIMEOUT=5'))
        return Promise.resolve(good({...runningProcess([]), ended: Promise.resolve({exitCode: 0, signal: null})}));
      executed.push({host: name, argv});
      return Promise.resolve(good(runningProcess(outputs)));
    },
    session: refused,
    forward: refused,
    close: () => Promise.resolve(),
  };
}

function runningProcess(outputs: PassThrough[]): RemoteProcess {
  const stdout = new PassThrough();
  outputs.push(stdout);
  const ended = Promise.withResolvers<{exitCode: number | null; signal: string | null}>();
  return {
    stdout,
    stderr: new PassThrough(),
    write: () => undefined,
    ended: ended.promise,
    close: () => ended.resolve({exitCode: null, signal: 'TERM'}),
  };
}
