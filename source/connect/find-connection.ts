import {applicationFileName, applicationFileOf, isApplicationFile} from '../bootstrap/files/application.ts';
import {surveyFolder} from '../bootstrap/survey/host/folder.ts';
import {type HiddenFile, readHostFile} from '../bootstrap/survey/host/read-host-file.ts';
import {containerOfRouter} from '../cluster/analysis/routers.ts';
import {latest, problemOf} from '../cluster/sample.ts';
import type {MonitorReading} from '../cluster/servers/monitor-reading.ts';
import type {HostSnapshot, Snapshot} from '../cluster/snapshot.ts';
import type {ApplicationDatabase, ClusterConfiguration, HostConfiguration} from '../config/configuration.ts';
import {dockerExec} from '../docker/container-command.ts';
import {readFormationUri} from '../monitor/connection/formation-uri.ts';
import type {Problem} from '../outcome/outcome.ts';
import type {HostConnection} from '../ssh/host-connection.ts';
import {type ApplicationSettings, parseApplicationFile} from './application-settings.ts';
import {
  type ClusterCertificate,
  certificateScript,
  clusterCertificate,
  type NodeCertificate,
  parseNodeCertificate,
} from './cluster-certificate.ts';
import {type NodeStorage, parseStorage, storageFormat} from './node-storage.ts';

/** What the hosts and the monitor report about how to connect to a cluster. */
export type ConnectionFacts = {
  hosts: readonly HostFacts[];
  /** The last good reading of the monitor, also while the monitor is silent. */
  monitor: MonitorReading | undefined;
  /** The output of `pg_autoctl show uri` for the formation. Undefined if the command did not answer. */
  formationUri: string | undefined;
  certificate?: ClusterCertificate;
};

export type HostFacts = {
  host: string;
  /** The reason why pgaf could not read the host. */
  unreachable: Problem | undefined;
  application: ApplicationSettings | undefined;
  /** The path of the application's settings file, or the path that it would have. */
  path?: string;
  /** The databases of the other applications that have a settings file on the host. */
  others?: readonly string[];
  /** Set if the settings file exists, but the SSH user may not read it. */
  hidden: HiddenFile | undefined;
  /** Where the host's node keeps its data; undefined if Docker did not report it. */
  storage: NodeStorage | undefined;
  /** The host's port that leads to its node's PostgreSQL, if Docker publishes one. */
  published?: number;
  /** Whether a router runs on the host. */
  hasRouter?: boolean;
  certificate?: NodeCertificate | undefined;
};

/** As long as `answerMs` of source/watch, for a busy host. A host that is known to be unreachable is not asked. */
const deadlineMs = 15_000;

/** Asks all hosts in parallel how to connect, and changes nothing. `database` selects the application; the default is the first one. `login` is one other than its owner. */
export async function findConnection(
  configuration: ClusterConfiguration,
  {hosts, monitor}: Pick<Snapshot, 'hosts' | 'monitor'>,
  connectionTo: (host: string) => HostConnection | undefined,
  database?: string,
  login?: ApplicationDatabase,
): Promise<ConnectionFacts> {
  const found = configuration.hosts.map((host): HostFacts | Promise<HostFacts> => {
    const unreachable = problemOf(hosts.find(({name}) => name === host.name)?.link);
    const connection = unreachable === undefined ? connectionTo(host.name) : undefined;
    return connection === undefined
      ? {host: host.name, unreachable, application: undefined, hidden: undefined, storage: undefined}
      : hostFacts(configuration, host, connection, database, login);
  });
  const [facts, formationUri] = await Promise.all([
    Promise.all(found),
    formationUriOf(configuration, hosts, connectionTo),
  ]);
  const withPorts = facts.map(each => {
    const host = hosts.find(({name}) => name === each.host);
    const hasRouter = host !== undefined && containerOfRouter(host)?.state === 'running';
    return {...each, ...publishedPort(host), ...(hasRouter && {hasRouter})};
  });
  const certificate = clusterCertificate(
    facts.flatMap(each => each.certificate ?? []),
    Date.now(),
  );
  return {hosts: withPorts, monitor: latest(monitor)?.value, formationUri, certificate};
}

function publishedPort(host: HostSnapshot | undefined): Pick<HostFacts, 'published'> {
  const container = latest(host?.containers)?.value.find(({name}) => name === host?.node?.container);
  const published = container?.ports?.find(({inside}) => inside === host?.node?.port)?.outside;
  return published === undefined ? {} : {published};
}

async function hostFacts(
  {name: cluster, bootstrap}: ClusterConfiguration,
  {name, docker, node}: HostConfiguration,
  connection: HostConnection,
  database: string | undefined,
  login: ApplicationDatabase | undefined,
): Promise<HostFacts> {
  // A file that could not be read in time must not count as missing.
  let unanswered: Problem | undefined;
  const run = async (argv: readonly string[]) => {
    const answer = await connection.run(argv, {deadlineMs});
    if (!answer.ok) unanswered ??= answer.problem;
    return answer;
  };
  const [folder, inspected, shown] = await Promise.all([
    surveyFolder({name: cluster, settings: bootstrap}, docker, run),
    node && run([...docker, 'container', 'inspect', '--format', storageFormat, node.container]),
    node && connection.run(dockerExec(docker, node.container, ['sh', '-c', certificateScript]), {deadlineMs}),
  ]);
  const usual = login === undefined ? applicationFileName : applicationFileOf(bootstrap, login);
  const isWanted = (each: string) => login === undefined && isApplicationFile(each) && each.startsWith('application');
  const names = folder === undefined ? [] : [...new Set([usual, ...folder.names.filter(isWanted)])];
  const files = await Promise.all(
    names.map(async each => {
      const path = `${folder?.path}/${each}`;
      const text = await readHostFile(path, run);
      return {
        path,
        hidden: typeof text === 'object' ? text : undefined,
        settings: typeof text === 'string' ? parseApplicationFile(text) : undefined,
      };
    }),
  );
  const chosen = files.find(
    ({settings}) => settings !== undefined && settings.database === (database ?? settings.database),
  );
  const path = (chosen ?? files[0])?.path;
  return {
    host: name,
    unreachable: chosen === undefined ? unanswered : undefined,
    application: chosen?.settings,
    certificate: shown?.ok === true ? parseNodeCertificate(shown.value.stdout) : undefined,
    ...(path !== undefined && {path}),
    others: files.flatMap(each => (each === chosen ? [] : (each.settings?.database ?? []))),
    hidden: files.find(({hidden}) => hidden !== undefined)?.hidden,
    storage:
      inspected?.ok === true && inspected.value.exitCode === 0 ? parseStorage(inspected.value.stdout) : undefined,
  };
}

async function formationUriOf(
  {hosts, formation}: ClusterConfiguration,
  seen: readonly HostSnapshot[],
  connectionTo: (host: string) => HostConnection | undefined,
): Promise<string | undefined> {
  const host = hosts.find(({monitor}) => monitor !== undefined);
  const connection = host && connectionTo(host.name);
  const isAway = problemOf(seen.find(({name}) => name === host?.name)?.link) !== undefined;
  if (host?.monitor === undefined || connection === undefined || isAway) return undefined;
  const read = await readFormationUri(connection, host.docker, host.monitor.container, formation);
  return read.ok ? read.value : undefined;
}
