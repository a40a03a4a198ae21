import type {Action, ActionOutcome, Check, Request, StepTools} from '../../actions/action.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {editConfiguration} from '../../config/edit-configuration.ts';
import {findConfiguration} from '../../config/find-configuration.ts';
import {locationsOfProcess} from '../../config/load-configuration.ts';
import {withExtensions} from '../../config/shared/local-file.ts';
import type {PreparationContext} from '../../console/actions/prepared-command.ts';
import {importKind} from '../../import/import-action.ts';
import {good, type Outcome, problemLine} from '../../outcome/outcome.ts';
import {record} from '../../text/json.ts';
import {fewNames} from '../../text/words.ts';
import {type ChangeProgram, prepareChange, presentConfiguration} from '../console/prepare-change.ts';

type ExtensionNeed = {missing: readonly string[]; database: string; request: Request};

/** An import that first lists extensions in the configuration, and applies that. Their objects can be rehearsed only afterwards. */
export async function withExtensionsFirst(
  {missing, database, request}: ExtensionNeed,
  preparing: PreparationContext,
  program: ChangeProgram,
  proposeRest: (cluster: ClusterConfiguration, tools: StepTools) => Promise<Outcome<Action>>,
): Promise<Outcome<Action>> {
  const [file, present] = await Promise.all([
    findConfiguration(locationsOfProcess(program.file)),
    presentConfiguration(preparing, program),
  ]);
  if (!file.ok) return file;
  if (!present.ok) return present;
  const {name, bootstrap, source} = present.value;
  const listed = (bootstrap.extensions ?? []).map(each => (typeof each === 'string' ? each : each.name));
  const added = missing.filter(each => !listed.includes(each)).map(each => ({name: each, databases: [database]}));
  const extensions = [...(bootstrap.extensions ?? []), ...added];
  const entry = record(source?.entry);
  const changed: ClusterConfiguration = {
    ...present.value,
    bootstrap: {...bootstrap, extensions},
    ...(source && {source: {...source, entry: {...entry, bootstrap: {...record(entry.bootstrap), extensions}}}}),
  };
  const applying = await prepareChange({verb: 'apply', rolling: true}, preparing, {
    ...program,
    readAgain: async () => good(changed),
  });
  if (!applying.ok) return applying;
  const apply = applying.value;
  const action: Action = {
    ...apply,
    kind: {...importKind, of: () => action},
    request,
    title: `Import into ${database}`,
    plan(situation) {
      const plan = apply.plan(situation);
      const meaning = [
        `The source needs ${fewNames(missing)}. Add that to bootstrap.extensions in ${file.value}.`,
        ...plan.meaning,
        `Then rehearse the import of ${request.value}, and run it only if it loses nothing.`,
      ];
      return {...plan, meaning};
    },
    async conduct(parts): Promise<ActionOutcome> {
      if (!editConfiguration(file.value, text => withExtensions(text, name, added)))
        return {kind: 'refused', message: `${file.value} cannot be changed: list ${fewNames(missing)} there yourself`};
      const applied = await (apply.conduct?.(parts) ?? parts.perform(apply));
      if (applied.kind !== 'done') return applied;
      const tools = {note: parts.waitFor, transferred: () => undefined, signal: parts.signal};
      const rest = await proposeRest(changed, tools);
      const outcome: ActionOutcome = rest.ok
        ? await importWith(rest.value, parts.perform)
        : {kind: 'refused', message: problemLine(rest.problem)};
      return outcome.kind === 'refused'
        ? {
            kind: 'failed',
            message: `the nodes have ${fewNames(missing)} now, but nothing is imported: ${outcome.message}`,
          }
        : outcome;
    },
  };
  return good(action);
}

/** The user has confirmed the plan before the rehearsal, so that confirmation accepts none of its losses. */
export async function importWith(
  rest: Action,
  perform: (part: Action) => Promise<ActionOutcome>,
): Promise<ActionOutcome> {
  if (rest.conduct !== undefined) return {kind: 'refused', message: 'the primary still lacks an extension'};
  const unconfirmed = ({isLoss, ...check}: Check): Check =>
    isLoss ? {...check, remedy: 'repeat the import, which now shows every loss before it asks'} : check;
  return perform({...rest, preflight: now => rest.preflight(now).map(unconfirmed)}).finally(rest.release);
}
