import type {Ask} from '../../ssh/ask.ts';
import {askThroughStore, type Question} from './question.ts';

/**
 * Asks the questions of SSH while a person sees the console, and leaves them unanswered while nobody does: the questions of all clusters are asked
 * one after the other, so one that nobody sees would block the rest. `setAttended` returns whether there is something to ask again.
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
