import {inject} from 'vitest';
import {openPhone, personOn, pgaf as program} from '../../bootstrap/watchers/first-user.ts';
import {openLab} from '../../lab/lab.ts';
import {isFirstScreen} from '../../robot/driver/cluster-table.ts';
import type {Robot} from '../../robot/driver/robot.ts';

// The person on call: an ordinary account on the laptop, a phone that receives the alerts, and one console of 80x24. All chapters share them.

export const minutes = 60_000;
export const lab = openLab(inject('labs')[0] ?? '');
export const phone = await openPhone(lab);
export const {typed, output, onTerminal} = personOn(() => lab);

/** Types a command of pgaf once. */
export const attempt = (words: string) => typed(`${program} ${words}`);

/** The same for a command that must succeed. Returns all that it has printed. */
export const pgaf = (words: string) => output(`${program} ${words} 2>&1`);

export const printed = (words: string) => output(`${program} ${words}`);

export async function status(options = '') {
  return JSON.parse((await attempt(`status --json ${options}`)).stdout);
}

let robot: Robot | undefined;

export function theConsole(): Robot {
  robot ??= onTerminal('');
  return robot;
}

export async function backToTheTable(): Promise<Robot> {
  const shown = theConsole();
  for (let level = 0; level < 4 && !isFirstScreen(shown.screen()); level += 1) {
    const before = shown.row(23);
    shown.press('esc');
    await shown.waitFor(() => shown.row(23) !== before);
  }
  await shown.waitFor(isFirstScreen);
  return shown;
}
