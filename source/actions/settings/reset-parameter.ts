import {isManagedParameter} from '../../config/schema/server-parameters.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {alterSystemFile, type ParametersOfNode} from '../../postgres/setup/node-parameters.ts';
import {identifier} from '../../text/quoting.ts';
import type {Action} from '../action.ts';
import {mayChange} from '../checks/availability.ts';
import {locateServer} from '../checks/cluster-facts.ts';
import {sqlOnNode} from '../commands.ts';
import {byExitStatus} from '../run/by-exit-status.ts';

/** pgaf sets these for the archive, the failover and the WAL budget. */
const ofPgaf = /^(archive_\w+|wal_sender_timeout|max_slot_wal_keep_size|wal_keep_size|max_wal_size)$/;

/** Removes what ALTER SYSTEM has set outside the configuration. One that needs a restart is left alone, because the nodes' order matters then. */
export function resetParameter(name: string, nodes: readonly ParametersOfNode[]): Outcome<Action> {
  const set = nodes.flatMap(({node, parameters}) =>
    parameters.filter(each => each.name === name && each.file === alterSystemFile).map(each => ({...each, node})),
  );
  if (set.length === 0) return bad('configuration', `neither the configuration nor ALTER SYSTEM sets ${name}`);
  if (isManagedParameter(name) || ofPgaf.test(name))
    return bad('configuration', `the cluster needs its value of ${name}`);
  if (set.some(({needsRestart}) => needsRestart))
    return bad('configuration', `${name} needs a restart`, {remedy: 'change it, so that all nodes get one value'});
  const statements = [`alter system reset ${name.split('.').map(identifier).join('.')}`, 'select pg_reload_conf()'];
  const title = `Reset of ${name}`;
  const action: Action = {
    kind: {id: 'reset-parameter', usage: 'parameters reset', title, help: '', tier: 'reversible', of: () => action},
    request: {words: ['parameters', 'reset', name]},
    title,
    tier: 'reversible',
    available: mayChange,
    preflight: () => [],
    plan: situation => ({
      meaning: [...set.map(({node, written}) => `On ${node}: reset ${name} (was ${written}).`), 'Nothing restarts.'],
      steps: set.flatMap(({node}) => {
        const place = locateServer(situation, node);
        return place === undefined ? [] : sqlOnNode(situation, place, statements);
      }),
      confirmation: situation.snapshot.cluster.name,
      usualSeconds: 2,
      budgetSeconds: 60,
    }),
    verify: (_before, _now, steps) => byExitStatus(steps),
    identity: () => '',
  };
  return good(action);
}
