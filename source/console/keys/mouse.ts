import type {KeyEvent} from '../../terminal/key-decoder.ts';
import type {ConsoleContext} from '../console-context.ts';

export type Pointing = {
  /** Takes an event of the mouse; false when it is another one. */
  press(event: KeyEvent): boolean;
  /** Told by whoever draws: the node in a row of the window. */
  pointWhen(nodeAt: (row: number) => string | undefined): void;
};

/** What the mouse does: it moves and selects. It starts nothing, and nothing that is being typed hears of it. */
export function pointing({store, set}: ConsoleContext, move: (by: number) => void): Pointing {
  let nodeAt: (row: number) => string | undefined = () => undefined;
  return {
    press(event) {
      if (event.kind !== 'wheel' && event.kind !== 'click') return false;
      const {question, prompt, screens} = store.getState();
      if (question !== undefined || prompt !== undefined) return true;
      const isTable = screens.at(-1)?.name === 'cluster';
      // A notch is some lines of a text; in the table it is one node.
      if (event.kind === 'wheel') move(isTable ? Math.sign(event.by) : event.by);
      else if (isTable) {
        const name = nodeAt(event.row);
        if (name !== undefined) set({selectedNode: name, chosenFinding: undefined}, true);
      }
      return true;
    },
    pointWhen(drawnAt) {
      nodeAt = drawnAt;
    },
  };
}
