import type {KeyEvent} from '../../terminal/key-decoder.ts';
import type {WindowContext} from './navigation.ts';

export type Pointing = {
  /** Takes an event of the mouse; false when it is another one. */
  press(event: KeyEvent): boolean;
  /** The screens report which node or cluster is in a row of the window. */
  setRowLookup(nodeAt: (row: number) => string | undefined): void;
};

/** What the mouse does: it moves and selects. It starts nothing, and nothing that is being typed hears of it. */
export function pointing(
  {store, screen}: WindowContext,
  move: (by: number) => void,
  select: (name: string) => void,
): Pointing {
  let nodeAt: (row: number) => string | undefined = () => undefined;
  return {
    press(event) {
      if (event.kind !== 'wheel' && event.kind !== 'click') return false;
      const {question, prompt} = store.getState();
      if (question !== undefined || prompt !== undefined) return true;
      const isTable = ['cluster', 'clusters', 'sessions'].includes(screen().name);
      // A notch is some lines of a text; in the table it is one row.
      if (event.kind === 'wheel') move(isTable ? Math.sign(event.by) : event.by);
      else if (isTable) {
        const name = nodeAt(event.row);
        if (name !== undefined) select(name);
      }
      return true;
    },
    setRowLookup(drawnAt) {
      nodeAt = drawnAt;
    },
  };
}
