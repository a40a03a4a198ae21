import {constants} from 'node:fs';
import {access, mkdir, rename, rm, writeFile} from 'node:fs/promises';
import path from 'node:path';
import {errorText, good, type Outcome} from '../../cluster/problem.ts';
import {personalConfiguration} from '../../config/find-configuration.ts';
import type {LoadOptions} from '../../config/load-configuration.ts';
import {parseConfiguration} from '../../config/parsing/parse-configuration.ts';
import {safeLine} from '../../text/safe-line.ts';
import type {Questions} from './questions.ts';

/** Asks where to, and writes: first to a file beside it, so that an interruption leaves no half file. Gives the file. */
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
    const outcome = await writeWhole(file, text);
    if (outcome === undefined) return good(file);
    ask.say(`  ${file} cannot be written: ${safeLine(outcome)}\n`);
  }
}

/** undefined: written; else why not. */
async function writeWhole(file: string, text: string): Promise<string | undefined> {
  const partial = `${file}.${process.pid}.partial`;
  let begun = false;
  try {
    await mkdir(path.dirname(file), {recursive: true, mode: 0o700});
    await writeFile(partial, '', {mode: 0o600, flag: 'wx'});
    begun = true;
    await writeFile(partial, text);
    await rename(partial, file);
    return undefined;
  } catch (error) {
    if (begun) await rm(partial, {force: true});
    return errorText(error);
  }
}

async function exists(file: string): Promise<boolean> {
  return access(file, constants.F_OK).then(
    () => true,
    () => false,
  );
}
