import {createStore, type StoreApi} from 'zustand/vanilla';
import type {ActionKind} from '../actions/action.ts';
import type {ActionRun} from '../actions/run/action-run.ts';
import type {Assessment} from '../cluster/assessment.ts';
import type {CurveHistory} from '../cluster/curves/history.ts';
import type {Snapshot} from '../cluster/snapshot.ts';
import type {Timeline} from '../triage/recording/player.ts';
import type {ChosenFinding} from './incident/chosen-finding.ts';
import {nothingPast, type PastState} from './incident/past-state.ts';
import {bindingsOf} from './keys/bindings.ts';
import type {LogPaneState} from './log/log-state.ts';
import {usualPane} from './pane/pane-choice.ts';
import type {PaneState} from './pane/pane-state.ts';
import {topScreen} from './screen.ts';
import type {ProbeState} from './state/probe-state.ts';
import {editedFilter, newWindow, type WindowState} from './window-state.ts';

/** Everything that the screens draw. The state is replaced, never mutated; only the log pane's lines are mutated (see log-pane.ts). */
export type ConsoleState = WindowState &
  PaneState & {
    snapshot: Snapshot;
    assessment: Assessment;
    /** The points of the curves, for up to a day. */
    curves: CurveHistory;
    /** The time of each recent change of a node's field, with keys such as `pg_node1.reportedState`. */
    changes: ReadonlyMap<string, number>;
    /** What is known about past events. It is updated only while the user views it. */
    past: PastState;
    /** The name of the selected node, or the `monitorKey` while the monitor's row is selected. */
    selectedNode: string | undefined;
    /** The selected finding on the cluster screen; undefined when the focus is on the nodes. */
    chosenFinding: ChosenFinding | undefined;
    /** The action that is being confirmed, runs, or has ended. */
    action: ActionRun | undefined;
    /** The results of the write probe; undefined while the probe is off. */
    probe: ProbeState | undefined;
    logPane: LogPaneState | undefined;
    /** The timeline of the recording; set only during a replay. */
    timeline?: Timeline | undefined;
    /** The actions that can be started in this console. The list never changes. */
    kinds: readonly ActionKind[];
  };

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
    snapshot,
    assessment,
    kinds,
    curves: [],
    changes: new Map(),
    past: nothingPast,
    selectedNode: undefined,
    chosenFinding: undefined,
    pane: usualPane,
    isPaneDrawn: false,
    action: undefined,
    probe: undefined,
    logPane: undefined,
  }));
}

/** Whether keys currently go to a text field or a dialog, instead of the key bindings. */
export function isTyping(state: ConsoleState): boolean {
  const {name} = topScreen(state);
  if (state.question !== undefined || state.prompt !== undefined || name === 'action') return true;
  return name === 'log' ? state.logPane?.editingFilter === true : editedFilter(state) !== undefined;
}
