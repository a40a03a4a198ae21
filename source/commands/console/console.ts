import {randomBytes, randomUUID} from 'node:crypto';
import {setImmediate} from 'node:timers/promises';
import type {ReadStream} from 'node:tty';
import type {ActionKind} from '../../actions/action.ts';
import type {ActionRun} from '../../actions/run/action-run.ts';
import type {Operator} from '../../audit/operator.ts';
import type {BootstrapRecord} from '../../bootstrap/apply/bootstrap-record.ts';
import type {ClusterTime} from '../../cluster/cluster-clock.ts';
import {good, type Outcome, type Problem} from '../../cluster/problem.ts';
import {maskPasswords} from '../../cluster/secrets/mask-passwords.ts';
import type {ClusterConfiguration, ConsoleSettings} from '../../config/configuration.ts';
import type {SavedLogs} from '../../console/log/saved-logs.ts';
import type {PromptCommand} from '../../console/prompt/prompt.ts';
import type {ConsoleEnvironment, OtherClusters, RunningConsole} from '../../console/running-console.ts';
import type {StateChanges} from '../../console/store.ts';
import {ownDocker} from '../../docker/own-docker.ts';
import type {RecordSession} from '../../session/session-record.ts';
import {terminalType} from '../../session/terminal-type.ts';
import {hasWindowTitle} from '../../terminal/capabilities.ts';
import {recordedSince} from '../../triage/recording/recording-files.ts';
import type {ReadAudit} from '../../triage/sources/read-past.ts';
import type {collect} from '../../watch/collect.ts';
import {keepLastReading, readLastReading} from '../../watch/last-reading.ts';
import {usageStatus} from '../command-line/exit-status.ts';
import {changeHook} from '../status/on-change.ts';
import {openPager} from './open-pager.ts';
import {openSharedTerminal, type SharedTerminal} from './shared-terminal.ts';

export type ConsoleOptions = {
  readOnly: boolean;
  color: boolean;
  logFile: string | undefined;
  /** What the person has chosen in the configuration. */
  settings?: ConsoleSettings;
  /** The actions that can be started; pgaf's own when not given. */
  kinds?: readonly ActionKind[];
  /** The time of an embedded cluster. */
  time?: () => ClusterTime | undefined;
  operator: Operator;
  /** Writes runs of actions down. */
  record(run: ActionRun): Outcome<void>;
  /** Writes sessions in containers down. */
  recordSession: RecordSession;
  /** Writes bootstraps down. */
  recordBootstrap(record: BootstrapRecord): Outcome<void>;
  /** The cluster as its file describes it now; absent where there is no file. */
  readAgain?: () => Promise<Outcome<ClusterConfiguration>>;
  /** What was done since a moment of this machine's clock. */
  audit?: ReadAudit;
  /** What keys do beside those of the console itself. */
  handlers?: ConsoleEnvironment['handlers'];
  /** Commands of the prompt beside the console's own. */
  commands?: readonly PromptCommand[];
  /** The way to the other clusters of the configuration; absent when there is only this one. */
  clusters?: OtherClusters;
  /** Called when the console is on the screen. */
  opened?(running: RunningConsole): void;
  /** Opens what keys come from when standard input is something else. */
  openInput?: () => ReadStream;
  /** Shows these logs, and no cluster. */
  savedLogs?: SavedLogs;
  /** In place of hosts: what was recorded of them. Nothing can be changed then, and no program can be opened. */
  replay?: {now(): number; open: typeof collect};
  /** The folder where what the console sees is kept. */
  recordings?: string;
  /** What the console looks at has ended, and the console with it. */
  ended?: Promise<unknown>;
};

/** `pgaf`: opens the console and resolves with the exit status when the person has left it. */
export async function consoleCommand(cluster: ClusterConfiguration, options: ConsoleOptions): Promise<number> {
  const shared = openSharedTerminal(options);
  if (shared === undefined) return usageStatus;
  const opened = await openConsole(cluster, options, shared);
  const hide = opened.show();
  options.opened?.(opened.running);
  await Promise.race([opened.running.left, shared.gone, ...(options.ended === undefined ? [] : [options.ended])]);
  hide();
  shared.terminal.close();
  await opened.close();
  shared.log.close();
  return 0;
}

/** A console that runs, on the screen or not. */
export type OpenedConsole = {
  running: RunningConsole;
  /** Puts it on the screen and gives it the keys; returns what takes it away. */
  show(): () => void;
  /** Does not wait long for a host that does not answer. */
  close(): Promise<void>;
};

/** Starts a console on a terminal that may have been another one's before. */
export async function openConsole(
  cluster: ClusterConfiguration,
  options: ConsoleOptions,
  {terminal, log, hear}: SharedTerminal,
): Promise<OpenedConsole> {
  log.write('info', 'start', `cluster ${cluster.name}, ${terminal.screen.columns}x${terminal.screen.rows}`);
  const {signalVerdict} = await import('../../screens/verdict-signals.ts');
  const {startConsole} = await import('../../console/console.ts');
  const {probeWrites} = await import('../../postgres/write-probe.ts');
  const {replay} = options;
  const {recordings} = options;
  const environment: ConsoleEnvironment = {
    now: replay?.now ?? Date.now,
    random: Math.random,
    readOnly: options.readOnly,
    ...(options.kinds === undefined ? {} : {kinds: options.kinds}),
    ...(options.settings === undefined ? {} : {keys: options.settings.keys}),
    suspend: () => terminal.stop(),
    copy: text => terminal.screen.copy(text),
    // Nobody needs a backup of a simulated cluster.
    ...(options.time === undefined
      ? {lastBackup: async () => (await import('../backup/newest-backup.ts')).newestKnown(cluster)}
      : {time: options.time}),
    ...(options.savedLogs === undefined ? {} : {savedLogs: options.savedLogs}),
    ...(options.clusters === undefined ? {} : {clusters: options.clusters}),
    operator: options.operator,
    ...(options.audit === undefined ? {} : {audit: options.audit}),
    ...(recordings === undefined ? {} : {recorded: (since, damaged) => recordedSince(recordings, since, damaged)}),
    record: run => options.record(run),
    recordSession: options.recordSession,
    ...(options.handlers === undefined ? {} : {handlers: options.handlers}),
    commands: [
      ...(options.commands ?? []),
      copyCommand(
        () => (options.savedLogs?.secrets === true ? lines() : lines().map(maskPasswords)),
        text => terminal.screen.copy(text),
      ),
    ],
  };
  const ofHosts: Partial<ConsoleEnvironment> = {
    bootstrap: async (...about) =>
      (await import('../../console/bootstrap/bootstrap-run.ts')).openBootstrap(...about, {
        ownDocker: ownDocker(process.env),
        random: randomBytes,
        elapsed: () => performance.now(),
        record: options.recordBootstrap,
        readAgain: options.readAgain,
        ...(environment.lastBackup && {lastBackup: environment.lastBackup}),
      }),
    probe: probeWrites,
    page: pieces => openPager(pieces, terminal, process.env),
    handover: {lend: use => terminal.lend(use), type: terminalType(process.env.TERM), newMark: randomUUID},
  };
  const running =
    replay === undefined
      ? startConsole(cluster, {...environment, ...ofHosts})
      : startConsole(cluster, environment, replay.open);
  const lines = () => windowLines(running, terminal);
  const {store} = running;
  const unhook = callOnChange(cluster, store, ({message}) => {
    log.write('warning', 'onChange', message);
    running.notify(message, 'warning');
  });
  const {recordConsole} = await import('./recorder.ts');
  const unrecord = recordings === undefined ? () => undefined : recordConsole(store, recordings, Date.now, process.pid);
  const remembered = recordings === undefined ? undefined : readLastReading(recordings);
  const kept = recordings === undefined ? undefined : keepLastReading(recordings);
  const unkeep = store.subscribe(({snapshot}) => kept?.see(snapshot));
  const unlog = log.follow(store);
  const saveWhatIsPending = () => {
    process.off('exit', saveWhatIsPending);
    unrecord();
    kept?.end();
  };
  // A signal or a crash ends the process without closing the console.
  process.on('exit', saveWhatIsPending);
  // In this turn the first connection opens, so its host answers while React and Ink load.
  await setImmediate();
  const {startScreens, windowLines} = await import('../../screens/start-screens.tsx');
  return {
    running,
    show() {
      hear(event => running.press(event));
      running.setAttended(true);
      const screens = startScreens(running, terminal, remembered);
      const unsignal = signalVerdict(running.store, terminal.screen, {
        bell: cluster.bell,
        windowTitle: cluster.windowTitle === true && hasWindowTitle(process.env),
      });
      return () => {
        // What is typed until another one is on the screen is for neither.
        hear(() => undefined);
        running.setAttended(false);
        unsignal();
        screens.stop();
      };
    },
    async close() {
      saveWhatIsPending();
      unlog();
      unkeep();
      unhook();
      // A host that does not answer must not hold the person who wants to leave.
      await Promise.race([running.close(), new Promise(resolve => setTimeout(resolve, 500).unref())]);
      log.write('info', 'end', '');
    },
  };
}

/** `:copy`: the screen as text, for a message to a colleague. */
export function copyCommand(lines: () => readonly string[], copy: (text: string) => void): PromptCommand {
  return {
    name: 'copy',
    parameters: '',
    help: 'copy the screen as text to the clipboard of your terminal',
    run() {
      copy(`${lines().join('\n').trimEnd()}\n`);
      return good({text: 'the screen was sent to the clipboard of your terminal'});
    },
  };
}

/** Tells the configured receiver whenever the verdict changes; returns what ends it. */
function callOnChange(
  {onChange}: ClusterConfiguration,
  store: StateChanges,
  tell: (problem: Problem) => void,
): () => void {
  if (onChange === undefined) return () => undefined;
  const hook = changeHook(onChange, tell);
  return store.subscribe((state, before) => {
    if (state.assessment !== before.assessment) hook(state);
  });
}
