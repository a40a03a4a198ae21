import {createStore, type StoreApi} from 'zustand/vanilla';
import type {ActionKind} from '../actions/action.ts';
import type {ActionRun} from '../actions/run/action-run.ts';
import type {Assessment, Finding} from '../cluster/assessment.ts';
import type {Snapshot} from '../cluster/snapshot.ts';
import type {Timeline} from '../triage/recording/player.ts';
import type {BootstrapState} from './bootstrap/bootstrap-state.ts';
import type {TypedFilter} from './filters/line-filter.ts';
import type {NodeFilter} from './filters/node-filter.ts';
import type {ChosenFinding} from './incident/chosen-finding.ts';
import {nothingPast, type PastState} from './incident/past-state.ts';
import type {Binding} from './keys/binding.ts';
import {bindingsOf} from './keys/bindings.ts';
import type {LogPaneState} from './log/log-state.ts';
import type {PromptState} from './prompt/prompt.ts';
import type {Question} from './sessions/question.ts';
import type {ProbeState} from './state/probe-state.ts';
import type {Anchor} from './state/reading-position.ts';

/** Everything a screen draws. Replaced, never mutated; the log pane's lines are the one exception (see log-pane.ts). */
export type ConsoleState = {
  snapshot: Snapshot;
  assessment: Assessment;
  /** This machine's clock in ms when the assessment was made; moves once a second at least. */
  now: number;
  /** The worst lag of every few seconds, newest last, by node name. */
  lagHistory: ReadonlyMap<string, readonly LagPoint[]>;
  /** Names of nodes and fields that changed lately, with the time of the change: `pg_node1.reportedState`. */
  changes: ReadonlyMap<string, number>;
  /** What has happened, as far as it is known; told while somebody looks. */
  past: PastState;
  /** The way from the first screen to the one that shows; never empty. */
  screens: readonly Screen[];
  selectedNode: string | undefined;
  /** The finding that the keys of the first screen are about; undefined: they are about the nodes. */
  chosenFinding: ChosenFinding | undefined;
  /** Only nodes that fit are in the table; undefined: all are. */
  nodeFilter: NodeFilter | undefined;
  /** Asked by the SSH edge: shown above everything until it is answered. */
  question: Question | undefined;
  /** The line that is typed after `:`; undefined when none is. */
  prompt: PromptState | undefined;
  /** A message at the bottom of the screen for which it was made. It goes after some seconds, or when that screen is left. */
  notice: Notice | undefined;
  /** The action that is being confirmed, runs, or has ended. */
  action: ActionRun | undefined;
  /** Commits on the primary that show whether writes get through; undefined: none are made. */
  probe: ProbeState | undefined;
  /** A cluster that is being created, or was. */
  bootstrap: BootstrapState | undefined;
  logPane: LogPaneState | undefined;
  /** Of a recording that is seen again. */
  timeline?: Timeline | undefined;
  /** The actions that can be started here; never changes. */
  kinds: readonly ActionKind[];
  /** The keys that work here; never changes. */
  bindings: readonly Binding[];
  /** Set when ctrl-c was pressed once. */
  quitAskedAt: number | undefined;
};

export type Screen =
  | {name: 'cluster'}
  | {name: 'node'; node: string; scroll: number}
  | {name: 'log'}
  | {name: 'action'}
  | {name: 'bootstrap'}
  /** The story of what has happened; `isSingle`: the monitor's events one by one. */
  | {name: 'events'; scroll: number; filter?: TypedFilter | undefined; isSingle?: boolean; anchor?: Anchor | undefined}
  | {name: 'triage'; scroll: number; anchor?: Anchor | undefined}
  /** One finding as it was when its screen was opened, and since when it holds, by the cluster's clock. */
  | {name: 'finding'; key: string; finding: Finding; beganAt: number; scroll: number}
  | {name: 'help'; scroll: number; filter?: TypedFilter | undefined}
  /** A page of plain text, as the prompt answers with. */
  | {name: 'page'; title: string; lines: readonly string[]; scroll: number};

/** Whether two screens are the same one, wherever each is scrolled. */
export function isSameScreen(one: Screen | undefined, other: Screen | undefined): boolean {
  if (one?.name === 'node' && other?.name === 'node') return one.node === other.node;
  if (one?.name === 'finding' && other?.name === 'finding') return one.key === other.key;
  if (one?.name === 'page' && other?.name === 'page') return one.lines === other.lines;
  return one?.name === other?.name;
}

export type LagPoint = {at: number; bytes: number | null};

/** A line above the footer. It goes after some seconds, or with `stays` only when the person leaves the screen. */
export type Notice = {text: string; tone: 'info' | 'warning' | 'danger'; at: number; stays?: true};

export type ConsoleStore = StoreApi<ConsoleState>;

export type StateChanges = Pick<ConsoleStore, 'subscribe'>;

export function createConsoleStore(
  snapshot: Snapshot,
  assessment: Assessment,
  now: number,
  kinds: readonly ActionKind[],
  bindings = bindingsOf(kinds),
): ConsoleStore {
  return createStore<ConsoleState>(() => ({
    snapshot,
    assessment,
    now,
    lagHistory: new Map(),
    changes: new Map(),
    past: nothingPast,
    screens: [{name: 'cluster'}],
    selectedNode: undefined,
    chosenFinding: undefined,
    nodeFilter: undefined,
    question: undefined,
    prompt: undefined,
    notice: undefined,
    action: undefined,
    probe: undefined,
    bootstrap: undefined,
    logPane: undefined,
    kinds,
    bindings,
    quitAskedAt: undefined,
  }));
}
