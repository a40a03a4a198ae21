import {expect} from 'vitest';
import {untilAlert} from './accounts.ts';
import {attempt, printed} from './person.ts';

/** From the command to the stop of the first container. */
const toleranceMs = 15_000;

/** The closing alert, the timeline and the report name what the person has done at a time, and guess at no other cause. */
export async function expectNamedCause(cause: string, at: number): Promise<void> {
  const {text} = await untilAlert(at, /the incident is over|writes were down, and work again/);
  const [, time] = new RegExp(`${cause} at (.+) UTC`).exec(text) ?? [];
  expect.soft(Math.abs(Date.parse(`${time}Z`) - at), text).toBeLessThan(toleranceMs);
  const [timeline, report] = await Promise.all([
    attempt('triage --details').then(({stdout}) => stdout),
    printed(`report --at ${new Date(at + toleranceMs).toISOString()}`),
  ]);
  const [summary = ''] = report.replaceAll('\\', '').split('\n## Writes');
  console.log(`${text}\n${summary}`.replaceAll(/^/gm, '  '));
  for (const account of [text, timeline.replaceAll(/\s+/g, ' '), summary]) {
    expect.soft(account).toContain(cause);
    expect.soft(account).not.toContain('power or network');
  }
}
