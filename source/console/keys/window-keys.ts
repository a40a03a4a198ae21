import type {KeyEvent} from '../../terminal/key-decoder.ts';
import type {PromptLine} from '../prompt/prompt-line.ts';
import {answerByKey} from '../questions/question.ts';
import {quitAgainMs} from '../window-state.ts';
import type {Binding, Command} from './binding.ts';
import type {WindowContext} from './navigation.ts';
import {keyOf} from './typing.ts';

/** Handles a key. Returns false to pass the key to the next handler. */
export type KeyHandler = (event: KeyEvent) => boolean;

export type CommandHandlers = {readonly [command in Command]?: () => void};

/** Handles the prompt, ctrl-c and an open question, before the keys of any screen. A second ctrl-c calls `quit`, even while an action runs. */
export function windowKeys({store, set, now}: WindowContext, prompt: PromptLine, quit: () => void): KeyHandler {
  return event => {
    const {question, quitAskedAt} = store.getState();
    if (question === undefined && prompt.press(event)) return true;
    if (keyOf(event) === 'ctrl-c') {
      if (quitAskedAt !== undefined && now() - quitAskedAt <= quitAgainMs) quit();
      else set({quitAskedAt: now()}, true);
      return true;
    }
    if (quitAskedAt !== undefined) set({quitAskedAt: undefined}, true);
    if (question !== undefined) answerByKey(question, event, typed => set({question: typed}, true));
    return question !== undefined;
  };
}

/** The commands that are the same in a console and in the list of clusters. */
export function windowHandlers(
  context: WindowContext,
  prompt: PromptLine,
  move: (by: number) => void,
): CommandHandlers {
  return {
    back: context.back,
    prompt: prompt.open,
    redraw: context.redraw,
    down: () => move(1),
    up: () => move(-1),
    'page-down': () => move(context.pageRows()),
    'page-up': () => move(-context.pageRows()),
    top: () => move(Number.NEGATIVE_INFINITY),
    bottom: () => move(Number.POSITIVE_INFINITY),
  };
}

/** Opens the screen of a key binding, or calls its handler. If that screen is already open, the key returns to the previous screen. */
export function runBinding({id, opens}: Binding, handlers: CommandHandlers, context: WindowContext): void {
  if (opens === undefined) handlers[id]?.();
  else if (context.screen().name === opens.name) context.back();
  else context.show(opens);
}
