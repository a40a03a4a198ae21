import type {Action, ActionOutcome} from '../../actions/action.ts';
import {isNotReadOnly} from '../../actions/checks/availability.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import type {PreparationContext} from '../../console/actions/prepared-command.ts';
import {good, type Outcome} from '../../outcome/outcome.ts';
import {draftEdit, type FileEdits} from './draft-edit.ts';
import {type ChangeProgram, prepareChange} from './prepare-change.ts';

/** A change of the configuration. */
export type EditRequest = FileEdits & {title: string; rolling: boolean};

/** The action that writes edits into the configuration file and applies it, and the cluster as it is configured then. It writes nothing yet. */
export async function prepareEdit(
  {title, what, edits, rolling}: EditRequest,
  preparing: PreparationContext,
  program: ChangeProgram,
): Promise<Outcome<{action: Action; changed: ClusterConfiguration}>> {
  const draft = await draftEdit({what, edits}, preparing.cluster.name, program);
  if (!draft.ok) return draft;
  const {file, changed, write, revert} = draft.value;
  const applying = await prepareChange({verb: 'apply', rolling}, preparing, {
    ...program,
    readAgain: async () => good(changed),
  });
  if (!applying.ok) return applying;
  const apply = applying.value;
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
      if (!write()) return {kind: 'refused', message: `${file} has changed since the plan, or cannot be written`};
      const kinds = new Set<ActionOutcome['kind']>();
      const perform: typeof parts.perform = async (...part) => {
        const ended = await parts.perform(...part);
        kinds.add(ended.kind);
        return ended;
      };
      const outcome = await (apply.conduct?.({...parts, perform}) ?? perform(apply));
      // The file stays changed once the cluster may be.
      if (kinds.add(outcome.kind).size === 1 && outcome.kind === 'refused' && revert()) return outcome;
      return {...outcome, message: `${outcome.message}\n${file} has the change.`};
    },
  };
  return good({action, changed});
}
