import {setTimeout as sleep} from 'node:timers/promises';

/**
 * Polls until the condition returns something other than false or undefined, and returns that. After `deadline` ms, throws an error that names what it
 * waited for.
 */
export async function waitUntil<T>(
  what: string,
  deadline: number,
  condition: () => Promise<T | false | undefined> | T | false | undefined,
  pause = 400,
): Promise<T> {
  const end = performance.now() + deadline;
  for (;;) {
    const answer = await condition();
    if (answer !== false && answer !== undefined) return answer;
    if (performance.now() > end) throw new Error(`waited ${Math.round(deadline / 1000)} s in vain: ${what}`);
    await sleep(pause);
  }
}
