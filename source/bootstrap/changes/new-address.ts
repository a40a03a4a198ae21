import type {Action} from '../../actions/action.ts';
import {clusterNoteOf} from '../../cluster/readings/notes/cluster-note.ts';
import {current} from '../../cluster/sample.ts';
import type {BootstrapContext} from '../apply/inspect-hosts.ts';
import {nodeOf} from '../survey/membership.ts';

/** The replacement of a node, which says in its plan and its result what the application needs if the node gets another address. */
export function withNewAddressNote(action: Action, {choices, cluster, adapters}: BootstrapContext): Action {
  const node = cluster.nodes.find(({container}) => choices.verb === 'replace-node' && container === choices.node);
  if (node === undefined) return action;
  const snapshot = adapters.snapshot();
  const lost = clusterNoteOf(snapshot).lost.find(each => each.node === node.container);
  const old = lost?.address ?? nodeOf(current(snapshot.monitor), node.container)?.host;
  if (old === undefined || old === node.address) return action;
  const sentence = `the application's own router or URL has ${old} for ${node.container}, and needs ${node.address} before a failover to it: run \`pgaf connect\` again, and restart the router or the application. Delete the old VM`;
  return {
    ...action,
    plan(situation) {
      const plan = action.plan(situation);
      return {...plan, later: [...(plan.later ?? []), sentence]};
    },
    async conduct(parts) {
      const outcome = await (action.conduct?.(parts) ?? parts.perform(action));
      return outcome.kind === 'refused'
        ? outcome
        : {...outcome, message: `${outcome.message}\nStill to do: ${sentence}`};
    },
  };
}
