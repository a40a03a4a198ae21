import type {Action} from '../../actions/action.ts';
import {actionKind} from '../../actions/registry.ts';
import {type ActionRun, joinedSteps, mayRun, type StepRun, withCommands} from '../../actions/run/action-run.ts';
import {pastedCommand} from '../../ssh/quote.ts';
import {moveInTable, selectInTable} from '../cluster-screens.ts';
import {copyText, textOfChecks} from '../copy-text.ts';
import {type FooterHint, keyLabel, weights} from '../keys/hint.ts';
import {keyOf} from '../keys/typing.ts';
import {connectTasks} from '../menu/tasks.ts';
import type {PaneTab} from '../pane/pane-choice.ts';
import {isWatchingAction} from '../pane/pane-state.ts';
import type {ScreenByName} from '../screen.ts';
import type {ScreenControls, ScreenRecord} from '../screen-record.ts';
import type {ConsoleState} from '../store.ts';

declare module '../screen.ts' {
  interface ScreenStates {
    action: {
      /** The tab of the pane that the user has opened beside the progress. */
      tab?: PaneTab;
      /** What its command does before the action is known. */
      preparing?: readonly string[];
      scroll?: number;
      /** Whether the passed checks and the commands are open. */
      hasDetails?: boolean;
    };
  }
}

/** A key of the dialog. The user cannot change it. An empty label keeps it out of the footer. */
type DialogKey = {key: string; label: string; run(controls: ScreenControls): void};

/** Of the keys that move, only those that are no letters scroll a dialog. */
const scrolling = new Map([
  ['down', 'down'],
  ['up', 'up'],
  ['pagedown', 'page-down'],
  ['pageup', 'page-up'],
]);

/** The table and the pane keep these keys while they show an action. */
const besideAction: readonly string[] = ['down', 'up', 'pane:next', 'pane:previous', 'pane:size'];

/** The dialog of an action, and then its progress. */
export const actionScreen: ScreenRecord<'action'> = {
  name: 'action',
  isDialog: true,
  press(controls, screen, event) {
    const state = controls.store.getState();
    const pressed = keyOf(event);
    if (pressed === 'ctrl-l') return false;
    const beside = state.bindings.find(({id, keys}) => besideAction.includes(id) && keys.includes(pressed));
    const id = (isWatchingAction(state) ? beside?.id : undefined) ?? scrolling.get(pressed);
    const own = dialogKeys(state.action, screen).find(({key}) => key === pressed);
    if (id !== undefined) controls.run(id);
    else if (own !== undefined) own.run(controls);
    else if (state.action !== undefined && isAsking(state.action)) controls.actions.type(event, state.action);
    return true;
  },
  hints: (state, screen) => [
    ...dialogKeys(state.action, screen).flatMap(({key, label}) => (label === '' ? [] : {key: keyLabel(key), label})),
    ...paneHints(state),
  ],
  move(controls, screen, by) {
    if (isWatchingAction(controls.store.getState())) moveInTable(controls, by);
    else controls.replace({...screen, scroll: Math.max(0, (screen.scroll ?? 0) + by)});
  },
  select: (controls, _screen, row) => selectInTable(controls, row),
};

function isAsking(run: ActionRun): boolean {
  return run.phase === 'confirm' && mayRun(run);
}

function dialogKeys(run: ActionRun | undefined, screen: ScreenByName<'action'>): readonly DialogKey[] {
  const back = (key: string, label: string): DialogKey => ({key, label, run: controls => controls.back()});
  if (run === undefined) return [back('escape', 'back'), back('q', '')];
  if (run.phase !== 'confirm') {
    const leave = back('escape', run.phase === 'running' ? 'leave it running' : 'back');
    const own = run.phase === 'running' ? [leave, ...stoppingKeys(run)] : [...connectKey(run), leave, ...undoKey(run)];
    const output =
      run.plan.isStepwise === true ? [outputKey(run), copyKey(run, '')] : [copyKey(run, 'copy the command')];
    return [...own, ...(hidesProof(run) ? [proofKey(screen)] : []), ...output, back('q', '')];
  }
  const letters = isAsking(run) ? [] : [...statementKey(run), back('q', ''), refusalKey(run)];
  return [back('escape', 'cancel: nothing was started'), detailsKey(run, screen), ...letters];
}

/** An action that is done needs no proof on the screen, unless the commands' output is its result. */
export function hidesProof({action, outcome, plan}: ActionRun): boolean {
  return outcome?.kind === 'done' && plan.isStepwise !== true && actionKind(action.kind.id) !== undefined;
}

/** A failed check that the user can answer with a statement, which pgaf cannot verify. The command then starts again with it. */
function statementKey({checks}: ActionRun): readonly DialogKey[] {
  const statement = checks.find(({result, statement}) => result === 'fail' && statement !== undefined)?.statement;
  if (statement === undefined) return [];
  const run = ({set, back, prepared}: ScreenControls) => {
    const answer = (typed: string | undefined) => {
      set({question: undefined}, true);
      if (typed?.trim().toLowerCase() !== 'yes') return;
      back();
      prepared.open(...statement.command);
    };
    set({question: {title: statement.question, lines: statement.lines, kind: 'choice', typed: '', answer}}, true);
  };
  return [{key: 'enter', label: statement.label, run}];
}

function proofKey(screen: ScreenByName<'action'>): DialogKey {
  const run = ({replace}: ScreenControls) => replace({...screen, hasDetails: screen.hasDetails !== true});
  return {key: 'tab', label: 'details', run};
}

function detailsKey({action, plan}: ActionRun, screen: ScreenByName<'action'>): DialogKey {
  return {
    key: 'tab',
    label: `${screen.hasDetails === true ? 'hide' : 'show'} checks and commands`,
    run({showPage, replace}) {
      if (plan.details === undefined) replace({...screen, hasDetails: screen.hasDetails !== true});
      else showPage({title: `${action.title}: checks, files and commands`, lines: plan.details});
    },
  };
}

function stoppingKeys({stopping, steps, plan}: ActionRun): readonly DialogKey[] {
  const next: DialogKey = {
    key: 'c',
    label: 'stop before its next step',
    run: ({actions}) => actions.stopBeforeNextStep(),
  };
  const label = plan.isStepwise === true ? 'stop now' : 'stop watching, so that another can start';
  const canStop = !stopping && steps.some(step => step.state === 'waiting');
  return [...(canStop ? [next] : []), {key: 'w', label, run: ({actions}) => actions.stopWatching()}];
}

/** After a bootstrap, the user wants to know how an application connects. */
function connectKey({action, outcome}: ActionRun): readonly DialogKey[] {
  if (action.kind.id !== 'bootstrap' || outcome?.kind !== 'done') return [];
  return [{key: 'c', label: 'how to connect', run: ({openPrompt}) => openPrompt(connectTasks)}];
}

function undoKey(ended: ActionRun): readonly DialogKey[] {
  const undo = undoOf(ended);
  if (undo === undefined) return [];
  const run = ({back, actions}: ScreenControls) => {
    back();
    actions.start(undo);
  };
  return [{key: 'u', label: `undo: ${undo.title}`, run}];
}

function outputKey({action, steps}: ActionRun): DialogKey {
  const title = `${action.title}: what it has done so far`;
  return {
    key: 'tab',
    label: 'all output',
    run: ({showPage}) => showPage({title, lines: joinedSteps(steps).flatMap(doneLines)}),
  };
}

function copyKey({steps}: ActionRun, label: string): DialogKey {
  const run = ({copy, notify}: ScreenControls) => {
    copy(withCommands(steps).map(commandOf).join('\n'));
    notify('the commands were sent to the clipboard of your terminal', 'info');
  };
  return {key: 'y', label, run};
}

function refusalKey({checks}: ActionRun): DialogKey {
  const text = textOfChecks(checks);
  return {key: 'y', label: text.copied === undefined ? '' : 'copy', run: controls => copyText(controls, text)};
}

function paneHints({action, bindings}: ConsoleState): readonly FooterHint[] {
  const [previous, next] = ['pane:previous', 'pane:next'].map(id => bindings.find(each => each.id === id)?.keys[0]);
  if (next === undefined || action?.phase !== 'running') return [];
  const keys = previous === undefined ? [next] : [previous, next];
  return [{key: keys.map(keyLabel).join(' '), label: 'pane', weight: weights.rare}];
}

/** Formats a step as an ssh command that the user can paste into a local shell. */
function commandOf({host, argv}: {host: string; argv: readonly string[]}): string {
  return pastedCommand(['ssh', host, pastedCommand(argv)]);
}

function doneLines({state, title, host, output}: StepRun): readonly string[] {
  return state === 'waiting' ? [] : [title ?? host, ...output.map(line => `  │ ${line}`)];
}

/** The action that undoes a completed run, if there is one. */
function undoOf({outcome, undo}: ActionRun): Action | undefined {
  if (outcome?.kind !== 'done') return undefined;
  return undo === undefined ? undefined : actionKind(undo.kind)?.of(undo.request);
}
