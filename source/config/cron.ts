import {Cron} from 'croner';
import {errorText} from '../cluster/problem.ts';

/**
 * Returns the function that gives the first time of a line of cron after a moment. Both are milliseconds since 1970. Without `timeZone` the line is
 * in the time of this machine.
 */
export function cronTimes(line: string, timeZone: string | undefined): (after: number) => number {
  const cron = new Cron(line, {mode: '5-part', ...(timeZone === undefined ? {} : {timezone: timeZone})});
  return after => cron.nextRun(new Date(after))?.getTime() ?? Number.POSITIVE_INFINITY;
}

/** What is wrong with a line of cron; undefined if nothing is. */
export function cronMistake(line: string): string | undefined {
  // The library would take a text with a colon for a single date.
  if (line.includes(':') || !/^(@[a-z]+|\S+( +\S+){4})$/.test(line)) return 'it needs five fields';
  try {
    return Number.isFinite(cronTimes(line, 'UTC')(0)) ? undefined : 'this day never comes';
  } catch (error) {
    return errorText(error).replace(/^CronPattern: /, '');
  }
}

export function isTimeZone(timeZone: string): boolean {
  try {
    return Number.isFinite(cronTimes('@daily', timeZone)(0));
  } catch {
    return false;
  }
}
