import {LineDecoder} from '../../source/logs/encoding/line-decoder.ts';
import type {LogEntry} from '../../source/logs/log-entry.ts';
import {EntryReader, type EntryReaderOptions} from '../../source/logs/parsing/entry-reader.ts';

/** The moment at which the logs of the tests are read. */
export const readAt = Date.parse('2026-12-20T10:00:00Z');

/** The entries of a whole log, whose bytes come in these chunks. */
export function entriesOf(
  chunks: string | readonly Uint8Array[],
  options: Partial<EntryReaderOptions> = {},
): readonly LogEntry[] {
  const entries: LogEntry[] = [];
  const reader = new EntryReader({now: () => readAt, ...options}, entry => entries.push(entry));
  const decoder = new LineDecoder((lines, isPlain) => {
    for (const line of lines) reader.line(line, isPlain);
  });
  for (const chunk of typeof chunks === 'string' ? [Buffer.from(chunks)] : chunks) decoder.push(chunk);
  decoder.end();
  reader.flush();
  return entries;
}

/** An entry in one line: time, severity, level, pid, component, message; then its further lines. */
export function told({at, severity, level, pid, component, message, lines}: LogEntry): string {
  const time = at === null ? '-' : new Date(at).toISOString();
  return [`${time} ${severity ?? '-'}=${level} ${pid ?? '-'} ${component}: ${message}`, ...lines].join('\n');
}
