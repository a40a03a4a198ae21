import {ownPriority} from '../../cluster/analysis/failover/candidate-priority.ts';
import type {MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import {
  type ApplicationDatabase,
  type BootstrapSettings,
  type ClusterConfiguration,
  type DataStorage,
  defaultBootstrap,
  type HostConfiguration,
} from '../../config/configuration.ts';
import {routerContainer, routerSchema} from '../../config/router-settings.ts';
import {applicationFileName, applicationValue} from '../files/application.ts';
import {archiveMount} from '../files/archive-files.ts';
import {certificatesIn} from '../files/certificates.ts';
import {home, isFileOf} from '../files/compose-file.ts';
import {type ComposeService, recordOf, serviceIn} from '../files/compose-services.ts';
import {shmSizeOn} from '../files/container-memory.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import {extensionsInFile, withoutExtensionParameters} from '../files/extensions.ts';
import {accessIn, isRouterLine, linesIn} from '../files/pg-hba.ts';
import {routerKey} from '../files/router/cluster-routers.ts';
import {sslOf, strengthOf} from './encryption.ts';
import type {HostSurvey} from './host/facts.ts';
import {nodeOf} from './membership.ts';
import {otherNetworks} from './required-hba-entries.ts';
import {sameNetwork} from './same-network.ts';
import type {ServerSurvey} from './server.ts';

/**
 * Adds the settings of an existing cluster to the configuration. They are read from the Compose files, the servers and the monitor. The configured
 * settings of single nodes stay. Returns undefined if no host has a Compose file of this cluster.
 */
export function readBack(
  configuration: ClusterConfiguration,
  surveys: readonly HostSurvey[],
  monitor: MonitorReading | undefined,
): ClusterConfiguration | undefined {
  const serviceOf = (host: string, container: string | undefined): ComposeService => {
    const file = surveys.find(each => each.host === host)?.files.get('docker-compose.yml') ?? '';
    return container !== undefined && isFileOf(configuration, file) ? serviceIn(file, container) : {};
  };
  const nodes = configuration.hosts.flatMap(({name, node}) => {
    const survey = surveys.find(each => each.host === name);
    const service = serviceOf(name, node?.container);
    return node === undefined || survey === undefined || !('image' in service) ? [] : [{...node, survey, service}];
  });
  const [first] = nodes;
  if (first === undefined) return undefined;
  const servers = nodes.flatMap(({survey, container}) => survey.servers.get(container) ?? []);
  const encryptions = nodes.flatMap(({survey, container}) => survey.containers.get(container)?.encryption ?? []);
  const [ssl = sslIn(first.service)] = encryptions.map(sslOf).toSorted((a, b) => strengthOf(a) - strengthOf(b));
  const router = routerSchema().safeParse(serviceOf(first.survey.host, routerContainer(configuration))[routerKey]).data;
  const extensions = extensionsInFile(first.survey.files.get('docker-compose.yml'));
  const bootstrap: BootstrapSettings = {
    ...containerSettings(first.service, first.survey),
    ...accessSettings(servers, surveys, monitor),
    ...(router && {router}),
    ...(extensions.length > 0 && {extensions}),
    ssl,
    numberSyncStandbys:
      monitor === undefined || monitor.nodes.length < 3
        ? defaultBootstrap.numberSyncStandbys
        : monitor.formation.numberSyncStandbys,
    parameters: Object.fromEntries(servers.toReversed().flatMap(notedParameters)),
  };
  const hosts = configuration.hosts.map((host): HostConfiguration => {
    const {name, node, monitor: ofMonitor} = host;
    const containers = surveys.find(each => each.host === name)?.containers;
    const stored = (container: string) =>
      storageOf(containers?.get(container)?.storage, `${configuration.name}_${container}`);
    const row = node && nodeOf(monitor, node.container);
    const certificates = certificatesIn(volumesOf(serviceOf(name, (node ?? ofMonitor)?.container)));
    return {
      ...(certificates && {certificates}),
      ...host,
      ...(ofMonitor && {monitor: {...stored(ofMonitor.container), ...ofMonitor}}),
      ...(node && {
        node: {
          ...(row && {candidatePriority: ownPriority(row.candidatePriority), replicationQuorum: row.replicationQuorum}),
          ...stored(node.container),
          ...node,
        },
      }),
    };
  });
  return {...configuration, bootstrap: {...bootstrap, parameters: withoutExtensionParameters(bootstrap)}, hosts};
}

/**
 * Fixes the priority and the quorum of each node to what a plan has found. A node registers with a rebuilt monitor with pg_autoctl's defaults, and a
 * later survey would read those back as the wanted values.
 */
export function withPlannedNodes(configuration: ClusterConfiguration, {nodes}: DesiredCluster): ClusterConfiguration {
  if (configuration.omits?.includes('bootstrap') !== true) return configuration;
  const hosts = configuration.hosts.map(host => {
    const planned = nodes.find(node => node.host === host.name);
    if (planned === undefined || host.node === undefined) return host;
    const {candidatePriority, replicationQuorum} = planned;
    return {...host, node: {...host.node, candidatePriority, replicationQuorum}};
  });
  return {...configuration, hosts};
}

/** The `storage` setting for the volume or folder that a container uses. Empty for the default volume. */
function storageOf(found: string | undefined, usual: string): {storage?: DataStorage} {
  if (found === undefined || found === usual) return {};
  return {storage: found.startsWith('/') ? {path: found} : {volume: found}};
}

function containerSettings(service: ComposeService, {host, memoryBytes}: HostSurvey): BootstrapSettings {
  const {PGAF_AUTHENTICATION: method, PGAF_PATIENCE: patience, LC_COLLATE: locale} = recordOf(service.environment);
  const {mem_limit: memory, shm_size: shmSize} = service;
  const mounts = volumesOf(service)
    .flatMap(each => /^(\/[^:]+):\1$/.exec(each)?.[1] ?? [])
    .filter(each => each !== home);
  const settings: BootstrapSettings = {
    ...defaultBootstrap,
    ...((method === 'trust' || method === 'md5') && {authentication: method}),
    network: service.network_mode === 'host' ? 'host' : 'bridge',
    patienceSeconds: Number(patience ?? defaultBootstrap.patienceSeconds),
    ...(recordOf(service.environment).PGAF_REPAIRS === 'off' && {automaticRepairs: false}),
    ...(typeof locale === 'string' && {locale}),
    ...(typeof memory === 'string' && {memory}),
    ...(mounts.length > 0 && {mounts}),
    ...(volumesOf(service).includes(archiveMount) && {hasArchive: true}),
  };
  const usual = shmSizeOn({settings, places: new Map([[host, {folder: '', memoryBytes}]])}, host);
  return typeof shmSize === 'string' && shmSize !== usual ? {...settings, shmSize} : settings;
}

function volumesOf({volumes}: ComposeService): readonly string[] {
  return Array.isArray(volumes) ? volumes.map(String) : [];
}

/** The `ssl` setting according to the Compose file. Used when no node of the cluster runs. */
function sslIn(service: ComposeService): BootstrapSettings['ssl'] {
  const options = String(recordOf(service.environment).PGAF_SSL);
  if (options.includes('--no-ssl')) return 'none';
  return (['verify-ca', 'verify-full'] as const).find(mode => options.includes(mode)) ?? 'self-signed';
}

/** The parameters that a bootstrap has set, with their present values. */
function notedParameters({noted, parameters}: ServerSurvey): readonly (readonly [string, string])[] {
  return [...noted].flatMap(([name, value]) => {
    const now = parameters.get(name);
    return value === null || now === undefined ? [] : [[name, now] as const];
  });
}

/** Matches the pg_hba.conf lines that pg_auto_failover needs. Every bootstrap generates them again. */
const isForCluster = /^host(ssl)? ((all|postgres) pgautofailover_monitor|all,replication pgautofailover_replicator) /;

/** The databases and the other lines of pg_hba.conf. A line counts as a database's only if its user owns that database. */
function accessSettings(
  servers: readonly ServerSurvey[],
  surveys: readonly HostSurvey[],
  monitor: MonitorReading | undefined,
): Pick<BootstrapSettings, 'hba' | 'database' | 'databases'> {
  const lines = [...new Set(servers.flatMap(({hba}) => linesIn(hba)))].filter(
    line => !isForCluster.test(line) && !isRouterLine(line),
  );
  const ownedIn = (line: string) => {
    const access = accessIn(line);
    const isOwner = servers.some(
      ({databases}) => access !== undefined && databases.get(access.name)?.owner === access.user,
    );
    return access !== undefined && isOwner ? [access] : [];
  };
  const networks = otherNetworks(monitor?.nodes.map(({host}) => host) ?? [], surveys);
  const same = sameNetwork(monitor?.nodes.map(({host}) => host) ?? [], surveys);
  const all = [...Map.groupBy(lines.flatMap(ownedIn), ({name}) => name)].map(([name, rules]): ApplicationDatabase => {
    const written = rules.map(rule => rule.from);
    const isSame = same?.every(each => written.includes(each)) === true;
    const from = isSame ? [...written.filter(each => !same.includes(each)), 'samenet'] : written;
    return {
      name,
      user: rules[0]?.user ?? name,
      from: from.includes('samenet') ? from.filter(each => !networks.includes(each)) : from,
    };
  });
  const [file = ''] = surveys.flatMap(({applications}) => applications.get(applicationFileName) ?? []);
  const database = all.find(({name}) => name === applicationValue(file, 'PGDATABASE'));
  const databases = all.filter(each => each !== database);
  return {
    hba: lines.filter(line => ownedIn(line).length === 0),
    ...(database && {database}),
    ...(databases.length > 0 && {databases}),
  };
}
