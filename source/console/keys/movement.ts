import type {ConsoleContext} from '../console-context.ts';
import {shownNodes} from '../filters/node-filter.ts';
import {listedEvents} from '../incident/marked-event.ts';
import type {LogPane} from '../log/log-pane.ts';
import type {Screen} from '../screen.ts';

type Moved = {
  /** Chooses another finding; false: the keys are about the nodes. */
  moveFinding(by: number): boolean;
  moveSession(by: number): void;
  pane(): LogPane | undefined;
};

/** What down, up, the page keys and the ends do on each screen. */
export function movement(
  {store, set, screen, replace, selected}: ConsoleContext,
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
      case 'clusters':
      case 'action':
      case 'bootstrap':
        return;
      default: {
        // Events are newest last and scroll back from the end; the others scroll down from their top.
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

  /** Where a page ends is known only when it is drawn, which then corrects this. */
  function scrollLimit(top: Screen): number {
    return top.name === 'events'
      ? Math.max(0, listedEvents(store.getState(), top).length - 1)
      : Number.MAX_SAFE_INTEGER;
  }

  function select(by: number): void {
    const names = shownNodes(store.getState()).map(node => node.name);
    const at = Math.max(0, names.indexOf(selected() ?? ''));
    set({selectedNode: names[Math.max(0, Math.min(names.length - 1, at + by))]}, true);
  }

  return move;
}
