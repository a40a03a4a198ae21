import {OverflowFile} from '../../logs/buffer/overflow-file.ts';
import type {LogEntry} from '../../logs/log-entry.ts';
import type {LogInput} from '../../logs/log-input.ts';
import {printLogs} from '../../logs/print-logs.ts';
import type {LogLevel} from '../../logs/severity.ts';
import type {AdapterClock} from '../../scheduling/back-off.ts';
import {LogContent} from './log-content.ts';
import type {LogFeed} from './log-feed.ts';
import {LogPane} from './log-pane.ts';
import type {LogSubject} from './log-texts.ts';

/** Logs from files or from a pipe, rather than from a cluster. */
export type SavedLogs = {
  inputs: readonly LogInput[];
  /** The last lines of a long log. They are shown until the whole log is read. */
  end: LogInput | undefined;
  /** Whether to wait for lines that are appended to the logs. */
  follow: boolean;
  secrets: boolean;
  /** Whether an entry passes the filters from the command line. */
  passes(entry: LogEntry): boolean;
  level: LogLevel | undefined;
  filter: string | undefined;
};

/** Creates the pane for saved logs, and the feed that fills it. No entry is dropped, however long the logs are. */
export function openSavedLogs(
  saved: SavedLogs,
  clock: AdapterClock,
  onChange: (pane: LogPane, urgent: boolean) => void,
): {pane: LogPane; feed: LogFeed} {
  const names = saved.inputs.map(({name}) => (name === '-' ? 'standard input' : name));
  const [only = '', ...others] = names;
  const subject: LogSubject = {
    node: others.length === 0 ? 'Log' : 'Logs',
    host: '',
    container: others.length === 0 ? only : `${names.length} files`,
    sources: names.map(shortName),
    isSaved: true,
    showsNames: others.length > 0,
    secrets: saved.secrets,
  };
  const whole = new LogContent({overflow: new OverflowFile()});
  const content = saved.end === undefined ? whole : new LogContent();
  const pane: LogPane = new LogPane(subject, urgent => onChange(pane, urgent), content);
  if (saved.level !== undefined || saved.filter !== undefined) {
    pane.choose(filters => {
      filters.level = saved.level;
      if (saved.filter !== undefined) filters.add(false, saved.filter);
    });
  }
  const ending = new AbortController();
  /** Why a log cannot be read, by its name. */
  const notes = new Map<string, string>();
  const showNotes = (first: readonly string[] = []) => {
    const texts = [...first, ...notes.values()];
    pane.setConnection(texts.length === 0 ? undefined : texts.join('; '));
  };
  const read = (inputs: readonly LogInput[], add: LogPane['add']) =>
    printLogs(inputs, {
      follow: saved.follow,
      now: clock.now,
      signal: ending.signal,
      offsetMs: () => 0,
      print(entry, input, isLate) {
        if (saved.passes(entry)) add(entry, Math.max(0, inputs.indexOf(input)), isLate);
      },
      problem({message}, {name}) {
        notes.set(name, message);
        showNotes();
      },
    });
  const begin = async () => {
    pane.setConnection(undefined);
    if (saved.end !== undefined) await read([saved.end], (...entry) => pane.add(...entry));
    if (ending.signal.aborted) return;
    if (content === whole) {
      await read(saved.inputs, (...entry) => pane.add(...entry));
      return;
    }
    showNotes(['reading the whole log; until then only its last lines are shown']);
    await read(saved.inputs, (...entry) => whole.add(...entry));
    if (ending.signal.aborted) return;
    pane.show(whole);
    showNotes();
  };
  void begin();
  const nothing = () => undefined;
  return {pane, feed: {retryNow: nothing, follow: nothing, close: () => ending.abort()}};
}

function shortName(name: string): string {
  return name.replace(/^.*\/(?=[^/])/s, '');
}
