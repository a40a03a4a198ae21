import {openControllingTerminal} from '../../terminal/line-dialog.ts';
import type {Choice} from '../../undo/bring-back/choices.ts';

export function hasTerminal(): boolean {
  return process.stdin.isTTY && process.stdout.isTTY;
}

/** Returns undefined after ctrl-C. */
export async function askLine(prompt: string): Promise<string | undefined> {
  const dialog = openControllingTerminal();
  try {
    return (await dialog?.question(prompt))?.trim().toLowerCase();
  } finally {
    dialog?.close();
  }
}

/** Lets the user look with psql until they choose how the tables come back. Undefined if they leave. */
export async function chooseWay(given: Choice, psql: () => Promise<unknown>): Promise<Choice | undefined> {
  const answer = await askLine('enter: bring it back   n: new name   w: whole database   p: psql   q: leave  > ');
  if (answer === undefined || answer === 'q') return undefined;
  if (answer === '' || answer === 'n') return answer === '' ? given : 'new name';
  if (answer === 'w') return 'new database';
  if (answer === 'p') await psql();
  return chooseWay(given, psql);
}
