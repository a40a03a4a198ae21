import type {KeyEvent} from '../terminal/key-decoder.ts';
import type {ConsoleContext} from './console-context.ts';
import type {ConsoleParts} from './console-parts.ts';
import type {Binding} from './keys/binding.ts';
import type {FooterHint, HintState} from './keys/hint.ts';
import type {PromptLine} from './prompt/prompt-line.ts';
import type {Screen, ScreenByName, ScreenName} from './screen.ts';
import type {ConsoleState} from './store.ts';

/** What a handler works with. */
export type ScreenControls = ConsoleContext &
  ConsoleParts & {
    /** Moves the selection or scrolls the visible screen. */
    move(by: number): void;
    /** Runs a key of the list by its id. */
    run(id: string): void;
    openPrompt: PromptLine['open'];
    /** Starts an entry of the menu by its command. */
    startTask: PromptLine['start'];
    editFilter(): void;
  };

/** A key with its handler and its hint. `On` is the screen on which it is pressed. */
export type Key<On extends Screen = Screen> = Binding & {
  /** `pressed` is the key, if several share the handler. */
  run(controls: ScreenControls, screen: On, pressed: string): void;
  /** How the footer shows the key now. Without it, or with undefined, the footer shows `short`. */
  offer?(state: ConsoleState): HintState | undefined;
};

/** A key of one screen. It only looks, unless it names another group. */
export type ScreenKey<Name extends ScreenName> = Omit<Key<ScreenByName<Name>>, 'screens' | 'group'> &
  Partial<Pick<Binding, 'group'>>;

/** Everything that a screen does. `screen-list.ts` lists the records, and `screens/app.tsx` draws the screens. */
export type ScreenRecord<Name extends ScreenName = ScreenName> = {
  name: Name;
  /** The keys that open this screen from others. */
  openedBy?: readonly Key[];
  keys?: readonly ScreenKey<Name>[];
  /** The keys that move, the prompt and the help do not work in a dialog. */
  isDialog?: true;
  /** What a filter hides here. The default is `lines`. */
  items?: string;
  /** The screen as text. A screen that has this needs no component. */
  page?(state: ConsoleState, screen: ScreenByName<Name>): {title: string; lines: readonly string[]};
  /** Handles the arrow, page, home and end keys, and the wheel. Without it, they change `scroll`. */
  move?(controls: ScreenControls, screen: ScreenByName<Name>, by: number): void;
  /** Selects the row that the user has clicked. */
  select?(controls: ScreenControls, screen: ScreenByName<Name>, row: string): void;
  /** Gets every key first. Returns false to pass it on. */
  press?(controls: ScreenControls, screen: ScreenByName<Name>, event: KeyEvent): boolean;
  /** Whether `press` takes letters as text now. */
  isTyping?(state: ConsoleState): boolean;
  /** The whole footer, while `press` takes the keys. */
  hints?(state: ConsoleState, screen: ScreenByName<Name>): readonly FooterHint[] | undefined;
  /** Overrides how the footer shows a key on this screen. */
  offer?(state: ConsoleState, binding: Binding): HintState | undefined;
};

export function keysOfScreen({name, openedBy = [], keys = []}: ScreenRecord): readonly Key[] {
  return [...openedBy, ...keys.map((key): Key => ({group: 'look', ...key, screens: [name]}))];
}

/** A handler that opens a screen. On that screen, it goes back. */
export function opens(next: Screen): (controls: Pick<ScreenControls, 'screen' | 'back' | 'show'>) => void {
  return ({screen, back, show}) => (screen().name === next.name ? back() : show(next));
}

/** A key that starts an entry of the menu. */
export function taskKey(id: string, key: string, short: string, title: string, command: string): Omit<Key, 'screens'> {
  const run: Key['run'] = ({startTask}) => startTask(command);
  return {id, keys: [key], title: `${title}; a dialog asks first`, short, group: 'change', run};
}

/** The position nearest to `wanted` in a list of `count` items. */
export function within(count: number, wanted: number): number {
  return Math.max(0, Math.min(count - 1, wanted));
}
