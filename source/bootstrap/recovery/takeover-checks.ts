import type {Check} from '../../actions/action.ts';
import {check, warning} from '../../actions/checks/check.ts';
import {isOutdatedStartScript} from '../../cluster/readings/containers/start-script-revision.ts';
import type {VmPort} from '../../cluster/readings/machine/closed-port.ts';
import {current} from '../../cluster/sample.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {differingKeys, sharedConfigurationOf} from '../../config/shared/shared-configuration.ts';
import {isReadable, type StoredConfiguration} from '../../config/shared/stored-configuration.ts';
import {closedPorts} from '../../docker/machine/closed-ports.ts';
import type {Outcome} from '../../outcome/outcome.ts';
import {withinMs} from '../../scheduling/timer.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {fewNames} from '../../text/words.ts';
import type {BootstrapContext} from '../apply/inspect-hosts.ts';
import {formatFirewallFix} from '../checks/port-checks.ts';
import type {DesiredCluster, DesiredNode} from '../files/desired-cluster.ts';
import {type FirewallStep, firewallSteps} from '../plan/steps/firewall-steps.ts';
import {type FirewallSurvey, stillClosed} from '../survey/firewall-rules.ts';
import {blockedHosts, type ProbingHost} from '../survey/host/blocked-ports.ts';
import {hostFactsScript, parseHostFacts} from '../survey/host/facts.ts';
import {surveyFolder} from '../survey/host/folder.ts';
import {namedAddresses, portsOfVms} from '../survey/host/neighbours.ts';
import {surveyPeers} from '../survey/host/peers.ts';
import {newestStored, whyStale} from '../watchers/plan-stored-configuration.ts';
import {surveyWatcher} from '../watchers/survey-watchers.ts';
import type {LostVm} from './loss.ts';
import {readingOf} from './recovery-steps.ts';
import type {SurvivingNode} from './survivors.ts';
import {runningPrimaries} from './takeover.ts';
import {doubtAboutCommits, whatSurvives} from './takeover-rules.ts';

export type SurvivorSurveys = readonly {node: DesiredNode; found: Outcome<SurvivingNode>}[];

/** The checks of the nodes that continue. They hold in every takeover, also in one that resumes. */
export function survivorChecks({adapters}: BootstrapContext, surveyed: SurvivorSurveys): readonly Check[] {
  const survivors = surveyed.flatMap(({found}) => (found.ok ? found.value : []));
  const names = fewNames(survivors.map(({node}) => node.container));
  const [missing] = surveyed.flatMap(({node, found}) => (found.ok ? [] : `${node.host}: ${found.problem.message}`));
  const all = check('survivors', missing === undefined && names !== '', 'all other nodes take part', names, {
    fault: missing ?? 'no other VM has a node',
    remedy:
      'the recovery needs every node that is left, because each may have the newest commits; pgaf triage says what is wrong',
  });
  if (all.result === 'fail') return [all];
  const unfit = survivors.find(({unfitProgram}) => unfitProgram !== undefined);
  const canPromote = check('program', unfit === undefined, 'pg_autoctl can promote a node without a monitor', '', {
    fault: `${unfit?.node.container} has ${unfit?.unfitProgram || 'a pg_autoctl'}, which lacks \`do fsm assign\``,
    remedy: 'pgaf cannot recover with this version: bring the VM back, or promote manually as pgaf explain R60 says',
  });
  if (unfit !== undefined) return [canPromote];
  const seen = adapters.snapshot();
  const [primary, second] = runningPrimaries(seen, survivors);
  const timeline = ({node}: SurvivingNode) => readingOf(seen, node)?.timeline ?? 0;
  const rival =
    second ??
    survivors.find(
      each =>
        each.systemIdentifier !== survivors[0]?.systemIdentifier ||
        (primary !== undefined && timeline(each) > timeline(primary)),
    );
  const oneHistory = check('one-history', rival === undefined, 'they share one history', '', {
    fault: `${rival?.node.container} is a second primary, or has a newer timeline or other data`,
    remedy: 'pgaf triage shows the nodes; stop the container of an old primary',
  });
  return [all, oneHistory];
}

/** The checks before VMs are given up. `remains` says why one of several that seem empty is not. */
export function lossChecks(
  {adapters}: BootstrapContext,
  lost: readonly LostVm[],
  survivors: readonly SurvivingNode[],
  {vmIsOff, remains}: {vmIsOff: boolean; remains: string | undefined},
): readonly Check[] {
  const seen = adapters.snapshot();
  const hosts = lost.map(({host}) => host).join(' and ');
  const [reached] = survivors.flatMap(({node, answering}) =>
    lost
      .flatMap(({servers}) => servers.filter(({container}) => answering.includes(container)))
      .map(({host, port}) => `${host} is not lost: ${node.container} reaches its port ${port}`),
  );
  const fault = reached ?? remains;
  const isLost = check('lost', fault === undefined, `no node reaches PostgreSQL on ${hosts}`, '', {
    fault: fault ?? '',
    remedy: 'pgaf triage says what is wrong',
  });
  if (fault !== undefined) return [isLost];
  const [only, second] = lost;
  const lostNode = only?.node?.container;
  const doubt =
    second === undefined
      ? doubtAboutCommits(survivors, lostNode)
      : survivors.map(each => whatSurvives(each, readingOf(seen, each.node))).join('; ');
  const proof = lostNode === undefined ? `${hosts} had no data node` : 'every commit waited for a standby';
  const [has, is, it, runs] =
    second === undefined ? ['has', 'is', 'it', 'it still runs'] : ['have', 'are', 'them', 'they still run'];
  const answers =
    second === undefined && current(seen.hosts.find(({name}) => name === only?.host)?.containers) !== undefined;
  const isOutdated = seen.hosts.some(({nodeDisk}) => isOutdatedStartScript(current(nodeDisk)?.gateRevision));
  return [
    isLost,
    (vmIsOff ? warning : check)('commits', doubt === undefined, 'no acknowledged commit is lost', doubt ?? proof, {
      fault: `commits that only ${hosts} ${has} would be lost, and if ${runs}, that is a split-brain: ${doubt}`,
      remedy: vmIsOff
        ? `you have stated that ${hosts} ${is} off: keep ${it} off until the recovery has ended`
        : `turn ${hosts} off at your provider, then type :recover --vm-is-off`,
      statement: {
        label: `${hosts} ${is} off`,
        question: `${second === undefined ? 'Is' : 'Are'} ${hosts} off?`,
        lines: [
          `Turn ${it} off at your provider first. If ${runs}, that is a split-brain.`,
          `Commits that only ${hosts} ${has} are lost. You see the plan before anything runs.`,
        ],
        command: ['recover', '--vm-is-off'],
      },
    }),
    warning('answers', !answers, `pgaf does not reach ${hosts} either`, '', {
      fault: `${hosts} still answers to pgaf, which stops its containers`,
      remedy: 'if you can start them or repair the network instead, nothing else is needed',
    }),
    warning('fencing', !isOutdated, 'a lost VM fences itself when it boots', '', {
      fault: `the start script is outdated: a lost VM that comes back may not fence itself, and clients can then hang on it`,
      remedy: 'replace-node ends that',
    }),
  ];
}

/** The takeover needs only Docker, but the new monitor needs the files of the cluster. */
export async function accountChecks(
  {cluster, configuration, adapters}: BootstrapContext,
  lost: readonly LostVm[],
): Promise<readonly Check[]> {
  const host = configuration.hosts.find(
    ({name}) => !lost.some(each => each.host === name) && current(adapters.host(name)?.link()) !== undefined,
  );
  const connection = host && adapters.host(host.name);
  const folder =
    connection && (await surveyFolder(cluster, host.docker, argv => connection.run(argv, {deadlineMs: 5000})));
  if (folder === undefined || folder.isWritable) return [];
  return [
    warning('owner', false, 'this account owns the files of the cluster', '', {
      fault: `${folder.user} may not write ${folder.path}: writes come back, but there will be no monitor`,
      remedy: 'repeat `pgaf recover` with the account that created the cluster',
    }),
  ];
}

/** A recovery is too urgent to wait longer for a warning. */
const staleFileMs = 10_000;

/** The new monitor and the routers get the settings of this file. A stale one only warns, because writes may be down. */
export async function staleFileChecks(
  configuration: ClusterConfiguration,
  adapters: {host(name: string): Pick<HostConnection, 'link' | 'run'> | undefined; now(): number},
): Promise<readonly Check[]> {
  if (configuration.source?.serial === undefined) return [];
  const reached = configuration.hosts.filter(({name}) => current(adapters.host(name)?.link()) !== undefined);
  const surveys = await Promise.all(
    reached.map(host => withinMs(surveyWatcher(configuration, host, adapters.host(host.name)), staleFileMs)),
  );
  const newest = newestStored(surveys.flatMap(each => (each?.ok === true ? each.value : [])));
  const fault = whyStale(configuration, newest, adapters.now());
  if (fault === undefined) return editWarnings(configuration, newest);
  const fix = 'the recovery would use its older settings: run `pgaf recover` on a VM instead';
  return [warning('serial', false, 'this file is based on the newest configuration', '', {fault, remedy: fix})];
}

/** A recovery applies the whole file, and is too urgent to plan that first. */
function editWarnings(configuration: ClusterConfiguration, newest: StoredConfiguration | undefined): readonly Check[] {
  const own = sharedConfigurationOf(configuration);
  if (own === undefined || newest === undefined || !isReadable(newest)) return [];
  const keys = differingKeys({bootstrap: newest.shared.bootstrap}, {bootstrap: own.bootstrap});
  const fault = `the recovery also applies your edit of ${keys.map(path => path.join('.')).join(', ')}`;
  return keys.length === 0 ? [] : [warning('edited', false, 'this file has no edit', '', {fault})];
}

/**
 * Tries every port between the VMs that are left. Any survivor may get the new monitor, and the nodes are detached from the old one before that is
 * known. A closed port of a router only warns, because writes may be down. `rules` have to be added first.
 */
export async function survivorPortChecks(
  cluster: DesiredCluster,
  lost: readonly Pick<LostVm, 'host'>[],
  hostOf: (name: string) => ProbingHost | undefined,
): Promise<{checks: readonly Check[]; rules: readonly FirewallStep[]}> {
  const survivors = cluster.nodes.filter(node => lost.every(({host}) => host !== node.host));
  const hosts = survivors.flatMap(({host}) => hostOf(host) ?? []);
  if (hosts.length < 2 || cluster.settings.network !== 'host') return {checks: [], rules: []};
  const {ports, testers} = portsOfVms(cluster, hosts);
  const isOfMonitor = ({port}: VmPort) => port === cluster.monitor.port;
  const isOfNode = ({host, port}: VmPort) => survivors.some(node => node.host === host && node.port === port);
  // Nothing listens on the monitor's port yet, so a firewall that rejects shows only with a listener.
  const withListener = async (target: VmPort) =>
    [...(await blockedHosts(target, hosts, true)).keys()].map(from => ({...target, from}));
  const [surveys, closed, ...ofMonitor] = await Promise.all([
    Promise.all(hosts.map(host => surveyFirewall(cluster, host))),
    closedPorts(
      ports.filter(each => !isOfMonitor(each)),
      testers,
    ),
    ...ports.filter(isOfMonitor).map(withListener),
  ]);
  const fix = formatFirewallFix(cluster, surveys);
  const checkOf = (kind: typeof check, id: string, title: string, need: string, paths: readonly PortPath[]) => {
    const found = stillClosed(cluster, surveys, paths);
    return kind(id, found.length === 0, `${title} open between the VMs that are left`, 'yes', {
      fault: `${need}, and ${formatClosed(found)}`,
      remedy: fix,
    });
  };
  const ofRouters = closed.filter(each => !isOfNode(each));
  const checks = [
    checkOf(check, 'monitor-port', "the monitor's port is", 'a new monitor needs its port', ofMonitor.flat()),
    checkOf(check, 'node-ports', "the nodes' ports are", 'the nodes need their ports', closed.filter(isOfNode)),
    ...(cluster.settings.router === undefined
      ? []
      : [checkOf(warning, 'router-ports', "the routers' ports are", 'the routers need their ports', ofRouters)]),
  ];
  return {checks, rules: firewallSteps(cluster, surveys)};
}

async function surveyFirewall(cluster: DesiredCluster, host: ProbingHost): Promise<FirewallSurvey> {
  const run = (argv: readonly string[]) => host.run(argv, {deadlineMs: 5000});
  const [facts, peers] = await Promise.all([
    run(['sh', '-c', hostFactsScript, 'survey', '/']),
    surveyPeers(namedAddresses(cluster), run),
  ]);
  return {...parseHostFacts(facts.ok ? facts.value.stdout : '', 0, 0), host: host.name, peers};
}

type PortPath = VmPort & {from: string};

function formatClosed(closed: readonly PortPath[]): string {
  return [...Map.groupBy(closed, ({from}) => from)]
    .map(
      ([from, same]) =>
        `packets from ${from} do not reach ${same.map(each => `${each.address}:${each.port}`).join(', ')}`,
    )
    .join('; ');
}
