import {bad, errorText} from '../../outcome/outcome.ts';
import type {ConsoleContext} from '../console-context.ts';
import type {PromptAnswer} from '../prompt/prompt.ts';
import type {Notice} from '../window-state.ts';

type HostPage = Pick<ConsoleContext, 'store' | 'set' | 'now' | 'screen' | 'answered'> & {
  /** Queries the hosts for the content of the page. This may take seconds. */
  ask(): Promise<PromptAnswer>;
  /** A hint on how to open the page again. It is shown if the user has switched screens before the answer arrives. */
  later: string;
};

/** Returns a key handler that queries the hosts and shows the answer as a page. Only one query runs at a time. */
export function hostPage({ask, later, screen, store, set, now, answered}: HostPage): () => Promise<void> {
  let isUnderWay = false;
  const noticeOf = (text: string): Notice => ({text, tone: 'info', at: now()});
  return async () => {
    if (isUnderWay) return;
    isUnderWay = true;
    const from = screen().name;
    const asking = noticeOf('asking the hosts');
    set({notice: asking}, true);
    try {
      const answer = await ask().catch((error: unknown): PromptAnswer => bad('internal', errorText(error)));
      if (store.getState().notice === asking) set({notice: undefined}, true);
      // Do not open the page over another screen that the user has opened since, least of all over a confirmation.
      if (screen().name === from) answered(answer);
      else set({notice: noticeOf(`the hosts have answered: ${later}`)}, true);
    } finally {
      isUnderWay = false;
    }
  };
}
