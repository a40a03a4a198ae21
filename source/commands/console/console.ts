import {randomUUID} from 'node:crypto';
import {setImmediate} from 'node:timers/promises';
import type {ReadStream} from 'node:tty';
import type {ActionKind} from '../../actions/action.ts';
import type {ActionRun} from '../../actions/run/action-run.ts';
import type {Operator} from '../../audit/operator.ts';
import type {ClusterTime} from '../../cluster/cluster-clock.ts';
import {maskPasswords} from '../../cluster/secrets/mask-passwords.ts';
import type {ClusterConfiguration, ConsoleSettings} from '../../config/configuration.ts';
import type {SavedLogs} from '../../console/log/saved-logs.ts';
import type {PromptCommand} from '../../console/prompt/prompt.ts';
import type {ConsoleEnvironment, OtherClusters, RunningConsole} from '../../console/running-console.ts';
import {hasLoggedIn} from '../../console/state/await-snapshot.ts';
import type {StateChanges} from '../../console/store.ts';
import type {ExecRecorder} from '../../exec/exec-record.ts';
import {terminalType} from '../../exec/terminal-type.ts';
import {good, type Outcome, type Problem} from '../../outcome/outcome.ts';
import {recordedCharts} from '../../recording/recorded-charts.ts';
import {recordedSince} from '../../recording/recording-files.ts';
import {changeHook} from '../../serve/alerts/delivery/on-change.ts';
import {hasWindowTitle} from '../../terminal/capabilities.ts';
import type {AuditReader} from '../../triage/sources/read-history.ts';
import type {collect} from '../../watch/collect.ts';
import {lastLoginIn} from '../../watch/last-login.ts';
import {keepLastReading, readLastReading} from '../../watch/last-reading.ts';
import {fetchWatcherRecordings} from '../../watch/watcher-recordings.ts';
import {usageStatus} from '../command-line/exit-status.ts';
import {demoProgram, inDemo, isDemoFile, unsimulatedProgram} from '../demo/demo-access.ts';
import {openPager} from './open-pager.ts';
import {pageCommands} from './page-commands.ts';
import type {ChangeProgram} from './prepare-change.ts';
import {preparedCommands} from './prepared-commands.ts';
import {runOnTerminal} from './run-on-terminal.ts';
import {openSharedTerminal, type SharedTerminal} from './shared-terminal.ts';

export type ConsoleOptions = {
  readOnly: boolean;
  color: boolean;
  logFile: string | undefined;
  /** The user's console settings from the configuration file. */
  settings?: ConsoleSettings;
  /** The actions that can be started. The default is pgaf's built-in actions. */
  kinds?: readonly ActionKind[];
  /** Returns the time of the simulated cluster; absent for a real cluster. */
  time?: () => ClusterTime | undefined;
  operator: Operator;
  /** Records the run of an action in the audit log. */
  record(run: ActionRun): Outcome<void>;
  /** Records a session in a container in the audit log. */
  recordExec: ExecRecorder;
  /** Reloads the cluster from its configuration file; absent when there is no file. */
  readAgain?: ChangeProgram['readAgain'];
  /** The configuration file that the user has named. */
  file?: string | undefined;
  alerting?: ConsoleEnvironment['alerting'];
  /** The backups of a simulated cluster. */
  lastBackup?: ConsoleEnvironment['lastBackup'];
  /** Reads the audit log from a given time, by this machine's clock. */
  audit?: AuditReader;
  share?: ConsoleEnvironment['share'];
  /** Controls the replay of a recording; absent on a live cluster. */
  player?: ConsoleEnvironment['player'];
  /** Prompt commands in addition to the console's own. */
  commands?: readonly PromptCommand[];
  moreKeys?: ConsoleEnvironment['moreKeys'];
  /** Switches to the other clusters of the configuration; absent when there is only one cluster. */
  clusters?: OtherClusters;
  /** Called when the console is on the screen. */
  opened?(running: RunningConsole): void;
  /** Opens the keyboard when standard input is not the terminal. */
  openInput?: () => ReadStream;
  /** Saved logs that the console shows in place of a cluster. */
  savedLogs?: SavedLogs;
  /** Replays a recording instead of connecting to hosts. The user then cannot change anything or open a program. */
  replay?: {now(): number; open: typeof collect};
  /** The folder in which the console records its snapshots. */
  recordings?: string;
  /** Reads the past of the charts, for a console without recordings. */
  pastCharts?: ConsoleEnvironment['pastCharts'];
  /** The console closes when this promise resolves, for example because the simulated cluster has died. */
  ended?: Promise<unknown>;
};

/** The first frame waits at most this long for the login to the monitor's host, and then for the monitor's answer. */
const loginMs = 400;
const answerMs = 250;

/** `pgaf`: opens the console, and resolves with the exit status when the user quits. */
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

/** A running console, visible or hidden. */
export type OpenedConsole = {
  running: RunningConsole;
  /** Shows the console and sends the keys to it. Returns a function that hides the console. */
  show(): () => void;
  /** Closes the console. It waits only briefly for a host that does not answer. */
  close(): Promise<void>;
};

/** Starts a console on a terminal that it may share with the consoles of other clusters. */
export async function openConsole(
  cluster: ClusterConfiguration,
  options: ConsoleOptions,
  {terminal, log, hear}: SharedTerminal,
): Promise<OpenedConsole> {
  log.write('info', 'start', `cluster ${cluster.name}, ${terminal.screen.columns}x${terminal.screen.rows}`);
  const {signalVerdict} = await import('../../screens/verdict-signals.ts');
  const {startConsole} = await import('../../console/console.ts');
  const {savedPane} = await import('../../console/pane/saved-pane.ts');
  const {savedSizes} = await import('../../console/disk/size-history.ts');
  const {probeWrites} = await import('../../postgres/write-probe.ts');
  const {replay} = options;
  const {recordings} = options;
  let night: Promise<readonly string[]> | undefined;
  const environment: ConsoleEnvironment = {
    now: replay?.now ?? Date.now,
    random: Math.random,
    readOnly: options.readOnly,
    ...(options.kinds === undefined ? {} : {kinds: options.kinds}),
    ...(options.settings === undefined ? {} : {keys: options.settings.keys}),
    suspend: () => terminal.stop(),
    copy: text => terminal.screen.copy(text),
    ...(options.time === undefined
      ? {
          lastBackup: async doubt => (await import('../../backup/tasks/newest-backup.ts')).newestKnown(cluster, doubt),
          newestBackup: async hostOf =>
            (await import('../../backup/tasks/every-backup.ts')).newestAnywhere(cluster, hostOf),
        }
      : {time: options.time, ...(options.lastBackup && {lastBackup: options.lastBackup})}),
    ...(options.alerting === undefined ? {} : {alerting: options.alerting}),
    ...(options.savedLogs === undefined ? {} : {savedLogs: options.savedLogs}),
    ...(options.clusters === undefined ? {} : {clusters: options.clusters}),
    operator: options.operator,
    ...(options.audit === undefined ? {} : {audit: options.audit}),
    ...(recordings === undefined ? {} : {recorded: (since, damaged) => recordedSince(recordings, since, damaged)}),
    ...(recordings === undefined ? {} : {pane: savedPane(recordings)}),
    pastCharts:
      recordings === undefined
        ? options.pastCharts
        : async (ms, hostOf) => {
            night ??= fetchWatcherRecordings(cluster, hostOf, recordings);
            for (const line of await night) log.write('warning', 'recordings', line);
            return recordedCharts(recordings, ms, Date.now());
          },
    record: run => options.record(run),
    recordExec: options.recordExec,
    share: options.share,
    moreKeys: options.moreKeys,
    ...(options.player === undefined ? {} : {player: options.player}),
    commands: [
      ...(options.commands ?? []),
      copyCommand(
        () => (options.savedLogs?.secrets === true ? lines() : lines().map(maskPasswords)),
        text => terminal.screen.copy(text),
      ),
    ],
  };
  // A console in a second terminal has only the file of the demo.
  const isSimulated = options.time !== undefined || isDemoFile(options.file ?? '');
  const program: ChangeProgram = {
    readAgain: options.readAgain,
    file: options.file,
    ...(isSimulated && demoProgram),
    audit: options.audit,
    runOnTerminal: (command, words) => runOnTerminal(terminal, command, words),
  };
  const ofHosts: Partial<ConsoleEnvironment> = {
    prepared: isSimulated ? preparedCommands(program).map(inDemo) : preparedCommands(program),
    pages: isSimulated ? pageCommands(program).map(inDemo) : pageCommands(program),
    readAgain: options.readAgain,
    ...(recordings !== undefined && {sizeHistory: savedSizes(recordings)}),
    ...(recordings !== undefined && {lastLogin: lastLoginIn(recordings)}),
    ...(!isSimulated && {
      undo: async ask => (await import('../../undo/open-undo.ts')).connectUndo(cluster, ask),
    }),
    retryBackup: async collector =>
      (await import('../../backup/tasks/retry-backup.ts')).retryBackup(cluster, collector),
    probe: probeWrites,
    page: pieces => openPager(pieces, terminal, process.env),
    handover: {
      lend: use => terminal.lend(use),
      type: terminalType(process.env.TERM),
      newMark: randomUUID,
      refusalOf: isSimulated ? unsimulatedProgram : undefined,
    },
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
  const {openRecorder} = await import('../../recording/recorder.ts');
  const recorder = recordings === undefined ? undefined : openRecorder(recordings, Date.now, process.pid);
  const remembered = recordings === undefined ? undefined : readLastReading(recordings);
  const kept = recordings === undefined ? undefined : keepLastReading(recordings);
  const unkeep = store.subscribe(state => {
    recorder?.see(state);
    kept?.see(state.snapshot);
  });
  const unlog = log.follow(store);
  const saveWhatIsPending = () => {
    process.off('exit', saveWhatIsPending);
    recorder?.end();
    kept?.end();
  };
  // Also save at exit, because a signal or a crash ends the process without closing the console.
  process.on('exit', saveWhatIsPending);
  // The list of clusters has loaded the screens already, and a replay connects to nothing.
  const isFirst = replay === undefined && options.clusters === undefined;
  const attend = () => {
    hear(event => running.press(event));
    running.setVisible(true);
  };
  if (isFirst) {
    // A key or a question of ssh that comes before the first frame is kept for it.
    attend();
    // Loading React and Ink would stall the SSH handshake. After the login, the monitor's host has work to do in that time.
    await running.awaitSnapshot(hasLoggedIn, loginMs);
  }
  await setImmediate();
  const {startScreens, windowLines} = await import('../../screens/start-screens.tsx');
  // A frame without the table would take longer than the rest of the monitor's answer.
  if (isFirst) await running.awaitSnapshot(({monitor}) => monitor !== undefined, answerMs);
  return {
    running,
    show() {
      attend();
      const screens = startScreens(running, terminal, remembered);
      const unsignal = signalVerdict(running.store, terminal.screen, {
        bell: cluster.bell,
        windowTitle: cluster.windowTitle === true && hasWindowTitle(process.env),
      });
      return () => {
        // Ignore the keys that are typed until the next console is visible.
        hear(() => undefined);
        running.setVisible(false);
        unsignal();
        screens.stop();
      };
    },
    async close() {
      saveWhatIsPending();
      unlog();
      unkeep();
      unhook();
      // A host that does not answer must not delay quitting.
      await Promise.race([running.close(), new Promise(resolve => setTimeout(resolve, 500).unref())]);
      log.write('info', 'end', '');
    },
  };
}

/** The `:copy` command: copies the screen as text to the clipboard. */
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

/** Notifies the configured receiver whenever the verdict changes. Returns a function that stops the notifications. */
function callOnChange(
  {onChange}: ClusterConfiguration,
  store: StateChanges,
  onProblem: (problem: Problem) => void,
): () => void {
  if (onChange === undefined) return () => undefined;
  const hook = changeHook(onChange, onProblem);
  return store.subscribe((state, before) => {
    if (state.assessment !== before.assessment) hook(state);
  });
}
