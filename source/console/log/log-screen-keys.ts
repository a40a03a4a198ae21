import type {KeyEvent} from '../../terminal/key-decoder.ts';
import type {ConsoleContext} from '../console-context.ts';
import {keyOf, typeInto} from '../keys/typing.ts';
import {logCommandOf} from './log-bindings.ts';
import {entryPage} from './log-entry-page.ts';
import type {LogPane} from './log-pane.ts';
import type {SeekResult} from './log-seek.ts';

export type LogScreenContext = Pick<ConsoleContext, 'notify' | 'showPage' | 'copy' | 'page'>;

/** Handles a key of the log screen. Returns false for keys that mean the same on all screens. */
export function pressOnLog(pane: LogPane, event: KeyEvent, context: LogScreenContext): boolean {
  if (pane.state().editingFilter) {
    typeText(pane, event, context);
    return true;
  }
  const key = keyOf(event);
  if (key === 'escape') return pane.search.clear() || pane.choose(filters => filters.clear());
  const command = logCommandOf(key);
  if (command === undefined) return false;
  run(pane, command, key, context);
  return true;
}

function run(pane: LogPane, command: string, key: string, {notify, showPage, copy, page}: LogScreenContext): void {
  const entry = pane.current();
  const seek = (step: 1 | -1) => {
    const report = seekReporter(pane, step, notify);
    report(pane.search.next(step, report));
  };
  switch (command) {
    case 'log:entry':
      if (entry !== undefined) showPage(entryPage(entry, pane.texts.writerOf(entry), pane.copies()));
      return;
    case 'log:copy':
      if (entry === undefined) return;
      copy(pane.texts.textOf(entry).trimEnd());
      notify('the entry was sent to the clipboard of your terminal', 'info');
      return;
    case 'log:copy-range': {
      const range = pane.range();
      if (range === undefined) {
        notify('mark the other end first: m marks an entry', 'info');
        return;
      }
      copy(range.text.trimEnd());
      notify(`${range.count} entries were sent to the clipboard of your terminal`, 'info');
      return;
    }
    case 'log:mark':
      pane.toggleMark();
      return;
    case 'log:next-mark':
    case 'log:previous-mark':
      if (!pane.toMark(command === 'log:next-mark' ? 1 : -1))
        notify('there is no further mark; m marks an entry', 'info');
      return;
    case 'log:pager':
      page(pane.pieces(false));
      return;
    case 'log:next':
      seek(1);
      return;
    case 'log:previous':
      seek(-1);
      return;
    case 'log:error':
    case 'log:warning':
      pane.search.searchLevels(command === 'log:error' ? ['error', 'fatal'] : ['warning']);
      seek(1);
      return;
    case 'log:only':
    case 'log:hide':
      pane.choose(filters => filters.draft(command === 'log:hide'));
      return;
    case 'log:level':
      pane.choose(filters => {
        filters.level = filters.level === undefined ? 'warning' : filters.level === 'warning' ? 'error' : undefined;
      });
      return;
    case 'log:time':
      pane.toggleTime();
      return;
    case 'log:source':
      pane.toggleSource(Number(key) - 1);
      return;
    case 'log:all-sources':
      pane.choose(filters => filters.hidden.clear());
      return;
    case 'log:next-source':
      pane.showNextSource();
  }
}

type Notify = LogScreenContext['notify'];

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
function typeText(pane: LogPane, event: KeyEvent, {notify}: LogScreenContext): void {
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
