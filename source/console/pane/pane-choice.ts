export const paneTabs = ['story', 'log', 'sessions', 'node', 'load', 'map', 'safety', 'disk'] as const;
export const paneSizes = ['usual', 'large', 'hidden'] as const;

/** What the user has chosen for the pane of the first screen. */
export type PaneChoice = {tab: (typeof paneTabs)[number]; size: (typeof paneSizes)[number]};

/** While the screen of an action is open, the pane has one more tab, with the action's commands and their output. */
export type PaneTab = PaneChoice['tab'] | 'action';

export const usualPane: PaneChoice = {tab: 'story', size: 'usual'};

/** Finds the tab whose name is drawn in a cell of the window. */
export type TabLookup = (row: number, column: number) => PaneTab | undefined;

/** The id of the key that shows a tab in the whole window. */
export const tabKeys: Readonly<Record<PaneChoice['tab'], string>> = {
  story: 'events',
  log: 'logs',
  sessions: 'sessions',
  node: 'node',
  load: 'load',
  map: 'map',
  safety: 'safety',
  disk: 'disk',
};
