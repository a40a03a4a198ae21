import type {KeyEvent} from '../../terminal/key-decoder.ts';
import type {WindowContext} from '../keys/navigation.ts';
import {keyOf, typeInto} from '../keys/typing.ts';
import type {Screen} from '../screen.ts';
import type {TypedFilter} from './line-filter.ts';

/** Handles the typing of a filter on a screen that has one. */
export type LineFilterKeys = {
  /** Starts editing the filter, and keeps its previous text. */
  edit(): void;
  /** Handles a key for the filter. Returns false when the filter does not use the key. */
  press(event: KeyEvent): boolean;
};

export function lineFilterKeys({screen, replace}: WindowContext, move: (by: number) => void): LineFilterKeys {
  function show(filter: TypedFilter | undefined): void {
    const top = screen();
    // Other lines are listed now, so the place among the old ones means nothing.
    const place = {...('scroll' in top && {scroll: 0}), ...('selected' in top && {selected: undefined})};
    const filtered = {...top, ...place, filter};
    replace(filtered);
  }

  function filterOf(top: Screen): TypedFilter | undefined {
    return 'filter' in top ? top.filter : undefined;
  }

  return {
    edit: () => show({text: filterOf(screen())?.text ?? '', editing: true}),
    press(event) {
      const filter = filterOf(screen());
      if (filter === undefined) return false;
      const key = keyOf(event);
      if (key === 'escape') show(undefined);
      else if (!filter.editing) return false;
      else if (key === 'enter') show(filter.text === '' ? undefined : {...filter, editing: false});
      else if (key === 'down' || key === 'ctrl-n') move(1);
      else if (key === 'up' || key === 'ctrl-p') move(-1);
      else show({text: typeInto(filter.text, event), editing: true});
      return true;
    },
  };
}
