import type {ScreenName} from '../screen.ts';
import type {Key, ScreenControls, ScreenRecord} from '../screen-record.ts';
import {paneTabs, tabKeys} from './pane-choice.ts';
import {tabOfScreen} from './pane-state.ts';

/** The screens, besides the first, that have the row of tabs. The others belong to a task that a tab would abandon. */
export const screensWithTabs: readonly ScreenName[] = [
  ...(['events', 'log', 'sessions', 'node', 'map', 'safety', 'disk'] as const),
  ...(['triage', 'finding', 'curves', 'page', 'help', 'databases', 'parameters'] as const),
];

const common = {screens: ['cluster', ...screensWithTabs], group: 'look'} as const;

const tabSteps: readonly Key[] = [
  {
    ...common,
    id: 'pane:next',
    keys: [']'],
    title: 'show the next tab: timeline, log, sessions, node, load, map, safety, disk',
    short: 'tabs',
    run: controls => stepTab(controls, 1),
    offer: ({screens}) => (screens.at(-1)?.name === 'cluster' ? undefined : {label: ''}),
  },
  {
    ...common,
    id: 'pane:previous',
    keys: ['['],
    title: 'show the previous tab',
    short: '',
    run: controls => stepTab(controls, -1),
  },
];

/** The pane is a part of the first screen, and adds its keys to it. */
export const paneOfFirstScreen: ScreenRecord<'cluster'> = {
  name: 'cluster',
  openedBy: tabSteps,
  keys: [
    {
      id: 'load',
      keys: ['w'],
      title: 'show the load, and the statements that cause it',
      short: '',
      run({run, screen, replace}) {
        run('sessions');
        const next = screen();
        if (next.name === 'sessions') replace({...next, view: 'load'});
      },
    },
    {
      id: 'pane:size',
      keys: ['z'],
      title: 'make the pane large, hide it, or show it again',
      short: '',
      run: ({pane}) => pane.nextSize(),
    },
  ],
};

/** On the first screen, the pane changes its tab. Any other screen makes way for the next tab in the whole window. */
function stepTab({pane, screen, store, back, run, collector}: ScreenControls, by: 1 | -1): void {
  const [first] = store.getState().screens;
  if (screen().name === 'cluster' || screen().name === 'action') {
    pane.step(by);
    return;
  }
  // Saved logs have no cluster, and a recording has neither logs nor sessions.
  if (first?.name !== 'cluster') return;
  const tabs = paneTabs.filter(tab => collector.sessions !== undefined || !['log', 'sessions', 'load'].includes(tab));
  const open = tabOfScreen(screen());
  const tab = tabs.at(((open === undefined ? Math.min(0, -by) : tabs.indexOf(open)) + by) % tabs.length) ?? 'story';
  for (let depth = store.getState().screens.length; depth > 1; depth--) back();
  run(tabKeys[tab]);
}
