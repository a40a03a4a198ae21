import type {Problem} from '../../outcome/outcome.ts';
import {wrongUsage} from './options.ts';

const meant = new Map([
  ['restore', 'pgaf restore latest'],
  ['verify', 'pgaf backup try'],
]);

/** The problem of a word after `backup` that is meant as a command, and would be taken for a directory. */
export function mistakenBackupWord(word = ''): Problem | undefined {
  const command = meant.get(word);
  if (command === undefined) return undefined;
  return wrongUsage(`there is no command "backup ${word}"`, `type \`${command}\`; for a directory, write ./${word}`)
    .problem;
}
