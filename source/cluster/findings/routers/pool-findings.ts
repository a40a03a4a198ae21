import {fewNames} from '../../../text/words.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import type {ConnectedPool} from '../../application/clients-reading.ts';
import {type NodeClients, nodeClientsOf} from '../../application/node-clients.ts';
import {obstructs} from '../../application/obstacle.ts';
import type {RuleFinding} from '../../assessment.ts';
import {advice, asConditional, fixCommand, inspectionCommand, pgafCommand} from '../../fixes/fix.ts';
import type {RouterAssessment} from '../../readings/containers/router-reading.ts';
import {poolConnections} from '../../setup/pool-connections.ts';

/** Reports the pool of a running router that does not serve its clients, although the router sends writes to the primary. */
export function poolFindings({host, container, port, pool}: RouterAssessment, primary: string): readonly RuleFinding[] {
  if (pool === undefined) return [];
  const found = {code: 'pool-stopped', node: primary, ...obstructs('sessions', 'unseen', {assumed: 'some'})} as const;
  const evidence = [`this affects the clients of port ${pool.port}, and not those of port ${port}`];
  const restart = asConditional(fixCommand(host, `docker restart ${container}`));
  switch (pool.state) {
    case 'down':
      return [
        {
          ...found,
          title: `the pool on ${host} is down: its clients cannot connect`,
          evidence,
          remedy: advice`The router starts it again each second. Read why it exits: ${inspectionCommand(host, `docker logs -t --tail 20 ${container}`)}. If the log has no error, it hangs. A restart closes every connection of this router: ${restart}`,
        },
      ];
    case 'paused':
      return [
        {
          ...found,
          title: `the pool on ${host} is paused: its clients wait`,
          evidence,
          remedy: advice`Wait: the router resumes it 15 s after the pause began. If it does not: ${restart}`,
        },
      ];
    case 'full':
      return [
        {
          ...found,
          ...obstructs('sessions', 'partial'),
          kind: 'full-pool',
          resource: 'pool',
          title: `the pool on ${host} is full: clients wait for one of its ${pool.size} connections`,
          evidence: [`clients of port ${pool.port} on ${host} wait for a connection; port ${port} has no such queue`],
          remedy: 'See which transactions keep them: :sessions. A larger pool does not help while the primary is busy',
        },
      ];
    case 'starting':
    case 'running':
    case 'pausing':
    case null:
      return [];
  }
}

/** Reports pools that are set up to do harm. The primary sees the check of every pool, also of one beside the application. */
export function poolSetupFindings(evidence: Evidence, situations: readonly GroupSituation[]): readonly RuleFinding[] {
  return situations.flatMap(({group: {primary}}) => {
    if (primary === undefined) return [];
    const served = nodeClientsOf(evidence, primary);
    const old = (served.clients.askingPools ?? []).filter(({size}) => size === undefined);
    return [...[...Map.groupBy(old, ({isOnVm}) => isOnVm).values()].map(sharingFinding), ...sizeFindings(served)];
  });
}

const writeAgain =
  "`pgaf connect --pool`. Then copy its directory to the application's machine, and type there: docker compose up -d --force-recreate";

/** One finding for old pools that are all on the VMs, or all beside the application. */
function sharingFinding(pools: readonly ConnectedPool[]): RuleFinding {
  const addresses = fewNames([...new Set(pools.map(({address}) => address))]);
  const isOnVm = pools.some(each => each.isOnVm);
  return {
    code: 'pool-shares-sessions',
    severity: 'warning',
    node: null,
    title: `the pool ${isOnVm ? 'on' : 'beside the application on'} ${addresses} hands the settings of one client to other clients`,
    evidence: [
      'it runs with the files of an older pgaf, and does not reset a connection after a transaction',
      'afterwards a SET lasts for one transaction: an application that sets something once, when it connects, needs ALTER ROLE … SET',
    ],
    remedy: isOnVm
      ? advice`Recreate the routers, which closes their connections: ${pgafCommand('apply', '--rolling')}`
      : `Write its files again: ${writeAgain}`,
  };
}

function sizeFindings({node, clients: {askingPools = [], sessions = []}}: NodeClients): readonly RuleFinding[] {
  const allowed = node.postgres?.activity?.connections?.allowed;
  const used = new Set(sessions.map(({database}) => database).filter(name => name !== 'postgres'));
  const pools = askingPools.flatMap(({size, isOnVm}) =>
    size === undefined ? [] : [{size, databases: isOnVm ? Math.max(1, used.size) : 1}],
  );
  if (allowed === undefined || pools.length === 0) return [];
  const {needed, largestSize} = poolConnections(pools, allowed);
  if (needed <= allowed) return [];
  const beside = askingPools.every(({isOnVm}) => isOnVm) ? '' : `, and ${writeAgain}`;
  const raise = `max_connections by ${needed - allowed}`;
  return [
    {
      code: 'pool-too-large',
      severity: 'info',
      node: node.name,
      title: `the pools and the other clients may need ${needed} connections, but ${node.name} allows ${allowed}`,
      evidence: [
        `the pools have the sizes ${pools.map(({size}) => size).join(', ')}`,
        ...(used.size > 1 ? [`a pool on a VM may open that many for each of ${used.size} databases`] : []),
      ],
      remedy:
        // `bootstrap.router` would also ask for routers on the VMs.
        largestSize < 1 || askingPools.every(({isOnVm}) => !isOnVm)
          ? `Raise ${raise}`
          : advice`Raise ${raise}. Or write \`size: ${largestSize}\` under \`bootstrap.router.pool\`, then: ${pgafCommand('apply', '--rolling')}${beside}`,
    },
  ];
}
