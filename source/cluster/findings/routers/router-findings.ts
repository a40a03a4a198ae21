import type {Evidence, NodeEvidence} from '../../analysis/evidence.ts';
import {assessRouter, containerOfRouter, routerReading} from '../../analysis/routers.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import {obstructs} from '../../application/obstacle.ts';
import {inPresentRole} from '../../application/since-role-change.ts';
import type {RuleFinding} from '../../assessment.ts';
import {clusterClock} from '../../cluster-clock.ts';
import {advice, asConditional, type Fix, fixCommand, inspectionCommand, pgafCommand} from '../../fixes/fix.ts';
import {
  type RouterAssessment,
  type RouterReading,
  routerRole,
  sendsNothing,
} from '../../readings/containers/router-reading.ts';
import {current, problemOf} from '../../sample.ts';
import {closedLoginLabels, reopen} from '../../setup/login-flaws.ts';
import type {HostSnapshot} from '../../snapshot.ts';
import {poolFindings} from './pool-findings.ts';

/** Reports routers that are down, or that do not send writes to the primary. Only the applications that use such a router fail. */
export function routerFindings(evidence: Evidence, [situation]: readonly GroupSituation[]): readonly RuleFinding[] {
  const primary = situation?.group.primary;
  const isSettled = primary?.proof.writable === true && inPresentRole(evidence, primary, true).isRouted;
  const registered = evidence.nodes.filter(({row}) => row !== undefined && row.assignedState !== 'dropped');
  const routers = evidence.snapshot.hosts.flatMap(host => {
    const router = assessRouter(host, evidence);
    return router === undefined ? [] : [{host, router}];
  });
  const missing = routers.filter(({router}) => router.state === 'missing').map(({host}) => host.name);
  const working = routers.find(({router}) => router.writes !== null && router.writes === primary?.name)?.host;
  const running = routers.filter(({router}) => router.state === 'running');
  const [first] = running;
  const isOut =
    situation !== undefined && isSettled && first !== undefined && sendsNothing(routers.map(({router}) => router));
  return [
    ...(isOut ? [noRouterFinding(evidence, situation, first)] : []),
    ...routers.flatMap(({host, router}) => {
      if (router.state === 'down') return [downFinding(host, router, working, evidence)];
      const reading = router.state === 'running' ? routerReading(host, evidence.now) : undefined;
      if (reading === undefined || !isSettled || isOut) return [];
      return reading.writes === primary.name
        ? [...poolFindings(router, primary.name), ...blindFindings({host, router}, reading, registered)]
        : [wrongFinding(router, reading, primary.name)];
    }),
    ...(missing.length === 0 || registered.length === 0 ? [] : [missingFinding(missing)]),
  ];
}

/** One finding for routers that all run, and all find no primary. The application may also have a URL without a router. */
function noRouterFinding(
  evidence: Evidence,
  {group, flaws}: GroupSituation,
  {host, router}: {host: HostSnapshot; router: RouterAssessment},
): RuleFinding {
  const name = group.primary?.name ?? '';
  const nodes = routerReading(host, evidence.now)?.nodes ?? [];
  const state = nodes.find(each => each.name === name)?.state;
  const closed = current(group.primary?.host?.nodeSetup)?.server?.closedLogins?.find(
    ({role, database}) => role === routerRole && database === 'postgres',
  );
  const refusal = flaws.find(flaw => flaw.name === name && flaw.locksOut === 'router');
  const cause =
    state === 'refused' || (closed ?? refusal) !== undefined ? `: ${name} refuses the login of their check` : '';
  return {
    code: 'no-router',
    node: name,
    ...obstructs('sessions', 'closed'),
    title: `no router sends writes to a node, so their clients cannot write${cause}`,
    evidence: [
      `the router on ${host.name} sees ${nodes.map(each => `${each.name} as ${each.state}`).join(', ')}`,
      ...(closed === undefined
        ? []
        : [`the role ${routerRole} cannot log in to postgres: ${closedLoginLabels[closed.why]}`]),
    ],
    remedy:
      closed !== undefined && group.primary !== undefined
        ? advice`Let their check in again, ${reopen(group.primary, closed)}. The routers try again within 15 s`
        : (refusal?.remedy ?? fixFor(router, name, state)),
  };
}

function downFinding(
  host: HostSnapshot,
  router: RouterAssessment,
  working: HostSnapshot | undefined,
  evidence: Evidence,
): RuleFinding {
  const {container, port} = router;
  const title = `the router on ${host.name} is down: its clients cannot connect`;
  const who = `this affects an application that connects to ${host.address}:${port}`;
  const found = {code: 'router-down', node: null, hosts: [host.name], title} as const;
  const goneSeconds = evidence.nodeOn(host)?.gone ?? null;
  if (goneSeconds !== null)
    return {
      ...found,
      ...obstructs('sessions', 'unseen', {seconds: goneSeconds}),
      evidence: [`nothing on ${host.name} answers`, who],
      remedy: `Until ${host.name} is back, give the application the address of another router${working === undefined ? '' : `: ${working.address}:${port}`}`,
    };
  const {state, finishedAt} = containerOfRouter(host) ?? {};
  const time = current(host.postgres)?.serverTime ?? clusterClock(evidence.snapshot, evidence.now);
  const seconds = state === 'exited' && finishedAt !== undefined ? Math.max(0, time - finishedAt) / 1000 : undefined;
  const verb = state === 'paused' ? 'unpause' : state === 'running' ? 'restart' : 'start';
  const cause = inspectionCommand(host.name, `docker logs -t --tail 20 ${container}`);
  return {
    ...found,
    ...obstructs('sessions', 'unseen', {seconds, assumed: 'some'}),
    evidence: [
      state === 'running' ? (problemOf(host.routing)?.message ?? '') : `its container has the state ${state}`,
      who,
    ],
    remedy:
      state === 'restarting'
        ? advice`Read why it exits: ${cause}`
        : [fixCommand(host.name, `docker ${verb} ${container}`)],
  };
}

function missingFinding(hosts: readonly string[]): RuleFinding {
  return {
    code: 'router-down',
    severity: 'warning',
    node: null,
    title: `the configuration has a router, but ${hosts.join(', ')} ${hosts.length === 1 ? 'has' : 'have'} no container for it`,
    evidence: [],
    remedy: advice`Create it, which stops no node: ${pgafCommand('apply')}`,
  };
}

function wrongFinding(router: RouterAssessment, reading: RouterReading, primary: string): RuleFinding {
  const state = reading.nodes.find(({name}) => name === primary)?.state;
  return {
    code: 'router-disagrees',
    node: null,
    hosts: [router.host],
    ...obstructs('sessions', 'unseen', {assumed: 'some'}),
    title: `the router on ${router.host} sends writes to ${reading.writes ?? 'no node'}, but ${primary} is the primary`,
    evidence: [`it sees ${reading.nodes.map(({name, state}) => `${name} as ${state}`).join(', ')}`],
    remedy: fixFor(router, primary, state),
  };
}

/** Reports a router that could not follow a failover to one of the standbys. */
function blindFindings(
  {host, router}: {host: HostSnapshot; router: RouterAssessment},
  {nodes}: RouterReading,
  registered: readonly NodeEvidence[],
): readonly RuleFinding[] {
  const startedAt = containerOfRouter(host)?.startedAt ?? Number.POSITIVE_INFINITY;
  const [blind] = registered.flatMap(node => {
    const state = nodes.find(({name}) => name === node.row?.name)?.state;
    // A router knows the addresses from its start. A standby that is newer may be on another VM, under the same name.
    const isNewer = (current(node.host?.nodeSetup)?.server?.dataSince ?? 0) > startedAt;
    const hasMoved =
      state === 'silent' && isNewer && node.postgres?.receiverStatus === 'streaming' && (node.stateAge ?? 0) >= 15;
    return state === undefined || state === 'refused' || hasMoved ? {node: node.name, state} : [];
  });
  if (blind === undefined) return [];
  const {node, state = 'unknown'} = blind;
  const why: Readonly<Record<string, string>> = {
    unknown: 'it does not know that node',
    refused: 'that node refuses the login of its check',
    silent: 'it gets no answer from that node, which is newer than the router and may have another address',
  };
  return [
    {
      code: 'router-disagrees',
      severity: 'warning',
      node,
      title: `the router on ${router.host} would not follow a failover to ${node}`,
      evidence: [why[state] ?? state],
      remedy: fixFor(router, node, state === 'refused' ? state : undefined),
    },
  ];
}

function fixFor({host, container}: RouterAssessment, node: string, state: string | undefined): Fix {
  const log = inspectionCommand(host, `docker logs -t --tail 20 ${container}`);
  if (state === undefined)
    return advice`Give the routers the present list of nodes: ${pgafCommand('apply', '--rolling')}`;
  if (state === 'refused')
    return advice`Read why the login fails: ${log}. \`pgaf apply\` writes the lines of pg_hba.conf again`;
  if (state === 'replaced')
    return advice`The router has seen a newer timeline than that of ${node}. If that other node is stopped for good, let the router forget it: ${asConditional(fixCommand(host, `docker restart ${container}`))}`;
  return advice`Read what the router says of ${node}: ${log}`;
}
