import type {ConsoleContext} from '../console-context.ts';
import {rowKeys, selectedKey} from '../state/selection.ts';
import {type PaneChoice, type PaneTab, paneSizes, type TabLookup} from './pane-choice.ts';
import {openTab, tabsOf} from './pane-state.ts';

export type PaneControl = {
  /** Opens the next or the previous tab. */
  step(by: 1 | -1): void;
  nextSize(): void;
  /** Opens the tab that the user has clicked. Returns false for a click elsewhere. */
  click(row: number, column: number): boolean;
  /** The screens call this when the pane appears, and with null when it disappears. */
  setDrawn(tabAt: TabLookup | null): void;
};

/** Chooses the tab and the size of the pane. */
export function controlPane({store, set, screen, replace, environment}: ConsoleContext): PaneControl {
  let drawn: TabLookup | null = null;

  function choose(change: Partial<PaneChoice>): void {
    const pane = {...store.getState().pane, ...change};
    set({pane}, true);
    environment.pane?.keep(pane);
  }

  function open(tab: PaneTab): void {
    const state = store.getState();
    const {primary} = state.assessment.verdict;
    // The first row is selected from the start. The load that matters is the primary's, unless the user has chosen another row.
    const isFirstRow = selectedKey(state) === rowKeys(state)[0];
    if (tab === 'load' && isFirstRow && primary !== null) set({selectedNode: primary}, true);
    if (screen().name === 'action') replace({name: 'action', tab});
    else if (tab !== 'action') choose({tab});
  }

  function step(by: 1 | -1): void {
    const state = store.getState();
    if (screen().name === 'cluster' && state.pane.size === 'hidden') choose({size: 'usual'});
    else open(beside(tabsOf(state), openTab(state), by));
  }

  return {
    step,
    nextSize: () => choose({size: beside(paneSizes, store.getState().pane.size, 1)}),
    click(row, column) {
      const tab = drawn?.(row, column);
      if (tab !== undefined) open(tab);
      return tab !== undefined;
    },
    setDrawn(tabAt) {
      drawn = tabAt;
      store.setState({isPaneDrawn: tabAt !== null});
    },
  };
}

/** The next or the previous item of a ring. */
function beside<Item>(ring: readonly Item[], item: Item, by: 1 | -1): Item {
  return ring.at((ring.indexOf(item) + by) % ring.length) ?? item;
}
