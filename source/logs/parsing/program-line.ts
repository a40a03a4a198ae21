import type {LogLevel} from '../severity.ts';

/** The start of a line of each other program in a cluster's containers. */
const headings: readonly RegExp[] = [
  // PgBouncer
  /^\d{4}-[\d-]+ [\d:.]+ \S+ \[(?<pid>\d+)\] (?<word>[A-Z]+) /,
  // HAProxy, and its Lua scripts
  /^\[(?<word>[A-Za-z]+)\] +(?:[\d/]+ )?\((?<pid>\d+)\) : /,
  // pgBackRest, which leaves out the time and the process on standard error
  /^(?:(?:\d{4}-[\d-]+ [\d:.]+ )?P\d\d +(?=[A-Z]+:)|(?=WARN: |ERROR: \[))(?<word>[A-Z]+): /,
];

const levels: ReadonlyMap<string, LogLevel> = new Map(
  (
    [
      ['debug', 'NOISE DEBUG TRACE DETAIL'],
      ['info', 'LOG INFO NOTICE'],
      ['warning', 'WARN WARNING'],
      ['error', 'ERROR ERR ALERT'],
      ['fatal', 'FATAL CRIT EMERG'],
    ] as const
  ).flatMap(([level, words]) => words.split(' ').map(word => [word, level] as const)),
);

/** Reads a line of PgBouncer, HAProxy or pgBackRest. Undefined for any other line. */
export function readProgramLine(
  text: string,
): {severity: string; level: LogLevel; pid: number | null; message: string} | undefined {
  for (const heading of headings) {
    const match = heading.exec(text);
    const {word: severity = '', pid} = match?.groups ?? {};
    const level = levels.get(severity.toUpperCase());
    if (match !== null && level !== undefined)
      return {severity, level, pid: pid === undefined ? null : Number(pid), message: text.slice(match[0].length)};
  }
  return undefined;
}
