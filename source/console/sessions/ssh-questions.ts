import type {Ask} from '../../ssh/ask.ts';
import {askThroughStore, type Question} from './question.ts';

/**
 * Shows SSH prompts while the console is visible, and dismisses them while it is hidden. The prompts of all clusters share one queue, so a hidden prompt
 * would block the others. `setAttended` returns whether a dismissed prompt should be repeated.
 */
export function askingWhoIsThere(show: (question: Question | undefined) => void): {
  ask: Ask;
  setAttended(isThere: boolean): boolean;
} {
  let isAttended = true;
  let hasUnanswered = false;
  let open: Question | undefined;
  const leave = (question: Question) => {
    hasUnanswered = true;
    question.answer(undefined);
  };
  return {
    ask: askThroughStore(question => {
      open = question;
      if (question !== undefined && !isAttended) leave(question);
      else show(question);
    }),
    setAttended(isThere) {
      isAttended = isThere;
      if (!isThere && open !== undefined) leave(open);
      const isToAskAgain = isThere && hasUnanswered;
      if (isThere) hasUnanswered = false;
      return isToAskAgain;
    },
  };
}
