import type {KeyEvent} from '../../terminal/key-decoder.ts';
import type {ConsoleContext} from '../console-context.ts';
import {keyOf, typeInto} from '../keys/typing.ts';
import {fittingNodes} from './node-filter.ts';

/** Handles the typing of the filter for the table of nodes. */
export type NodeFilterKeys = {
  /** Starts editing the filter, and keeps its previous text. */
  edit(): void;
  /** Handles a key while the filter is being edited. Returns false at other times. */
  press(event: KeyEvent): boolean;
};

export function nodeFilterKeys({store, set}: ConsoleContext, move: (by: number) => void): NodeFilterKeys {
  function filter(text: string): void {
    const {assessment, selectedNode} = store.getState();
    const fitting = fittingNodes(assessment.nodes, text);
    const selected = fitting.some(node => node.name === selectedNode)
      ? selectedNode
      : (fitting[0]?.name ?? selectedNode);
    set({nodeFilter: {text, editing: true}, selectedNode: selected}, true);
  }

  return {
    edit: () => filter(store.getState().nodeFilter?.text ?? ''),
    press(event) {
      const {nodeFilter} = store.getState();
      if (nodeFilter?.editing !== true) return false;
      const key = keyOf(event);
      if (key === 'escape') set({nodeFilter: undefined}, true);
      else if (key === 'enter')
        set({nodeFilter: nodeFilter.text === '' ? undefined : {...nodeFilter, editing: false}}, true);
      else if (key === 'down' || key === 'ctrl-n') move(1);
      else if (key === 'up' || key === 'ctrl-p') move(-1);
      else filter(typeInto(nodeFilter.text, event));
      return true;
    },
  };
}
