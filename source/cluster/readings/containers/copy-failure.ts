import {maskPasswords} from '../../secrets/mask-passwords.ts';

/** A pg_basebackup of pg_autoctl that has failed. `at` is by the clock of its host, and absent if the log was read without timestamps. */
export type CopyFailure = {error: string; at?: number};

/** A line of pg_autoctl, which repeats the output of pg_basebackup as INFO. */
const ownLine = /^(?:(\d{4}-\S+) )?\d\d:\d\d:\d\d \d+ [A-Z]+ +(?:\S+\.c:\d+ +)?(.*)$/;

/** Finds the last pg_basebackup that has ended in the log of a container. The result is undefined unless it has failed. */
export function copyFailureIn(log: string): CopyFailure | undefined {
  const lines = log.split('\n').flatMap(line => {
    const [, time = '', text] = ownLine.exec(line) ?? [];
    return text === undefined ? [] : {at: Date.parse(time), text};
  });
  const end = lines.findLastIndex(({text}) =>
    /^Failed to run pg_basebackup|^pg_basebackup: base backup completed/.test(text),
  );
  const last = lines[end];
  if (last === undefined || !last.text.startsWith('Failed')) return undefined;
  const start = lines.findLastIndex(({text}, index) => index < end && /^\S*pg_basebackup -w /.test(text));
  // pg_autoctl logs each write of pg_basebackup as a line, so a message may be apart from its prefix.
  const output = lines
    .slice(start + 1, end)
    .map(({text}) => text)
    .join('\n');
  const error =
    /checksum verification failed in file .*?, block \d+/.exec(output)?.[0] ??
    /(?:^|: )error:\s*(\S.*)/m.exec(output)?.[1] ??
    last.text;
  return {error: maskPasswords(error).slice(0, 500), ...(Number.isFinite(last.at) && {at: last.at})};
}
