import {situationOf} from '../actions/context.ts';
import {problemOf} from '../cluster/sample.ts';
import {canStop, undoOf} from '../console/actions/action-keys.ts';
import {unavailable} from '../console/actions/bound-action.ts';
import {chosenIndex} from '../console/incident/chosen-finding.ts';
import {remedyHere} from '../console/incident/remedy-here.ts';
import type {Command} from '../console/keys/binding.ts';
import type {ConsoleState, Screen} from '../console/store.ts';
import {remedyOffer} from '../triage/remedy-action.ts';
import {type KeyHint, keyBar} from '../widgets/key-bar.ts';
import type {Appearance} from './appearance.ts';
import {bootstrapHints} from './bootstrap-screen.ts';

/** What the footer reads of the console's state. */
type FooterView = Pick<
  ConsoleState,
  | 'snapshot'
  | 'assessment'
  | 'now'
  | 'selectedNode'
  | 'screens'
  | 'question'
  | 'prompt'
  | 'action'
  | 'bootstrap'
  | 'logPane'
  | 'nodeFilter'
  | 'chosenFinding'
  | 'kinds'
  | 'bindings'
>;

/** The last row, ready to draw: the keys that work here, the most important first; what does not fit is in the help. */
export function footerText(view: FooterView, columns: number, appearance: Appearance): string {
  const screen: Screen = view.screens.at(-1) ?? {name: 'cluster'};
  const hints = typingHints(view, screen) ?? screenHints(view, screen);
  return columns < 2 ? '' : ` ${keyBar(hints, columns - 1, appearance.style)}`;
}

/** A key as it stands in the footer and the help. */
export function keyLabel(key: string): string {
  return keyLabels[key] ?? key;
}

const keyLabels: Readonly<Record<string, string>> = {
  escape: 'esc',
  pagedown: 'pgdn',
  pageup: 'pgup',
  f1: 'F1',
};

/** While something is typed, letters are letters: only these keys do something. */
function typingHints(view: FooterView, screen: Screen): readonly KeyHint[] | undefined {
  if (view.question !== undefined) {
    return [hint('enter', 'answer'), hint('esc', 'do not answer'), hint('ctrl-c ctrl-c', 'quit')];
  }
  if (view.prompt !== undefined) {
    return [
      hint('enter', 'run'),
      hint('tab', 'complete'),
      hint('down', 'choose'),
      hint('up', 'earlier lines'),
      hint('esc', 'leave'),
    ];
  }
  if (screen.name === 'cluster' && view.nodeFilter?.editing === true) {
    return [hint('enter', 'keep the filter'), hint('down up', 'select'), hint('esc', 'all nodes')];
  }
  if ('filter' in screen && screen.filter?.editing === true) {
    return [hint('enter', 'keep the filter'), hint('down up', 'scroll'), hint('esc', 'all lines')];
  }
  if (screen.name === 'log' && view.logPane?.editingFilter === true) {
    return view.logPane.draft === undefined
      ? [hint('enter', 'keep the search'), hint('esc', 'back to where you were'), hint('ctrl-u', 'empty it')]
      : [hint('enter', 'keep the filter'), hint('esc', 'no filter'), hint('ctrl-u', 'empty it')];
  }
  if (screen.name === 'bootstrap') return bootstrapHints(view);
  if (screen.name !== 'action') return undefined;
  if (view.action?.phase === 'confirm') return [hint('esc', 'cancel: nothing was started')];
  return actionHints(view);
}

function actionHints({action}: FooterView): readonly KeyHint[] {
  if (action === undefined) return [hint('esc', 'back')];
  if (action.phase === 'running') {
    const stop = canStop(action) ? [hint('c', 'stop before its next step')] : [];
    return [
      hint('esc', 'leave it running'),
      ...stop,
      hint('w', 'stop watching, so that another can start'),
      hint('y', 'copy the command'),
    ];
  }
  const undo = undoOf(action);
  return [
    hint('esc', 'back'),
    ...(undo === undefined ? [] : [hint('u', `undo: ${undo.title}`)]),
    hint('y', 'copy the command'),
  ];
}

function screenHints(view: FooterView, screen: Screen): readonly KeyHint[] {
  if (screen.name === 'cluster' && chosenIndex(view) !== undefined) return hintsOf(view, findingLabels);
  if (screen.name === 'cluster' && view.assessment.verdict.isCreated === false) return hintsOf(view, newLabels);
  const isFiltered = 'filter' in screen && screen.filter !== undefined;
  return (
    view.bindings
      .filter(binding => binding.short !== '' && binding.screens.includes(screen.name))
      // On the way back q and esc are the same key.
      .filter(binding => binding.id !== 'quit' || screen.name === 'cluster')
      .filter(binding => binding.id !== 'findings' || view.assessment.findings.length > 0)
      // All is read once a second anyway.
      .filter(binding => binding.id !== 'retry' || isCutOff(view))
      .filter(binding => binding.id !== 'remedy' || hasRemedy(view, screen))
      .map(binding => ({
        key: keyLabel(binding.keys[0] ?? ''),
        label: binding.id === 'back' && isFiltered ? 'all lines' : binding.short,
        disabled: unavailable(binding, view) !== undefined,
        keep: binding.id === 'help',
      }))
  );
}

/** Whether `!` starts something worth a place here. On the first screen that is what the worst finding says. */
function hasRemedy(view: FooterView, {name}: Screen): boolean {
  if (name === 'finding' || name === 'triage') return remedyHere(view).finding !== undefined;
  const [worst] = view.assessment.findings;
  if (name !== 'cluster' || worst === undefined || worst.severity === 'info') return false;
  return remedyOffer(situationOf(view), view.kinds, [worst]).finding !== undefined;
}

/** Whether a host or the monitor does not answer. */
function isCutOff({snapshot: {hosts, monitor}}: FooterView): boolean {
  return problemOf(monitor) !== undefined || hosts.some(({link}) => problemOf(link) !== undefined);
}

/** These keys of the first screen, in place of its usual ones. */
function hintsOf(view: FooterView, labels: Labels): readonly KeyHint[] {
  const {bindings} = view;
  const here = bindings.filter(({screens}) => screens.includes('cluster'));
  return labels.flatMap(([id, label]): readonly KeyHint[] => {
    if (id === 'remedy' && remedyHere(view).action === undefined) return [];
    const key = here.find(binding => binding.id === id)?.keys[0];
    return key === undefined ? [] : [{...hint(keyLabel(key), label), keep: id === 'help'}];
  });
}

type Labels = ReadonlyArray<readonly [id: Command, label: string]>;

/** While there is no cluster yet. */
const newLabels: Labels = [
  ['bootstrap', 'create the cluster'],
  ['quit', 'quit'],
  ['help', 'help'],
];

/** While a finding is chosen. */
const findingLabels: Labels = [
  ['open', 'explain'],
  ['remedy', 'start its action'],
  ['logs', 'logs'],
  ['events', 'events'],
  ['findings', 'nodes'],
  ['help', 'help'],
];

function hint(key: string, label: string): KeyHint {
  return {key, label};
}
