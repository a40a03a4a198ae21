import {problemOf} from '../../cluster/sample.ts';
import {copyText, textOfFindings} from '../copy-text.ts';
import {selectedFinding} from '../incident/selected-fix.ts';
import type {ScreenName} from '../screen.ts';
import {recordOf, screenRecords} from '../screen-list.ts';
import type {Key, ScreenControls} from '../screen-record.ts';
import type {Binding} from './binding.ts';
import {hidden, weights} from './hint.ts';
import {whatRuns} from './quitting.ts';

const everywhere: readonly ScreenName[] = [...new Set(screenRecords.map(({name}) => name))];

/** The screens that are no dialogs. */
const lists: readonly ScreenName[] = everywhere.filter(name => recordOf({name}).isDialog !== true);

/** What a console and the list of clusters both offer to a handler. */
export type WindowControls = Pick<
  ScreenControls,
  'screen' | 'show' | 'back' | 'move' | 'pageRows' | 'openPrompt' | 'redraw'
>;

const moves = {short: '', screens: lists, group: 'move'} as const;
const general = {short: '', screens: lists, group: 'general'} as const;

/** The keys that do the same in a console and in the list of clusters. */
export const windowKeyList: readonly (Binding & {run(controls: WindowControls): void})[] = [
  {...moves, id: 'down', keys: ['j', 'down', 'ctrl-n'], title: 'move down', run: ({move}) => move(1)},
  {...moves, id: 'up', keys: ['k', 'up', 'ctrl-p'], title: 'move up', run: ({move}) => move(-1)},
  {
    ...moves,
    id: 'page-down',
    keys: ['ctrl-d', 'ctrl-f', 'pagedown'],
    title: 'move a page down',
    run: ({move, pageRows}) => move(pageRows()),
  },
  {
    ...moves,
    id: 'page-up',
    keys: ['ctrl-u', 'ctrl-b', 'pageup'],
    title: 'move a page up',
    run: ({move, pageRows}) => move(-pageRows()),
  },
  {
    ...moves,
    id: 'top',
    keys: ['g', 'home'],
    title: 'go to the first line',
    run: ({move}) => move(Number.NEGATIVE_INFINITY),
  },
  {
    ...moves,
    id: 'bottom',
    keys: ['G', 'end'],
    title: 'go to the last line; in a log: follow it',
    run: ({move}) => move(Number.POSITIVE_INFINITY),
  },
  {
    ...general,
    id: 'prompt',
    keys: [':'],
    title: 'open the menu, or type a command; tab completes it',
    short: 'menu',
    isWordless: true,
    run: ({openPrompt}) => openPrompt(),
  },
  {
    ...general,
    id: 'help',
    keys: ['?', 'f1'],
    title: 'open the menu; tab then shows every key',
    short: 'menu',
    isWordless: true,
    run: ({screen, back, openPrompt}) => (screen().name === 'help' ? back() : openPrompt()),
  },
  {
    ...general,
    id: 'redraw',
    keys: ['ctrl-l'],
    title: 'draw the screen again',
    screens: everywhere,
    run: ({redraw}) => redraw(),
  },
  {
    ...general,
    id: 'back',
    keys: ['escape'],
    title: 'go back',
    short: 'back',
    screens: everywhere.filter(name => name !== 'cluster'),
    isWordless: true,
    run: ({back}) => back(),
  },
];

/** The keys that belong to no screen. */
export const generalKeys: readonly Key[] = [
  {
    id: 'filter-lines',
    keys: ['/'],
    title: 'show only matching lines (text, /regex/, !text)',
    short: 'filter',
    screens: ['events', 'help', 'parameters'],
    group: 'look',
    run: ({editFilter}) => editFilter(),
  },
  {
    id: 'copy-text',
    isWordless: true,
    keys: ['y'],
    title: 'copy the command or setting, and print the text without line breaks',
    short: 'copy',
    screens: ['finding', 'triage', ...screenRecords.flatMap(({name, page}) => (page === undefined ? [] : name))],
    group: 'look',
    run(controls, screen) {
      const state = controls.store.getState();
      const finding = selectedFinding(state)?.finding;
      const page = recordOf(screen).page?.(state, screen);
      copyText(controls, page ?? textOfFindings(finding === undefined ? state.assessment.findings : [finding]));
    },
    offer: () => ({label: 'copy', weight: weights.rare}),
  },
  ...windowKeyList,
  {
    ...general,
    id: 'menu',
    keys: ['right'],
    title: 'open the menu',
    screens: lists.filter(name => name !== 'log'),
    isWordless: true,
    run: ({openPrompt}) => openPrompt(),
  },
  {
    ...general,
    id: 'retry',
    keys: ['r', 'ctrl-r'],
    title: 'connect and read again now',
    short: 'retry',
    run({collector, logs, notify}) {
      collector.retryNow(true);
      collector.refresh();
      logs.retryNow();
      notify('connecting and reading again', 'info');
    },
    // All that answers is read once a second anyway.
    offer: ({snapshot: {hosts, monitor}}) =>
      problemOf(monitor) !== undefined || hosts.some(({link}) => problemOf(link) !== undefined)
        ? {label: 'retry', weight: weights.usual}
        : hidden,
  },
  {
    ...general,
    id: 'suspend',
    keys: ['ctrl-z'],
    title: 'suspend pgaf; fg continues',
    screens: everywhere,
    run({store, environment, notify}) {
      if (whatRuns(store.getState()) === undefined) environment.suspend?.();
      else notify('pgaf cannot be suspended while an action is running', 'warning');
    },
  },
  {
    ...general,
    id: 'quit',
    keys: ['q'],
    title: 'go back; on the first screen: quit (ctrl-c twice quits anywhere)',
    short: 'quit',
    isWordless: true,
    run({store, back, environment, leave}) {
      if (store.getState().screens.length > 1) back();
      else if (environment.clusters !== undefined) environment.clusters.overview();
      else leave();
    },
  },
];

/** Only a configuration with several clusters has this key. */
export const previousCluster: Key = {
  ...general,
  id: 'previous-cluster',
  keys: ['ctrl-o'],
  title: 'go to the cluster that you looked at before',
  run: ({environment}) => environment.clusters?.previous(),
};
