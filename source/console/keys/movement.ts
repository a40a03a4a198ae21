import type {ConsoleContext} from '../console-context.ts';
import {curveSpans} from '../curves/spans.ts';
import {listedEvents} from '../incident/marked-event.ts';
import type {LogPane} from '../log/log-pane.ts';
import {isWatchingAction} from '../pane/pane-state.ts';
import type {Screen} from '../screen.ts';
import {rowKeys} from '../state/selection.ts';

type Moved = {
  /** Selects another finding. Returns false when the focus is on the nodes. */
  moveFinding(by: number): boolean;
  moveSession(by: number): void;
  pane(): LogPane | undefined;
};

/** Handles the arrow, page, home and end keys on each screen. */
export function movement(
  {store, set, screen, replace, selectedServer}: ConsoleContext,
  {moveFinding, moveSession, pane}: Moved,
): (by: number) => void {
  function move(by: number): void {
    const top = screen();
    switch (top.name) {
      case 'cluster':
        if (!moveFinding(by)) select(by);
        return;
      case 'sessions':
        moveSession(by);
        return;
      case 'log':
        moveLog(by);
        return;
      case 'curves':
        replace({...top, span: Math.max(0, Math.min(curveSpans.length - 1, top.span + by))});
        return;
      case 'clusters':
        return;
      case 'action':
        if (isWatchingAction(store.getState())) select(by);
        else replace({...top, scroll: Math.max(0, (top.scroll ?? 0) + by)});
        return;
      default: {
        // The events screen counts its scroll position up from the end; other screens count down from the top.
        const direction = top.name === 'events' ? -1 : 1;
        const scroll = Math.max(0, Math.min(top.scroll + by * direction, scrollLimit(top)));
        replace({...top, scroll});
      }
    }
  }

  function moveLog(by: number): void {
    const log = pane();
    if (by === Number.POSITIVE_INFINITY) log?.follow();
    else if (by === Number.NEGATIVE_INFINITY) log?.toTop();
    else log?.scroll(by);
  }

  /** The largest scroll position. For most screens it is known only when they are drawn, and the drawing then corrects the position. */
  function scrollLimit(top: Screen): number {
    return top.name === 'events'
      ? Math.max(0, listedEvents(store.getState(), top).length - 1)
      : Number.MAX_SAFE_INTEGER;
  }

  function select(by: number): void {
    const names = rowKeys(store.getState());
    const at = Math.max(0, names.indexOf(selectedServer() ?? ''));
    set({selectedNode: names[Math.max(0, Math.min(names.length - 1, at + by))]}, true);
  }

  return move;
}
