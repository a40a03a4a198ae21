import {fewNames} from '../../../text/words.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import {otherMonitorHost} from '../../analysis/monitor/reachability.ts';
import type {RuleFinding} from '../../assessment.ts';
import {advice, asConditional, fixAction} from '../../fixes/fix.ts';
import {routerContainer, routerRole} from '../../readings/containers/router-reading.ts';
import {clusterNoteOf} from '../../readings/notes/cluster-note.ts';
import {current} from '../../sample.ts';
import {ruleText} from '../../setup/access-rules.ts';
import {formatFilePosition, inFiles, type ServerWithSetup} from '../../setup/flaw.ts';
import {serverOf} from '../../setup/flaws.ts';
import {isLoopback, parseNetwork} from '../../setup/network.ts';
import {ownMachine, type RouterSource, rulesOpenToRouters} from '../../setup/open-rules.ts';
import type {HostSnapshot} from '../../snapshot.ts';

/** Reports lines of pg_hba.conf that trust the address of a running router, and so all of its clients. The configuration need not name the router. */
export function openRouterFindings(evidence: Evidence): readonly RuleFinding[] {
  const {hosts, cluster} = evidence.snapshot;
  const container = routerContainer(cluster);
  const routers = hosts.filter(({containers, router}) =>
    current(containers)?.some(({name, state}) => name === (router?.container ?? container) && state === 'running'),
  );
  if (routers.length === 0) return [];
  const open = evidence.nodes
    .flatMap(node => serverOf(node) ?? [])
    .flatMap(server =>
      rulesOpenToRouters(server.setup.server?.access ?? [], sourcesAt(server, routers, evidence))
        .slice(0, 1)
        .map(each => ({...each, server})),
    )
    .toSorted((a, b) => Number(b.isCertain) - Number(a.isCertain));
  const [first] = open;
  if (first === undefined) return [];
  const {rule, server, isCertain} = first;
  const nodes = fewNames(open.filter(each => each.isCertain === isCertain).map(each => each.server.name));
  const change = `${rule.line}s/^([^#]*\\s)${rule.method}\\b.*/\\1scram-sha-256/`;
  const edit = inFiles(server, ['sed', '-i', '-E', change, rule.file]);
  return [
    {
      code: 'router-without-password',
      severity: isCertain ? 'critical' : 'warning',
      node: null,
      title: `the clients of a router ${isCertain ? 'can' : 'may be able to'} log in to ${nodes} without a password`,
      evidence: [
        ...open
          .slice(0, 4)
          .map(each => `${each.server.name}, ${formatFilePosition(each.rule)}: ${ruleText(each.rule)}`),
        isCertain
          ? `that line trusts the router on ${first.host}, and all of its clients have its address`
          : `pgaf cannot tell whether ${rule.address} is the address of the router on ${first.host}`,
      ],
      remedy: advice`Ask for a password in that line, which locks out programs that have none, ${asConditional(edit)}. Then: ${asConditional(fixAction('reload', server.name))}`,
    },
  ];
}

/** The routers that connect to a node, with their addresses. The router beside the monitor reaches other VMs only through their routers. */
function sourcesAt(
  {host: own, setup}: ServerWithSetup,
  routers: readonly HostSnapshot[],
  {snapshot, nodeOn}: Evidence,
): readonly {host: string; source: RouterSource}[] {
  const addressOf = (host: HostSnapshot) => nodeOn(host)?.row?.host ?? host.address;
  // The checks of the routers are connected. They show the addresses of VMs that are registered by name, or that send from another address.
  const seen = (setup.server?.clients ?? []).flatMap(({user, address}) =>
    user === routerRole && !isLoopback(address) ? address : [],
  );
  const unknown = seen.filter(address => snapshot.hosts.every(host => addressOf(host) !== address));
  return routers.flatMap(host => {
    if (host.name === own?.name) return [{host: host.name, source: ownMachine}];
    // A VM that was lost with the monitor keeps its router until it is a member again.
    const isLost = clusterNoteOf(snapshot).lost.some(
      ({node, isCleared}) => !isCleared && node === host.node?.container,
    );
    if (host.monitor !== undefined || isLost || host === otherMonitorHost(snapshot)) return [];
    const address = addressOf(host);
    const isName = parseNetwork(address) === undefined;
    const addresses = [...(isName ? [] : [address]), ...(seen.includes(address) ? [] : unknown)];
    return [{host: host.name, source: {addresses, names: isName ? [address] : [], hasNoOtherName: false}}];
  });
}
