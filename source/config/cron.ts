import {Cron} from 'croner';
import {errorText} from '../outcome/outcome.ts';

/**
 * Returns a function that gives the next time of a cron expression after a given time. Both times are milliseconds since 1970. Without `timeZone`, the
 * expression is in this machine's time zone.
 */
export function cronTimes(line: string, timeZone: string | undefined): (after: number) => number {
  const cron = new Cron(withSingleBlanks(line), {
    mode: '5-part',
    ...(timeZone === undefined ? {} : {timezone: timeZone}),
  });
  return after => cron.nextRun(new Date(after))?.getTime() ?? Number.POSITIVE_INFINITY;
}

/** Describes the mistake in a cron expression; undefined if the expression is valid. */
export function cronMistake(line: string): string | undefined {
  // Refuse a colon, because the cron library would read such a text as a single date.
  if (line.includes(':') || !/^(@[a-z]+|\S+( \S+){4})$/.test(withSingleBlanks(line))) return 'it needs five fields';
  try {
    return Number.isFinite(cronTimes(line, 'UTC')(0)) ? undefined : 'this day never comes';
  } catch (error) {
    return errorText(error).replace(/^CronPattern: /, '');
  }
}

/** A crontab separates its fields by any blanks or tabs. */
function withSingleBlanks(line: string): string {
  return line.trim().replaceAll(/\s+/g, ' ');
}

export function isTimeZone(timeZone: string): boolean {
  try {
    return Number.isFinite(cronTimes('@daily', timeZone)(0));
  } catch {
    return false;
  }
}
