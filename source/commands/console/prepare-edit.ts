import type {Action, ActionOutcome} from '../../actions/action.ts';
import {isNotReadOnly} from '../../actions/checks/availability.ts';
import {type BootstrapEdit, withEdits} from '../../config/bootstrap-edits.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {editConfiguration} from '../../config/edit-configuration.ts';
import {findConfiguration} from '../../config/find-configuration.ts';
import {locationsOfProcess} from '../../config/load-configuration.ts';
import {parseConfiguration} from '../../config/parsing/parse-configuration.ts';
import {readTextFile} from '../../config/read-text-file.ts';
import type {PreparationContext} from '../../console/actions/prepared-command.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {type ChangeProgram, prepareChange} from './prepare-change.ts';

/** A change of the configuration. `what` completes "In pgaf.yaml: ". */
export type EditRequest = {title: string; what: string; edits: readonly BootstrapEdit[]; rolling: boolean};

/** The action that writes edits into the configuration file and applies it, and the cluster as it is configured then. It writes nothing yet. */
export async function prepareEdit(
  {title, what, edits, rolling}: EditRequest,
  preparing: PreparationContext,
  program: ChangeProgram,
): Promise<Outcome<{action: Action; changed: ClusterConfiguration}>> {
  const found = await findConfiguration(locationsOfProcess(program.file));
  if (!found.ok) return found;
  const file = found.value;
  const read = await readTextFile(file, file);
  if (!read.ok) return read;
  const text = withEdits(read.value, preparing.cluster.name, edits);
  if (text === undefined || program.readAgain === undefined)
    return bad('configuration', `pgaf cannot edit ${file}: it has no \`bootstrap\` here, or shares it by an anchor`, {
      remedy: `type :edit, and ${what}`,
    });
  const parsed = parseConfiguration(text, '');
  if (!parsed.ok) return bad('configuration', parsed.problem.message.replace(/^[:\d ]+/, ''));
  const changed = await program.readAgain(text);
  if (!changed.ok) return changed;
  const applying = await prepareChange({verb: 'apply', rolling}, preparing, {
    ...program,
    readAgain: async () => changed,
  });
  if (!applying.ok) return applying;
  const apply = applying.value;
  const replace = (from: string, to: string) =>
    editConfiguration(file, now => (now.replace(/^\ufeff/, '') === from ? to : undefined));
  const action: Action = {
    ...apply,
    title,
    available: isNotReadOnly,
    plan(situation) {
      const plan = apply.plan(situation);
      const meaning = [`In ${file}: ${what}.`, ...(plan.steps.length === 0 ? [] : plan.meaning)];
      return {...plan, meaning, steps: [{kind: 'wait', host: '', title: `write ${file}`}, ...plan.steps]};
    },
    async conduct(parts) {
      if (!replace(read.value, text))
        return {kind: 'refused', message: `${file} has changed since the plan, or cannot be written`};
      const kinds = new Set<ActionOutcome['kind']>();
      const perform: typeof parts.perform = async (...part) => {
        const ended = await parts.perform(...part);
        kinds.add(ended.kind);
        return ended;
      };
      const outcome = await (apply.conduct?.({...parts, perform}) ?? perform(apply));
      // The file stays changed once the cluster may be.
      if (kinds.add(outcome.kind).size === 1 && outcome.kind === 'refused' && replace(text, read.value)) return outcome;
      return {...outcome, message: `${outcome.message}\n${file} has the change.`};
    },
  };
  return good({action, changed: changed.value});
}
