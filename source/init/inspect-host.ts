import {hostFactsScript, parseHostFacts, parseInterfaces, volumeFolders} from '../bootstrap/survey/host/facts.ts';
import {listenerOn} from '../bootstrap/survey/host/listener.ts';
import {surveyPeers} from '../bootstrap/survey/host/peers.ts';
import type {SurveyCommandRunner} from '../bootstrap/survey/host/run-on-host.ts';
import type {Container, NodeIdentity} from '../cluster/snapshot.ts';
import type {Problem} from '../outcome/outcome.ts';
import type {HostConnection} from '../ssh/host-connection.ts';
import type {HostSettings} from '../ssh/host-settings.ts';
import {sayProblem} from './connect-host.ts';
import type {ConnectionAdapters} from './connection-adapters.ts';
import type {ContainerRole} from './container-role.ts';
import type {DiscoveredContainer, DiscoveredHost} from './discovered-host.ts';
import type {Questionnaire} from './questions.ts';

/** A connected host, and the command that runs Docker on it. */
type DockerHost = {
  connection: HostConnection;
  settings: HostSettings;
  docker: readonly string[];
  adapters: ConnectionAdapters;
};

/** Finds the command that runs Docker on a host, and the host's pg_auto_failover containers. */
export async function inspectHost(
  ask: Questionnaire,
  connection: HostConnection,
  settings: HostSettings,
  adapters: ConnectionAdapters,
): Promise<Pick<DiscoveredHost, 'docker' | 'containers' | 'names' | 'network' | 'disk'>> {
  const {docker, all} = await findDocker(ask, connection, adapters);
  if (all === undefined) return {docker, containers: undefined, names: []};
  const place = {connection, settings, docker, adapters};
  const likely = candidateContainers(all);
  const containers = await ask.during(Promise.all(likely.map(container => examine(container, place))));
  const found = {docker, containers, names: all.map(({name}) => name)};
  if (containers.length > 0) return found;
  ask.say('  it has no containers of pg_auto_failover\n');
  return {...found, ...(await ask.during(factsOf(connection, docker, settings.address)))};
}

async function factsOf(
  connection: HostConnection,
  docker: readonly string[],
  address: string,
): Promise<Pick<DiscoveredHost, 'network' | 'disk'>> {
  const run: SurveyCommandRunner = argv => connection.run(argv, {deadlineMs: 15_000});
  const [facts, [own]] = await Promise.all([
    run(['sh', '-c', hostFactsScript, 'survey', ...volumeFolders]),
    surveyPeers([address], run),
  ]);
  const {
    addresses = [],
    listeningPorts = [],
    usedBytes,
    freeBytes,
  } = facts.ok ? parseHostFacts(facts.value.stdout, 0, 0) : {};
  const network = {
    addresses,
    interfaces: facts.ok ? parseInterfaces(facts.value.stdout) : [],
    ports: listeningPorts,
    listenerOn: (port: number) => listenerOn(port, docker, run),
    resolved: own?.resolved ?? [address],
  };
  return {network, ...(usedBytes !== undefined && freeBytes !== undefined && {disk: {usedBytes, freeBytes}})};
}

type FoundDocker = {docker: readonly string[]; all: readonly Container[] | undefined};

const alternatives: Partial<Record<Problem['kind'], readonly string[]>> = {
  'docker-permission': ['sudo', '-n', 'docker'],
  'docker-missing': ['podman'],
};

async function findDocker(
  ask: Questionnaire,
  connection: HostConnection,
  adapters: ConnectionAdapters,
): Promise<FoundDocker> {
  const usual = ['docker'];
  const found = await ask.during(adapters.containers(connection, usual));
  if (found.ok) return {docker: usual, all: found.value};
  const alternative = alternatives[found.problem.kind];
  if (alternative !== undefined) {
    const second = await ask.during(adapters.containers(connection, alternative));
    if (second.ok) {
      ask.say(`  the docker command there is \`${alternative.join(' ')}\`\n`);
      return {docker: alternative, all: second.value};
    }
  }
  sayProblem(ask, found.problem);
  const docker = (await ask.text('  Docker command on this host', usual.join(' '))).split(/\s+/);
  if (docker.join(' ') === usual.join(' ')) return {docker, all: undefined};
  const last = await ask.during(adapters.containers(connection, docker));
  if (last.ok) return {docker, all: last.value};
  sayProblem(ask, last.problem);
  return {docker, all: undefined};
}

async function examine(container: Container, place: DockerHost): Promise<DiscoveredContainer> {
  const {connection, docker, adapters} = place;
  const {name, image, state} = container;
  const runs = state === 'running';
  const reported = runs ? await adapters.role(connection, docker, name) : undefined;
  const found =
    reported?.role === 'monitor'
      ? undefined
      : await adapters.identity(connection, docker, name, runs ? undefined : container);
  const identity = found?.ok === true ? found.value : undefined;
  const role = roleOf(name, reported, identity);
  const outside =
    reported === undefined ? undefined : await adapters.publishedPort(connection, docker, name, reported.port);
  const published = outside === reported?.port ? undefined : outside;
  const registered =
    role === 'monitor' && runs ? await nodesOfMonitor(name, published ?? reported?.port ?? 5432, place) : [];
  return {
    name,
    image,
    state,
    role,
    published,
    registered,
    port: reported?.port,
    identity: role === 'node' ? identity : undefined,
    address: reported?.address,
    monitorAddress: reported?.monitor,
  };
}

/** Determines a container's role. A monitor has a data directory but no node id, so this also works for a stopped container with any name. */
function roleOf(name: string, reported: ContainerRole | undefined, identity: NodeIdentity | undefined) {
  if (reported !== undefined) return reported.role;
  if (identity?.nodeId !== undefined) return 'node';
  return identity?.systemIdentifier === undefined ? likelyRole(name) : 'monitor';
}

async function nodesOfMonitor(container: string, port: number, {connection, settings, docker, adapters}: DockerHost) {
  const monitor = {container, port, database: 'pg_auto_failover'};
  const host = {name: settings.name, ssh: settings, docker: [...docker], monitor};
  const answer = await adapters.monitor(connection, host, 'default');
  return answer.ok ? answer.value.reading.nodes : [];
}

/** The containers of a host that look like pg_auto_failover's, by their image or their name; running ones first. */
function candidateContainers(containers: readonly Container[]): Container[] {
  const candidates = containers.filter(
    ({name, image}) =>
      !/_(router|watcher)$/.test(name) &&
      (/pg_?auto_?failover|^pgaf-postgres:/i.test(image) || /pg[_-]?(node|monitor|auto|\d)/i.test(name)),
  );
  return candidates.toSorted(
    (a, b) => Number(b.state === 'running') - Number(a.state === 'running') || (a.name < b.name ? -1 : 1),
  );
}

/** Guesses a container's role from its name, for when pg_autoctl does not report the role. */
function likelyRole(name: string): 'node' | 'monitor' {
  return /monitor/i.test(name) ? 'monitor' : 'node';
}
