import {situationOf} from '../../actions/context.ts';
import type {ActionRun} from '../../actions/run/action-run.ts';
import {problemOf} from '../../cluster/sample.ts';
import {canStop, leadsToConnection, undoOf} from '../../console/actions/action-keys.ts';
import {whyUnavailable} from '../../console/actions/bound-action.ts';
import {chosenIndex} from '../../console/incident/chosen-finding.ts';
import {remedyHere} from '../../console/incident/remedy-here.ts';
import type {Binding, Command} from '../../console/keys/binding.ts';
import {dialogScreen, type Screen, topScreen} from '../../console/screen.ts';
import type {ConsoleState} from '../../console/store.ts';
import {editedFilter, type WindowState} from '../../console/window-state.ts';
import {remedyOffer} from '../../triage/remedy-action.ts';
import type {KeyHint} from '../../widgets/key-bar.tsx';
import type {ShownState} from '../hooks.tsx';
import {mainBindings} from './main-keys.ts';

/** The key hints for the current screen, each with a weight that depends on the current state. */
export function footerHints(state: ShownState): readonly KeyHint[] {
  const typing = typingHints(state);
  if (typing !== undefined) return typing;
  if ('clusters' in state) return bindingHints(state, binding => ({label: binding.short}));
  return dialogHints(state) ?? bindingHints(state, binding => consoleHint(binding, state));
}

/** The name of a key as the footer and the help show it. */
export function keyLabel(key: string): string {
  return {escape: 'esc', pagedown: 'pgdn', pageup: 'pgup', f1: 'F1'}[key] ?? key;
}

function hint(key: string, label: string): KeyHint {
  return {key, label};
}

/** The key hints while the user types text. Letter keys then have no binding. */
function typingHints(state: WindowState): readonly KeyHint[] | undefined {
  if (state.question !== undefined)
    return [hint('enter', 'answer'), hint('esc', 'do not answer'), hint('ctrl-c ctrl-c', 'quit')];
  if (state.prompt !== undefined)
    return [
      ...[hint('enter', 'run'), hint('tab', 'complete'), hint('down', 'choose')],
      ...[hint('up', 'earlier lines'), hint('esc', 'leave')],
    ];
  if (editedFilter(state) === undefined) return undefined;
  const items = itemsOf(topScreen(state));
  const move = items === 'lines' ? 'scroll' : 'select';
  return [hint('enter', 'keep the filter'), hint('down up', move), hint('esc', `all ${items}`)];
}

function itemsOf({name}: Screen): string {
  return name === 'cluster' ? 'nodes' : name === 'clusters' ? 'clusters' : name === 'sessions' ? 'rows' : 'lines';
}

/** The key hints for dialogs and the log's input line, which consume all keys. */
function dialogHints(state: ConsoleState): readonly KeyHint[] | undefined {
  const {name} = topScreen(state);
  if (name === 'action')
    return [...actionHints(state.action, dialogScreen(state)?.hasDetails === true), ...paneHints(state)];
  if (name !== 'log' || state.logPane?.editingFilter !== true) return undefined;
  return state.logPane.draft === undefined
    ? [hint('enter', 'keep the search'), hint('esc', 'back to where you were'), hint('ctrl-u', 'empty it')]
    : [hint('enter', 'keep the filter'), hint('esc', 'no filter'), hint('ctrl-u', 'empty it')];
}

/** The table and the pane stay in view while an action runs, and the keys for the pane's tab keep working. */
function paneHints({action, bindings}: ConsoleState): readonly KeyHint[] {
  const pane = mainBindings(bindings).find(({binding}) => binding.id === 'pane:next');
  if (pane === undefined || action?.phase !== 'running') return [];
  return [{key: pane.keys.map(keyLabel).join(' '), label: pane.binding.short, weight: weights.rare}];
}

function actionHints(action: ActionRun | undefined, hasDetails: boolean): readonly KeyHint[] {
  if (action === undefined) return [hint('esc', 'back')];
  if (action.phase === 'confirm')
    return [
      hint('esc', 'cancel: nothing was started'),
      hint('tab', `${hasDetails ? 'hide' : 'show'} checks and commands`),
    ];
  const copy = action.plan.isStepwise === true ? hint('tab', 'all output') : hint('y', 'copy the command');
  if (action.phase === 'running') {
    const stop = canStop(action) ? [hint('c', 'stop before its next step')] : [];
    const leave = action.plan.isStepwise === true ? 'stop now' : 'stop watching, so that another can start';
    return [hint('esc', 'leave it running'), ...stop, hint('w', leave), copy];
  }
  const undo = undoOf(action);
  const connect = leadsToConnection(action) ? [hint('c', 'how to connect')] : [];
  return [...connect, hint('esc', 'back'), ...(undo === undefined ? [] : [hint('u', `undo: ${undo.title}`)]), copy];
}

/** The priorities of key hints. When the footer is too narrow, the hints with the lowest weight are dropped first. */
const weights = {wayOut: 4, incident: 3, selection: 2, main: 1, usual: 0, rare: -1, unavailable: -2} as const;

/** The label and weight of a key hint. An empty label hides the hint. */
type Offer = Omit<KeyHint, 'key'>;

/** The hints for the bindings of the current screen. Help and quit are never dropped. `q` and `esc` share a label when they do the same. */
function bindingHints(state: WindowState, offer: (binding: Binding) => Offer): readonly KeyHint[] {
  const screen = topScreen(state);
  const isFirst = state.screens.length <= 1;
  const here = state.bindings.filter(({screens, keys}) => screens.includes(screen.name) && keys.length > 0);
  const main = mainBindings(state.bindings);
  const hints = here
    .toSorted((one, other) => Number(isRare(one)) - Number(isRare(other)))
    .map((binding): KeyHint => {
      const key = (main.find(each => each.binding === binding)?.keys ?? binding.keys.slice(0, 1))
        .map(keyLabel)
        .join(' ');
      if (binding.id === 'help') return {key, label: binding.short, weight: weights.wayOut};
      if (binding.id === 'quit') return {key, label: isFirst ? binding.short : 'back', weight: weights.wayOut};
      if (binding.id !== 'back' && binding.id !== 'all-nodes') return {key, ...offer(binding)};
      const isFiltered = 'filter' in screen && screen.filter !== undefined;
      const usual = isFirst && binding.id === 'back' ? '' : binding.short;
      return {key, label: isFiltered ? `all ${itemsOf(screen)}` : usual, weight: weights.wayOut};
    });
  const shown = hints.filter(({label}) => label !== '');
  const waysOut = Map.groupBy(
    shown.filter(({weight}) => weight === weights.wayOut),
    ({label}) => label,
  );
  return [
    ...shown.filter(({weight}) => weight !== weights.wayOut),
    ...[...waysOut].map(([label, alike]) => {
      const keys = alike.map(({key}) => key).toSorted((one, other) => one.length - other.length);
      return {key: keys.join('/'), label, weight: weights.wayOut};
    }),
  ];
}

/** Promotion, restart and drop are seldom needed. They come last in the footer, and are dropped first. */
function isRare({id}: Binding): boolean {
  return ['action:P', 'action:R', 'action:D'].includes(id);
}

/** Special key labels for the cluster screen: while there is no cluster yet, and while a finding is selected. */
const newLabels: Partial<Record<Command, string>> = {bootstrap: 'create the cluster'};
const findingLabels: Partial<Record<Command, string>> = {
  ...{open: 'explain', remedy: 'start its action', findings: 'nodes'},
  ...{logs: 'logs', events: 'events', triage: 'triage'},
};

const aboutSessions: readonly string[] = ['lock-waits', 'connections', 'long-transaction'];

function consoleHint(binding: Binding, state: ConsoleState): Offer {
  const {id, short} = binding;
  const {verdict, findings} = state.assessment;
  const {name} = topScreen(state);
  const when = (matters: boolean, weight: number): Offer => ({label: matters ? short : '', weight});
  if (name === 'cluster' && verdict.isCreated === false) return {label: newLabels[id] ?? ''};
  if (name === 'cluster' && chosenIndex(state) !== undefined)
    return {label: id === 'remedy' && remedyHere(state).action === undefined ? '' : (findingLabels[id] ?? '')};
  if (id === 'triage')
    return when(verdict.level !== 'healthy' && state.snapshot.monitor !== undefined, weights.incident);
  if (id === 'sessions')
    return {
      label: short,
      weight: findings.some(({code}) => aboutSessions.includes(code))
        ? weights.incident
        : name === 'cluster'
          ? weights.main
          : weights.usual,
    };
  if (id === 'sessions:terminate' || id === 'sessions:cancel')
    return {label: short, disabled: state.snapshot.cluster.readOnly, weight: weights.selection};
  if (id === 'remedy') return when(hasRemedy(state, name), weights.incident);
  if (id === 'findings') return when(findings.length > 0, weights.selection);
  // Offer the retry key only while something is unreachable, because everything else is read once a second anyway.
  if (id === 'retry') return when(isCutOff(state), weights.usual);
  if (short === '') return {label: ''};
  if (whyUnavailable(binding, state) !== undefined) return {label: short, disabled: true, weight: weights.unavailable};
  if (suitsSelection(binding, state)) return {label: short, weight: weights.selection};
  const isMain = name === 'cluster' && mainBindings(state.bindings).some(main => main.binding === binding);
  return {label: short, weight: isMain ? weights.main : isRare(binding) ? weights.rare : weights.usual};
}

/** Whether a key starts the most common action for the selected node: a switchover on the primary, or maintenance on a standby. */
function suitsSelection({id}: Binding, {kinds, assessment: {nodes}, selectedNode}: ConsoleState): boolean {
  const node = nodes.find(({name}) => name === selectedNode) ?? nodes[0];
  const wanted = node?.name === node?.primary ? 'switchover' : 'maintenance-on';
  return kinds.some(kind => kind.id === wanted && id === `action:${kind.key}`);
}

/** Whether the footer should offer the remedy key `!`. On the cluster screen, only the remedy of the worst finding counts. */
function hasRemedy(state: ConsoleState, screen: Screen['name']): boolean {
  if (screen === 'finding' || screen === 'triage') return remedyHere(state).finding !== undefined;
  const [worst] = state.assessment.findings;
  if (screen !== 'cluster' || worst === undefined || worst.severity === 'info') return false;
  return remedyOffer(situationOf(state), state.kinds, [worst]).finding !== undefined;
}

/** Whether a host or the monitor does not answer. */
function isCutOff({snapshot: {hosts, monitor}}: ConsoleState): boolean {
  return problemOf(monitor) !== undefined || hosts.some(({link}) => problemOf(link) !== undefined);
}
