import {type BootstrapEdit, withEdits} from '../../config/bootstrap-edits.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {editConfiguration} from '../../config/edit-configuration.ts';
import {findConfiguration} from '../../config/find-configuration.ts';
import {locationsOfProcess} from '../../config/load-configuration.ts';
import {parseConfiguration} from '../../config/parsing/parse-configuration.ts';
import {readTextFile} from '../../config/read-text-file.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import type {ChangeProgram} from './prepare-change.ts';

/** Edits of `bootstrap`, or of one host. `what` completes "In pgaf.yaml: ". */
export type FileEdits = {what: string; edits: readonly BootstrapEdit[]; host?: string};

/** An edit that is not written yet. `write` and `revert` fail if somebody else has changed the file. */
type EditDraft = {file: string; changed: ClusterConfiguration; write(): boolean; revert(): boolean};

export async function draftEdit(
  {what, edits, host}: FileEdits,
  cluster: string,
  program: ChangeProgram,
): Promise<Outcome<EditDraft>> {
  const found = await findConfiguration(locationsOfProcess(program.file));
  if (!found.ok) return found;
  const file = found.value;
  const read = await readTextFile(file, file);
  if (!read.ok) return read;
  const text = withEdits(read.value, cluster, edits, host);
  if (text === undefined || program.readAgain === undefined)
    return bad(
      'configuration',
      `pgaf cannot edit ${file}: it has no \`${host ?? 'bootstrap'}\` here, or shares it by an anchor`,
      {
        remedy: `type :edit, and ${what}`,
      },
    );
  const parsed = parseConfiguration(text, '');
  if (!parsed.ok) return bad('configuration', parsed.problem.message.replace(/^[:\d ]+/, ''));
  const changed = await program.readAgain(text);
  if (!changed.ok) return changed;
  const replace = (from: string, to: string) =>
    editConfiguration(file, now => (now.replace(/^\ufeff/, '') === from ? to : undefined));
  return good({
    file,
    changed: changed.value,
    write: () => replace(read.value, text),
    revert: () => replace(text, read.value),
  });
}
