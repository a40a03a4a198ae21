import type {LogEntry} from '../../source/logs/log-entry.ts';

/** A log entry whose text is its own time by default. */
export function anEntry(order: number, more: Partial<LogEntry> = {}): LogEntry {
  const message = more.message ?? `at ${order}`;
  return {
    ...{at: order, order, severity: 'LOG', level: 'info', pid: 42, component: 'postgres', lines: []},
    ...{message, text: `[42] LOG:  ${message}`},
    ...more,
  };
}
