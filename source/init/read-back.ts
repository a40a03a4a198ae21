import {clusterOfFile} from '../bootstrap/files/compose-file.ts';
import {configurationLabel, projectName} from '../bootstrap/files/compose-project.ts';
import {recordOf, serviceIn} from '../bootstrap/files/compose-services.ts';
import {desiredCluster} from '../bootstrap/files/desired-cluster.ts';
import {currentTimeouts} from '../bootstrap/survey/current-timeouts.ts';
import {surveyHost} from '../bootstrap/survey/host/host.ts';
import {readHostFile} from '../bootstrap/survey/host/read-host-file.ts';
import {nodeOf} from '../bootstrap/survey/membership.ts';
import {readBack} from '../bootstrap/survey/read-back.ts';
import {besideMonitorPriority, usualPriority} from '../cluster/analysis/failover/candidate-priority.ts';
import {watcherName} from '../cluster/readings/containers/watcher-reading.ts';
import {systemFolder} from '../config/bootstrap-settings.ts';
import {type ClusterConfiguration, defaultBootstrap, type HostConfiguration} from '../config/configuration.ts';
import type {BootstrapDraft, HostDraft} from '../config/configuration-text.ts';
import {choiceOf} from '../config/schema/failover-schema.ts';
import type {ConnectionAdapters} from './connection-adapters.ts';
import type {ChosenMonitor, DiscoveredHost} from './discovered-host.ts';

/** The settings that are read back from a cluster that pgaf created, for its configuration file. */
type ReadBack = {name: string; formation: string; bootstrap: BootstrapDraft; hosts: readonly HostDraft[]};

/** Reads the bootstrap settings back from a cluster. Returns undefined when pgaf did not create the cluster, or a host's answer is incomplete. */
export async function readCluster(
  found: readonly DiscoveredHost[],
  drafts: readonly HostDraft[],
  monitor: ChosenMonitor | undefined,
  adapters: ConnectionAdapters,
): Promise<ReadBack | undefined> {
  const hosts = found.flatMap(({name, settings, docker, containers, nodes: [node]}): readonly HostConfiguration[] => {
    if (settings === undefined || containers === undefined) return [];
    const ofMonitor = monitor?.host === name && {
      monitor: {container: monitor.container, port: monitor.port, database: 'pg_auto_failover'},
    };
    return [{name, ssh: settings, docker: [...docker], ...(node && {node}), ...ofMonitor}];
  });
  const composed = await readComposeSettings(hosts, adapters);
  if (composed === undefined || hosts.length < found.length) return undefined;
  const {name, formation, folder} = composed;
  const configuration: ClusterConfiguration = {
    name,
    formation,
    image: composed.image,
    readOnly: false,
    actions: [],
    bootstrap: defaultBootstrap,
    hosts,
  };
  const cluster = desiredCluster(configuration);
  const ofMonitor = hosts.find(host => host.monitor !== undefined);
  if (!cluster.ok || ofMonitor === undefined) return undefined;
  const [answer, surveys] = await Promise.all([
    adapters.monitor(adapters.open(ofMonitor.ssh), ofMonitor, formation),
    Promise.all(hosts.map(host => surveyHost(cluster.value, host, adapters.open(host.ssh), Date.now))),
  ]);
  // The settings of a server that does not answer would be missing from the file, and the next bootstrap would remove them.
  const isWhole = cluster.value.nodes.some(({container}) => surveys.some(({servers}) => servers.has(container)));
  const read = answer.ok && isWhole ? readBack(configuration, surveys, answer.value.reading) : undefined;
  if (!answer.ok || read === undefined) return undefined;
  // Sort the hosts in the order in which their nodes joined, because the URL and pg_hba.conf list the nodes in the order of the file.
  const joined = ({nodes}: HostDraft) =>
    nodeOf(answer.value.reading, nodes?.[0]?.container ?? '')?.id ?? Number.MAX_SAFE_INTEGER;
  const isUsual = folder === systemFolder || folder.endsWith(`/pgaf/${projectName(name)}`);
  const hasWatchers = found.some(({names}) => names.includes(watcherName({name})));
  const timeouts = currentTimeouts(cluster.value.nodes, surveys, answer.value.reading);
  return {
    name,
    formation,
    bootstrap: {
      ...read.bootstrap,
      ...(timeouts && {failover: choiceOf(timeouts)}),
      ...(!isUsual && {folder}),
      ...(hasWatchers && {watch: true}),
    },
    hosts: drafts
      .toSorted((a, b) => joined(a) - joined(b))
      .map(draft =>
        withSettings(
          draft,
          read.hosts.find(host => host.name === draft.name),
        ),
      ),
  };
}

/** Reads the cluster's name, formation, image and folder from the Compose file of the first node. */
async function readComposeSettings(
  hosts: readonly HostConfiguration[],
  adapters: ConnectionAdapters,
): Promise<{name: string; formation: string; image: string; folder: string} | undefined> {
  const host = hosts.find(({node}) => node !== undefined);
  if (host?.node === undefined) return undefined;
  const run = (argv: readonly string[]) => adapters.open(host.ssh).run(argv, {deadlineMs: 15_000});
  const format = `{{if index .Config.Labels "${configurationLabel}"}}{{index .Config.Labels "com.docker.compose.project.working_dir"}}{{end}}`;
  const answer = await run([...host.docker, 'container', 'inspect', '--format', format, host.node.container]);
  const folder = answer.ok ? answer.value.stdout.trim() : '';
  const file = folder.startsWith('/') ? await readHostFile(`${folder}/docker-compose.yml`, run) : undefined;
  const name = typeof file === 'string' ? clusterOfFile(file) : undefined;
  if (typeof file !== 'string' || name === undefined) return undefined;
  const {image, environment} = serviceIn(file, host.node.container);
  return {name, folder, image: String(image), formation: String(recordOf(environment).PGAF_FORMATION ?? 'default')};
}

function withSettings(draft: HostDraft, read: HostConfiguration | undefined): HostDraft {
  const {candidatePriority = usualPriority, replicationQuorum = true, storage} = read?.node ?? {};
  const isDefault =
    candidatePriority === usualPriority || (read?.monitor !== undefined && candidatePriority === besideMonitorPriority);
  const more = {
    ...(!isDefault && {candidatePriority}),
    ...(!replicationQuorum && {replicationQuorum}),
    ...storage,
  };
  return {
    ...draft,
    certificates: read?.certificates,
    nodes: draft.nodes?.map(node => (node.container === read?.node?.container ? {...node, ...more} : node)),
    monitor: draft.monitor && {...draft.monitor, ...read?.monitor?.storage},
  };
}
