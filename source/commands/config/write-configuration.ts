import {constants} from 'node:fs';
import {access} from 'node:fs/promises';
import path from 'node:path';
import {good, type Outcome} from '../../cluster/problem.ts';
import {personalConfiguration} from '../../config/find-configuration.ts';
import type {LoadOptions} from '../../config/load-configuration.ts';
import {replaceFile} from '../../config/own-files.ts';
import {parseConfiguration} from '../../config/parsing/parse-configuration.ts';
import {safeLine} from '../../text/safe-line.ts';
import type {Questions} from './questions.ts';

/** Asks for a file name, and writes the configuration there. Returns the name. */
export async function writeConfiguration(ask: Questions, text: string, load: LoadOptions): Promise<Outcome<string>> {
  const sane = parseConfiguration(text, 'the new file');
  if (!sane.ok) return sane;
  for (;;) {
    const answer = await ask.text(
      `Write this to (${personalConfiguration(load)} works from every folder)`,
      load.file ?? './pgaf.yaml',
    );
    const file = path.resolve(load.workingDirectory, answer.replace(/^~(?=\/|$)/, load.homeDirectory));
    if ((await exists(file)) && !(await ask.yes(`${file} exists already. Overwrite it?`, false))) continue;
    const outcome = replaceFile(file, text);
    if (outcome === undefined) return good(file);
    ask.say(`  ${file} cannot be written: ${safeLine(outcome)}\n`);
  }
}

async function exists(file: string): Promise<boolean> {
  return access(file, constants.F_OK).then(
    () => true,
    () => false,
  );
}
