import type {ActionKind} from '../../actions/action.ts';
import {kindsOf} from '../../actions/custom-action.ts';
import type {ClusterConfiguration, ConsoleSettings} from '../../config/configuration.ts';
import {bindingsOf} from '../../console/keys/bindings.ts';
import {bindingName, type ChosenKeys, withChosenKeys} from '../../console/keys/key-map.ts';
import {withOtherClusters} from '../../console/overview-bindings.ts';
import {good, type Outcome} from '../../outcome/outcome.ts';

/** Returns the actions of a cluster and the custom keys that apply to it. Fails for a key that fits no cluster, or is bound to two commands. */
export function kindsWithKeys(
  cluster: Pick<ClusterConfiguration, 'actions'>,
  {keys: all, actions = []}: Pick<ConsoleSettings, 'keys' | 'actions'>,
): Outcome<{kinds: readonly ActionKind[]; keys: ChosenKeys}> {
  const found = kindsOf(cluster.actions);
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
