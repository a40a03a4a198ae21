import type {KeyEvent} from '../../terminal/key-decoder.ts';
import type {ConsoleContext} from '../console-context.ts';
import type {ConsoleParts} from '../console-parts.ts';
import {lineFilterKeys} from '../filters/line-filter-keys.ts';
import {editQuestion} from '../menu/edit-questions.ts';
import type {MenuContext} from '../menu/menu-entries.ts';
import {questionFor} from '../menu/questions.ts';
import {consoleCommands} from '../prompt/console-commands.ts';
import {promptWords} from '../prompt/prompt.ts';
import {promptLine} from '../prompt/prompt-line.ts';
import {recordOf} from '../screen-list.ts';
import type {Key, ScreenControls} from '../screen-record.ts';
import {monitorByKey} from '../state/selection.ts';
import {bindingAmong} from './bindings.ts';
import {asUsual} from './key-map.ts';
import {type MouseController, pointing} from './mouse.ts';
import {keyOf} from './typing.ts';
import {type KeyHandler, windowKeys} from './window-keys.ts';

/** Hands the keys and clicks of a console to the records of its screens. `keys` are the default keys. A second ctrl-c calls `quit`. */
export function dispatching(
  context: ConsoleContext,
  parts: ConsoleParts,
  keys: readonly Key[],
  quit: () => void,
): {press(event: KeyEvent): void} & Pick<MouseController, 'setRowLookup'> {
  const {screen} = context;
  const prompt = promptLine(context, {
    commands: typed => consoleCommands(context, parts, run, typed),
    menu: () => menuContextOf(context),
    questionFor: (placeholder, words) =>
      editQuestion(placeholder, context.store.getState(), promptWords(words.join(' '))[2]) ??
      questionFor(placeholder, context.store.getState()),
  });
  const filter = lineFilterKeys(context, move);
  const mouse = pointing(context, move, selecting, parts.pane.click);
  const controls: ScreenControls = {
    ...context,
    ...parts,
    move,
    run,
    openPrompt: prompt.open,
    startTask: prompt.start,
    editFilter: filter.edit,
  };

  function run(id: string): void {
    keys.find(key => key.id === id)?.run(controls, screen(), '');
  }

  function move(by: number): void {
    const top = screen();
    const record = recordOf(top);
    if (record.move !== undefined) record.move(controls, top, by);
    // Only the component knows the length of its content. It corrects a position past the end.
    else if ('scroll' in top)
      context.replace({...top, scroll: Math.max(0, Math.min(Number.MAX_SAFE_INTEGER, (top.scroll ?? 0) + by))});
  }

  function selecting(): ((row: string) => void) | undefined {
    const {select} = recordOf(screen());
    return select && (row => select(controls, screen(), row));
  }

  /** The first handler that accepts a key consumes it. */
  const handlers: readonly KeyHandler[] = [
    mouse.press,
    event => {
      if (keyOf(event) === 'ctrl-z') run('suspend');
      return keyOf(event) === 'ctrl-z';
    },
    windowKeys(context, prompt, quit),
    () => {
      // A key press shows that the user is watching, so connections that are waiting to retry do so now.
      context.collector.retryNow(false);
      return false;
    },
    event => recordOf(screen()).press?.(controls, screen(), event) === true,
    filter.press,
    event => {
      const key = bindingAmong(keys, keyOf(event), screen().name);
      key?.run(controls, screen(), keyOf(event));
      return key !== undefined;
    },
  ];
  return {
    setRowLookup: mouse.setRowLookup,
    press: event =>
      context.byKey(() => {
        const usual = context.isTyping() ? event : asUsual(event, context.store.getState().bindings, screen().name);
        handlers.some(handle => handle(usual));
      }),
  };
}

function menuContextOf({store, screen, selected, selectedServer}: ConsoleContext): MenuContext {
  const {bindings, assessment} = store.getState();
  const node = assessment.nodes.find(({name}) => name === selected());
  const monitor = monitorByKey(selectedServer(), assessment);
  return {
    bindings: bindings.filter(({screens}) => screens.includes(screen().name)),
    isFirstScreen: screen().name === 'cluster',
    selected: monitor
      ? {name: 'monitor', host: monitor.host, isNode: false}
      : node && {name: node.name, host: node.host, isNode: true},
  };
}
