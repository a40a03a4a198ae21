import type {KeyEvent} from '../../terminal/key-decoder.ts';
import type {PromptLine} from '../prompt/prompt-line.ts';
import {answerByKey} from '../questions/question.ts';
import type {WindowContext} from './navigation.ts';
import {keyOf} from './typing.ts';

/** Handles a key. Returns false to pass the key to the next handler. */
export type KeyHandler = (event: KeyEvent) => boolean;

/** Handles the prompt, ctrl-c and an open question, before the keys of any screen. A second ctrl-c calls `quit` as long as the hint shows, even while an action runs. */
export function windowKeys({store, set, now}: WindowContext, prompt: PromptLine, quit: () => void): KeyHandler {
  return event => {
    const {question, quitAskedAt} = store.getState();
    if (question === undefined && prompt.press(event)) return true;
    if (keyOf(event) === 'ctrl-c') {
      if (quitAskedAt === undefined) set({quitAskedAt: now()}, true);
      else quit();
      return true;
    }
    if (quitAskedAt !== undefined) set({quitAskedAt: undefined}, true);
    if (question !== undefined) answerByKey(question, event, typed => set({question: typed}, true));
    return question !== undefined;
  };
}
