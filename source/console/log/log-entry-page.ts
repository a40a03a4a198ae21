import type {LogEntry} from '../../logs/log-entry.ts';
import {statesOfEvent} from '../../logs/sources/monitor-entry.ts';

const writers: Readonly<Record<LogEntry['component'], string>> = {
  postgres: 'PostgreSQL',
  pg_autoctl: 'pg_autoctl',
  entrypoint: 'a script',
  docker: 'Docker',
  monitor: 'the monitor',
  pgaf: 'pgaf',
};

/** The details page of a log entry, with its duplicates from other logs. */
export function entryPage(
  entry: LogEntry,
  container: string,
  copies: readonly {log: string; entry: LogEntry}[] = [],
): {title: string; lines: readonly string[]} {
  const {at, severity, pid, component, message, lines} = entry;
  const isInContainer = ['postgres', 'pg_autoctl', 'entrypoint'].includes(component);
  const place = isInContainer ? ` in ${container}` : component === 'docker' ? ` about ${container}` : '';
  const writer = `${writers[component]}${place}`;
  const states = component === 'monitor' ? statesOfEvent(entry) : '';
  const facts = [
    `Time      ${at === null ? 'not known' : new Date(at).toISOString().replace('T', ' ').replace('Z', ' UTC')}`,
    `Written   by ${writer}${pid === null ? '' : `, process ${pid}`}`,
    ...(severity === null ? [] : [`Severity  ${severity}`]),
    ...(states === '' ? [] : [`State     ${states}`]),
  ];
  const others = copies.flatMap(({log, entry: copy}) => [
    `${log}, ${writers[copy.component]}: ${copy.message}`,
    ...copy.lines,
  ]);
  return {
    title: 'Log entry',
    lines: [
      ...facts,
      '',
      message,
      ...lines,
      ...(others.length === 0 ? [] : ['', 'Other logs say the same:', ...others]),
    ],
  };
}
