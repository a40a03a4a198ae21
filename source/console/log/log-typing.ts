import type {KeyEvent} from '../../terminal/key-decoder.ts';
import type {ConsoleContext} from '../console-context.ts';
import {keyOf, typeInto} from '../keys/typing.ts';
import type {LogPane} from './log-pane.ts';
import type {SeekResult} from './log-seek.ts';

type Notify = ConsoleContext['notify'];

/** Goes to the next or the previous match of the search. */
export function seek(pane: LogPane, step: 1 | -1, {notify}: {notify: Notify}): void {
  const report = seekReporter(pane, step, notify);
  report(pane.search.next(step, report));
}

/** Returns a callback that shows a notice when the search for the next or previous match finds nothing. */
function seekReporter(
  pane: LogPane,
  step: 1 | -1,
  notify: Notify,
): (found: SeekResult | 'nothing sought' | undefined) => void {
  // While the log is followed, the search starts at the end and covers all lines.
  const {following} = pane.state();
  return found => {
    const word = pane.search.soughtWord;
    if (found === 'nothing sought') notify('nothing to look for yet: type / and a text, or press E for errors', 'info');
    else if (found !== 'none') return;
    else if (following) notify(`there is no ${word}`, 'info');
    else if (step === 1) notify(`there is no later ${word}; N looks for an earlier one`, 'info');
    else notify(`there is no earlier ${word}; n looks for a later one`, 'info');
  };
}

/** Handles a key while the user types a search or a filter. */
export function typeText(pane: LogPane, event: KeyEvent, {notify}: {notify: Notify}): void {
  const {draft, search} = pane.state();
  const key = keyOf(event);
  if (draft === undefined) {
    const report = seekReporter(pane, 1, notify);
    if (key === 'escape') pane.search.leave();
    else if (key === 'enter') report(pane.search.accept(report));
    else pane.search.type(typeInto(search, event));
    return;
  }
  pane.choose(filters => {
    if (key === 'escape') filters.leaveDraft();
    else if (key === 'enter') filters.accept();
    else if (key === 'down' || key === 'ctrl-n') filters.choose(1);
    else if (key === 'up' || key === 'ctrl-p') filters.choose(-1);
    else if (key !== 'backspace' || !filters.remove()) filters.typeDraft(typeInto(draft.text, event));
  });
}
