import {createStore, type StoreApi} from 'zustand/vanilla';
import type {ActionKind} from '../actions/action.ts';
import type {ActionRun} from '../actions/run/action-run.ts';
import type {Assessment} from '../cluster/assessment.ts';
import type {Snapshot} from '../cluster/snapshot.ts';
import type {Timeline} from '../triage/recording/player.ts';
import type {BootstrapState} from './bootstrap/bootstrap-state.ts';
import type {ChosenFinding} from './incident/chosen-finding.ts';
import {nothingPast, type PastState} from './incident/past-state.ts';
import {bindingsOf} from './keys/bindings.ts';
import type {LogPaneState} from './log/log-state.ts';
import {topScreen} from './screen.ts';
import type {ProbeState} from './state/probe-state.ts';
import {editedFilter, newWindow, type WindowState} from './window-state.ts';

/** Everything a screen draws. Replaced, never mutated; the log pane's lines are the one exception (see log-pane.ts). */
export type ConsoleState = WindowState & {
  snapshot: Snapshot;
  assessment: Assessment;
  /** The worst lag of every few seconds, newest last, by node name. */
  lagHistory: ReadonlyMap<string, readonly LagPoint[]>;
  /** Names of nodes and fields that changed lately, with the time of the change: `pg_node1.reportedState`. */
  changes: ReadonlyMap<string, number>;
  /** What has happened, as far as it is known; told while somebody looks. */
  past: PastState;
  selectedNode: string | undefined;
  /** The finding that the keys of the first screen are about; undefined: they are about the nodes. */
  chosenFinding: ChosenFinding | undefined;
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
};

export type LagPoint = {at: number; bytes: number | null};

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
    ...newWindow({name: 'cluster'}, bindings, now),
    ...{snapshot, assessment, kinds, lagHistory: new Map(), changes: new Map(), past: nothingPast},
    ...{selectedNode: undefined, chosenFinding: undefined},
    ...{action: undefined, probe: undefined, bootstrap: undefined, logPane: undefined},
  }));
}

/** Whether letters are letters now, or the keys those of a dialog. */
export function isTyping(state: ConsoleState): boolean {
  const {name} = topScreen(state);
  if (state.question !== undefined || state.prompt !== undefined || name === 'action' || name === 'bootstrap')
    return true;
  return name === 'log' ? state.logPane?.editingFilter === true : editedFilter(state) !== undefined;
}
