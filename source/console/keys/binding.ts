import type {ScreenName} from '../screen.ts';

/** A key as the user knows it. The footer, the help and the manual show this. Its handler is in the `Key` that it was derived from. */
export type Binding = {
  /** The name of the key in the configuration, and after `:`. */
  id: string;
  /** The names of the keys, as in `KeyEvent.key`. The first one is shown to the user. */
  keys: readonly string[];
  /** The default keys; set only when the user has configured other keys. */
  usual?: readonly string[];
  /** A short phrase that describes the key on the help screen. */
  title: string;
  /** The key's label in the footer, of one or two words. An empty label keeps the key out of the footer. */
  short: string;
  screens: readonly ScreenName[];
  group: 'move' | 'look' | 'change' | 'general';
  /** The key is no command after `:`. It only navigates, or a command of the same name can do more. */
  isWordless?: true;
  /** The key comes last in the footer. */
  isRare?: true;
};

/** Takes the place of the default key of a command that has yielded it to an action. No keyboard has this key. */
export function standIn(id: string): string {
  return `:${id}`;
}
