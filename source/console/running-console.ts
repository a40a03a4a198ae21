import type {Action, ActionKind} from '../actions/action.ts';
import type {ActionRun} from '../actions/run/action-run.ts';
import type {AuditReplicator} from '../audit/cluster-audit.ts';
import type {Operator} from '../audit/operator.ts';
import type {ClusterTime} from '../cluster/cluster-clock.ts';
import type {KnownBackup} from '../cluster/readings/backups/backup-readings.ts';
import type {AlertingSetup, Snapshot} from '../cluster/snapshot.ts';
import type {ClusterConfiguration} from '../config/configuration.ts';
import type {ExecRecorder} from '../exec/exec-record.ts';
import type {LoginMemory} from '../monitor/connection/login-memory.ts';
import type {Outcome} from '../outcome/outcome.ts';
import type {AdapterClock} from '../scheduling/back-off.ts';
import type {Timer} from '../scheduling/timer.ts';
import type {SshPrompter} from '../ssh/ask.ts';
import type {KeyEvent} from '../terminal/key-decoder.ts';
import type {saveReport} from '../triage/report/save-report.ts';
import type {AuditReader, RecordingReader} from '../triage/sources/read-history.ts';
import type {Undo} from '../undo/open-undo.ts';
import type {Collector, CollectorEnvironment} from '../watch/collector.ts';
import type {PreparedCommand} from './actions/prepared-command.ts';
import type {PastChartReader} from './charts/update-charts.ts';
import type {SizeHistory} from './disk/size-history.ts';
import type {TerminalHandover} from './exec/terminal-handover.ts';
import type {Binding} from './keys/binding.ts';
import type {ChosenKeys} from './keys/key-map.ts';
import type {Navigation} from './keys/navigation.ts';
import type {LogPane} from './log/log-pane.ts';
import type {LogChunk} from './log/log-texts.ts';
import type {SavedLogs} from './log/saved-logs.ts';
import type {TabLookup} from './pane/pane-choice.ts';
import type {SavedPaneChoice} from './pane/saved-pane.ts';
import type {PageCommand} from './prompt/page-command.ts';
import type {PromptCommand} from './prompt/prompt.ts';
import type {ProbeOpener} from './state/probe-state.ts';
import type {Urgency} from './state/state-changes.ts';
import type {ConsoleStore} from './store.ts';
import type {Notice} from './window-state.ts';

/** The interface of a running console. The screens read its state, and pass key presses to it. */
export type RunningConsole = {
  store: ConsoleStore;
  /** The pane of the open log, from which the log screen reads its lines. */
  logPane(): LogPane | undefined;
  press(event: KeyEvent): void;
  /** Sets the function with which the screens report whether a dialog is fully visible. Until it is, nothing can be confirmed. */
  setVisibilityCheck(isShownWhole: (shown: ActionRun) => boolean): void;
  /** Sets the function with which the mouse handler finds the node in a row of the window. The screens provide that function. */
  setRowLookup(nodeAt: (row: number, column: number) => string | undefined): void;
  /** Sets the function that finds a tab of the pane in the window; null while the window has no pane. */
  setPane(tabAt: TabLookup | null): void;
  /** Sets whether the user sees this console, and so can answer SSH prompts. */
  setVisible(visible: boolean): void;
  /** Resolves when the store has a snapshot that passes `holds`, and at the latest after `deadlineMs`. */
  awaitSnapshot(holds: (snapshot: Snapshot) => boolean, deadlineMs: number): Promise<void>;
  resize: Navigation['resize'];
  scrolled: Navigation['scrolled'];
  onDraw(listener: (urgency: Urgency) => void): () => void;
  onRedraw(listener: () => void): () => void;
  /** Shows a notice at the bottom of the screen. */
  notify(text: string, tone: Notice['tone'], more?: Pick<Notice, 'stays'>): void;
  /** Shows a page of text, as a prompt command does. */
  showPage(page: {title: string; lines: readonly string[]}): void;
  /** Resolves when the user quits the console. */
  left: Promise<void>;
  close(): Promise<void>;
};

/** How the console switches to another cluster of the configuration. */
export type OtherClusters = {
  /** Switches to the list of all clusters. */
  overview(): void;
  /** Switches to the previously visited cluster. */
  previous(): void;
};

export type ConsoleEnvironment = AdapterClock & {
  /** The timer of the console's seconds. The default is that of this machine. */
  ticks?: Pick<Timer, 'after'>;
  /** True when the console is read-only, and `:write` cannot change that. */
  readOnly: boolean;
  /** The actions that can be started. The default is pgaf's built-in actions. */
  kinds?: readonly ActionKind[];
  lastLogin?: LoginMemory;
  /** The user's custom keys, already validated. */
  keys?: ChosenKeys;
  /** The pane that the user had last time. Without it, the console opens the usual pane and remembers nothing. */
  pane?: SavedPaneChoice;
  /** Gives the terminal back to the shell until `fg`. */
  suspend?(): void;
  /** Copies a text to the clipboard of the user's terminal. */
  copy?(text: string): void;
  /** The commands that look at the hosts before they ask, such as the bootstrap. */
  prepared?: readonly PreparedCommand[];
  /** The commands that answer with a page, such as `audit`. */
  pages?: readonly PageCommand[];
  /** Writes a report. The default writes a new file. */
  saveReport?: typeof saveReport;
  /** Reads the configuration file again. */
  readAgain?: (() => Promise<Outcome<ClusterConfiguration>>) | undefined;
  /** The sizes that earlier consoles have read. Without it, growth counts from the start of this console. */
  sizeHistory?: SizeHistory;
  /** Opens an undo with its own connections; absent without a real cluster. */
  undo?(ask: SshPrompter): Promise<Undo>;
  /** Reads the backups on this machine, for the verdict. */
  lastBackup?: NonNullable<CollectorEnvironment['lastBackup']>;
  /** Finds the newest backup on this machine or a watcher, as the commands do. */
  newestBackup?(hostOf: Collector['host']): Promise<KnownBackup | undefined>;
  /** The action that asks the leading watcher for the backup that has failed. */
  retryBackup?(collector: Collector): Promise<Action>;
  /** Finds out who gets the messages about the cluster. */
  alerting?: () => Promise<AlertingSetup>;
  /** Reads the audit log of the cluster. */
  audit?: AuditReader;
  share?: AuditReplicator | undefined;
  recorded?: RecordingReader;
  pastCharts?: PastChartReader | undefined;
  /** Returns the time of the simulated cluster; absent for a real cluster. */
  time?: () => ClusterTime | undefined;
  operator: Operator;
  /** Records the run of an action in the audit log. */
  record(run: ActionRun): Outcome<void>;
  /** Records a session in a container in the audit log. */
  recordExec: ExecRecorder;
  /** Moves through the recording; set only during a replay. */
  player?: Readonly<Record<'back' | 'forward' | 'previous' | 'next' | 'pause', () => void>>;
  /** Prompt commands in addition to the console's own. */
  commands?: readonly PromptCommand[];
  /** Keys in addition to the console's own. */
  moreKeys?: readonly (Binding & {run(): void})[] | undefined;
  /** Opens the write probe, which tests commits on the primary. Without this function, the console never probes. */
  probe?: ProbeOpener;
  /** Hands the terminal to a program in a container. Without it, the console cannot open such programs. */
  handover?: TerminalHandover;
  /** Shows a text in the user's pager. */
  page?(pieces: Iterable<LogChunk>): Promise<Outcome<void>>;
  /** Saved logs that the console shows in place of a cluster. */
  savedLogs?: SavedLogs;
  /** Switches to other clusters; absent when the configuration has only one cluster. */
  clusters?: OtherClusters;
};
