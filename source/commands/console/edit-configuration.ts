import {findConfiguration} from '../../config/find-configuration.ts';
import {locationsOfProcess} from '../../config/load-configuration.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {safeLine} from '../../text/safe-line.ts';
import type {ChangeProgram} from './prepare-change.ts';

/** Ubuntu's and macOS's default for a person who has chosen no editor, and the one that every system has. */
const defaultEditor = '"$(command -v nano || echo vi)"';

/** Prints its words as lines, and succeeds if the user answers with enter alone. */
const askToEdit = `sh -c 'printf "%s\\n" "" "$@"; read -r answer && [ -z "$answer" ]' sh`;

/** Opens the configuration file in the user's editor, and resolves when that has ended. While the file is invalid, offers the editor again. */
export async function editInEditor(
  program: Pick<ChangeProgram, 'file' | 'runOnTerminal' | 'readAgain'>,
  environment: Readonly<Record<string, string | undefined>>,
): Promise<Outcome<undefined>> {
  const {file, runOnTerminal, readAgain} = program;
  const found = await findConfiguration(locationsOfProcess(file));
  if (!found.ok) return found;
  const editor = environment.VISUAL?.trim() || environment.EDITOR?.trim() || defaultEditor;
  const status = await runOnTerminal?.(editor, [found.value]);
  if (status === 127)
    return bad('configuration', 'the editor was not found', {remedy: 'set EDITOR, and start pgaf again'});
  if (status !== 0) return bad('cancelled', 'the editor has ended with an error, so nothing is applied');
  const read = await readAgain?.();
  if (read === undefined || read.ok) return good(undefined);
  const {message, detail = '', remedy = ''} = read.problem;
  const lines = [message, ...detail.split('\n'), remedy].filter(line => line !== '').map(safeLine);
  const answer = await runOnTerminal?.(askToEdit, [
    ...lines,
    'Enter edits the file again. q and enter leaves it as it is.',
  ]);
  return answer === 0 ? editInEditor(program, environment) : read;
}
