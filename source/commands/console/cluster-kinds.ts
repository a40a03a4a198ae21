import type {ActionKind} from '../../actions/action.ts';
import {kindsOf} from '../../actions/custom-action.ts';
import type {ClusterConfiguration, ConsoleSettings} from '../../config/configuration.ts';
import {bindings, bindingsOf} from '../../console/keys/bindings.ts';
import {bindingName, type ChosenKeys, withChosenKeys} from '../../console/keys/key-map.ts';
import {withOtherClusters} from '../../console/overview-bindings.ts';
import {good, type Outcome} from '../../outcome/outcome.ts';
import {commandList, fixedWords, overridableWords} from '../command-line/command-list.ts';

/** Returns the built-in and the configured actions of a cluster. Fails when a configured action uses a reserved key or command name. */
export function kindsOfCluster({actions}: Pick<ClusterConfiguration, 'actions'>): Outcome<readonly ActionKind[]> {
  // The keys of the log and sessions screens are not reserved: existing configurations may already use them for actions.
  const others = bindings.filter(
    ({id, yieldsToActions}) => !/^(?:action|log|sessions):/.test(id) && yieldsToActions !== true,
  );
  return kindsOf(actions, {
    keys: others.flatMap(binding => binding.keys),
    words: [...others.map(binding => binding.id), ...wordsOfThePrompt, ...wordsOfTheCommandLine].filter(
      word => !overridableWords.includes(word),
    ),
  });
}

/** Returns the actions of a cluster and the custom keys that apply to it. Fails for a key that fits no cluster, or is bound to two commands. */
export function kindsWithKeys(
  cluster: Pick<ClusterConfiguration, 'actions'>,
  {keys: all, actions = []}: Pick<ConsoleSettings, 'keys' | 'actions'>,
): Outcome<{kinds: readonly ActionKind[]; keys: ChosenKeys}> {
  const found = kindsOfCluster(cluster);
  if (!found.ok) return found;
  const kinds = found.value;
  const usual = withOtherClusters(bindingsOf(kinds));
  const names = usual.map(binding => bindingName(binding, kinds));
  const isOfOthers = (name: string) =>
    !names.includes(name) && actions.includes(name) && cluster.actions.every(each => each.name !== name);
  const keys = Object.fromEntries(Object.entries(all).filter(([name]) => !isOfOthers(name)));
  const bindings = withChosenKeys(usual, kinds, keys);
  return bindings.ok ? good({kinds, keys}) : bindings;
}

/** The commands of the prompt that are neither key bindings nor actions. A test compares this list with a running console. */
export const wordsOfThePrompt: readonly string[] = [
  'force',
  'help',
  'quit',
  'readonly',
  'write',
  'uri',
  'report',
  'explain',
  'exec',
  'scenario',
  'fault',
  'speed',
  'pause',
  'step',
  'truth',
  'diagnose',
  'done',
];

/** The commands of `pgaf` that are not actions, and names that are reserved for future commands. */
const wordsOfTheCommandLine: readonly string[] = [
  ...commandList.filter(({action}) => action === undefined).flatMap(({usage}) => fixedWords(usage)[0] ?? []),
  'complete',
  'uri',
];
