import {createHash} from 'node:crypto';
import {parse, Scalar, stringify} from 'yaml';
import {startScriptPath} from '../../cluster/readings/containers/start-script-revision.ts';
import {type RouterSettings, routerContainer} from '../../config/router-settings.ts';
import {archiveMount} from './archive-files.ts';
import {certificateMounts, sslOptions} from './certificates.ts';
import {configurationLabel, projectName, signature} from './compose-project.ts';
import {shmSizeOn} from './container-memory.ts';
import {type DesiredCluster, type DesiredContainer, type DesiredNode, folderOn} from './desired-cluster.ts';
import {extensionsKey} from './extensions.ts';
import {monitorAddress} from './monitor-address.ts';
import {passwordMount} from './password-file.ts';
import {clusterRouterService, routerOn} from './router/cluster-routers.ts';
import {routerFiles} from './router/router-service.ts';
import {secretsFileName} from './secrets.ts';

/** Removes the marker of an unfinished monitor once the monitor admits nodes. Otherwise gate.sh would delete its data (`made_here`). */
const monitorIsComplete = 'if grep -q autoctl_node "$PGDATA/pg_hba.conf"; then rm -f "$HOME/pgdata-is-being-made"; fi';

/** Containers from before revision 8 of the start script have `pg_autoctl status` in its place. */
const readinessCheck = `sh ${startScriptPath} is-ready`;

/** The key in a Compose file that records the configured image when the containers run pgaf's own image instead. */
export const inPlaceOfKey = 'x-pgaf-image-in-place-of';

/** Without a locale, initdb chooses SQL_ASCII. This one sorts by code point, and every image has it. */
export const usualLocale = 'C.UTF-8';

/** The home folder of the image's user, who runs pg_autoctl. It contains PGDATA, and pg_autoctl's configuration and state. */
export const home = '/var/lib/postgres';

/**
 * The Compose file of one host, as a person would write it. The cluster depends on: real addresses, the whole home folder in the volume (R16), a
 * tmpfs on /tmp (R36), enough time to stop, and gate.sh, which starts the containers in the right order (R57, R59).
 */
export function composeFile(cluster: DesiredCluster, host: string): string {
  const nodes = cluster.nodes.filter(node => node.host === host);
  const {router, extensions = []} = cluster.settings;
  const services = {
    ...(cluster.monitor.host === host ? {[cluster.monitor.container]: monitorService(cluster)} : {}),
    ...Object.fromEntries(nodes.map(node => [node.container, nodeService(cluster, node)])),
    ...(router && {
      [routerContainer(cluster)]: {
        ...clusterRouterService(cluster, router, host),
        labels: {[configurationLabel]: routerLabel(cluster, router, host)},
      },
    }),
  };
  const volumes = Object.fromEntries(
    [cluster.monitor, ...nodes].flatMap(({host: place, container, storage}) =>
      place === host && 'volume' in storage ? [[container, {name: storage.volume}]] : [],
    ),
  );
  const head = `${fileHead(cluster, host)}\n`;
  const content = {
    ...(cluster.inPlaceOf === undefined ? {} : {[inPlaceOfKey]: cluster.inPlaceOf}),
    ...(extensions.length > 0 && {[extensionsKey]: extensions}),
    services,
    ...(Object.keys(volumes).length === 0 ? {} : {volumes}),
  };
  return head + composeText(content);
}

export function composeText(content: object): string {
  return stringify(scalars(content), {lineWidth: 0});
}

/** Quotes strings so that both versions of Compose read them as written. Compose v1 takes `on` for true, and `1_000` for a number. */
function scalars(value: unknown): unknown {
  if (typeof value === 'string') {
    const scalar = new Scalar(value);
    if (!isText(value)) scalar.type = Scalar.QUOTE_DOUBLE;
    return scalar;
  }
  if (Array.isArray(value)) return value.map(scalars);
  if (typeof value !== 'object' || value === null) return value;
  return new Map(Object.entries(value).map(([key, each]) => [scalars(key), scalars(each)]));
}

/** False if a value needs quotes because YAML 1.1 reads it differently from YAML 1.2. Compose v1 also fails on a bare `=` or `<<`. */
function isText(value: string): boolean {
  if (value === '=' || value === '<<') return false;
  return !/^[\w.:+-]+$/.test(value) || parse(value, {version: '1.1'}) === value || parse(value) !== value;
}

/** Doubles every `$`, because Compose would replace `$NAME` with a variable. */
function withoutVariables<T>(value: T): T {
  return JSON.parse(JSON.stringify(value).replaceAll('$', '$$$$'));
}

/** The first line of a Compose file. It names the host and the cluster, and says that pgaf wrote the file. */
function fileHead({name}: DesiredCluster, host: string): string {
  return `# ${host} of the cluster ${name}: ${signature} from its configuration. A change made here is shown by \`pgaf bootstrap --plan\`.`;
}

/** Removes the host's name from a text before a comparison. A colleague's configuration may have another name for the same host. */
export function withoutHostName(text: string): string {
  return text.replace(/^# \S+ (?=of the cluster )/, '# ');
}

/** Whether pgaf wrote a Compose file for this cluster. Host names are ignored. `Orders` and `orders` count as one name, as they do in Compose. */
export function isFileOf({name}: Pick<DesiredCluster, 'name'>, text: string): boolean {
  const written = clusterOfFile(text);
  const project = projectName(name);
  return written !== undefined && (written === name || (project !== '' && projectName(written) === project));
}

/** The name of the cluster for which pgaf wrote a Compose file. Somebody may have put a comment above the line that names it. */
export function clusterOfFile(text: string): string | undefined {
  return new RegExp(`^# .* of the cluster (.*): ${signature} `, 'm').exec(text)?.[1];
}

/** The labels of a container that is created from the present Compose file. */
export function labelsOf(cluster: DesiredCluster, container: string): Labels {
  const node = cluster.nodes.find(each => each.container === container);
  return (node === undefined ? monitorService(cluster) : nodeService(cluster, node)).labels;
}

/** The label of a router that is created from the present router files. */
export function routerLabel(cluster: DesiredCluster, router: RouterSettings, host: string): string {
  const files = routerFiles(routerOn(cluster, router, host));
  return hashOf(JSON.stringify([clusterRouterService(cluster, router, host), [...files]]));
}

/** The beginning of every Compose command on a host: program, project, folder and file. */
export function composeCommand(cluster: DesiredCluster, host: string, compose: readonly string[]): readonly string[] {
  const folder = folderOn(cluster, host);
  return [
    ...compose,
    '-p',
    projectName(cluster.name, compose),
    '--project-directory',
    folder,
    '-f',
    `${folder}/docker-compose.yml`,
  ];
}

/**
 * The options of `up` that replace a container. Compose 1 looks for the anonymous volumes of the old container in a field that Docker no longer has, and
 * dies after it has stopped that container. pgaf's containers keep nothing in such volumes.
 */
export function recreateOptions(compose: readonly string[]): readonly string[] {
  return [...(compose.at(-1) === 'docker-compose' ? ['--renew-anon-volumes'] : []), '--force-recreate'];
}

/** The variables that are read only when a node is created. Later, their values are stored on the monitor, in the node's configuration or in its data. */
export const registrationOnly: readonly string[] = [
  'PGAF_PRIORITY',
  'PGAF_QUORUM',
  'PGAF_MONITOR',
  'PGAF_SSL',
  'LC_COLLATE',
  'LC_CTYPE',
];

/** An older health check keeps the hash of its container. The revision of the start script says that it is outdated. */
function lasting(key: string, value: unknown): unknown {
  if (typeof value === 'string' && value.endsWith(readinessCheck))
    return value.replace(readinessCheck, 'pg_autoctl status');
  return registrationOnly.includes(key) ? undefined : value;
}

type Labels = Readonly<Record<string, string>>;
type Service = {labels: Labels};

function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 12);
}

function monitorService(cluster: DesiredCluster): Service {
  const {network, authentication} = cluster.settings;
  // pg_autoctl opens pg_hba.conf for the network of its own address. With bridge networking it finds no such network, and would fail.
  const hba = network === 'host' ? `--auth ${authentication}` : '--skip-pg-hba';
  return service(cluster, cluster.monitor, {PGAF_ROLE: 'monitor', PGAF_HBA: hba});
}

function nodeService(cluster: DesiredCluster, node: DesiredNode): Service {
  const {network, authentication, database, locale} = cluster.settings;
  return service(cluster, node, {
    PGAF_ROLE: 'node',
    PGAF_HBA: network === 'host' ? `--auth ${authentication} --pg-hba-lan` : `--auth ${authentication}`,
    ...(database === undefined ? {} : {PGAF_DATABASE: database.name}),
    // LANG stays unset: PostgreSQL would translate its messages, and pgaf and pg_autoctl have to read them.
    ...(locale === undefined ? {} : {LC_COLLATE: locale, LC_CTYPE: locale}),
    PGAF_NAME: node.container,
    PGAF_MONITOR: monitorAddress(cluster),
    PGAF_FORMATION: cluster.formation,
    PGAF_PRIORITY: String(node.candidatePriority),
    PGAF_QUORUM: String(node.replicationQuorum),
    PGAF_PATIENCE: String(cluster.settings.patienceSeconds),
    ...(cluster.settings.hasArchive && {PGBACKREST_PG1_PATH: `${home}/pgaf`, PGBACKREST_PG1_PORT: String(node.port)}),
  });
}

function service(
  cluster: DesiredCluster,
  container: DesiredContainer,
  role: Readonly<Record<string, string>>,
): Service {
  const contentBy = (way: PasswordsBy) => withoutVariables(contentOf(cluster, container, role, way));
  // Compose's own hash is not usable: it also changes with variables that matter only at registration, and with how passwords are passed.
  const configurationHash = hashOf(JSON.stringify(contentBy('environment'), lasting));
  return {...contentBy('file'), labels: {'gate.sh': startScriptMark, [configurationLabel]: configurationHash}};
}

/**
 * A container reads its passwords from a mounted file. Older containers have them in their environment, where `docker inspect` shows them. pgaf does not
 * recreate a container only for this reason.
 */
type PasswordsBy = 'file' | 'environment';

/** Existing containers have this label, so it never changes. pgaf reads the revision of gate.sh in the container itself. */
const startScriptMark = '8bf3c7c40e2a';

function contentOf(
  cluster: DesiredCluster,
  container: DesiredContainer,
  role: Readonly<Record<string, string>>,
  by: PasswordsBy,
) {
  const {settings, image} = cluster;
  const asks = settings.authentication !== 'trust';
  return {
    image,
    container_name: container.container,
    ...(settings.network === 'host' ? {network_mode: 'host'} : {ports: [`${container.port}:${container.port}`]}),
    restart: 'unless-stopped',
    stop_grace_period: '60s',
    tmpfs: ['/tmp'],
    ...(settings.memory === undefined ? {} : {mem_limit: settings.memory}),
    shm_size: shmSizeOn(cluster, container.host),
    // Docker allows core files of any size, and PostgreSQL writes them into PGDATA with all of its shared memory.
    ulimits: {core: 0},
    environment: {
      LANG: usualLocale,
      PGDATA: `${home}/pgaf`,
      PG_AUTOCTL_DEBUG: '1',
      PGAF_HOSTNAME: container.address,
      PGAF_PORT: String(container.port),
      PGAF_SSL: sslOptions(settings),
      PGAF_AUTHENTICATION: settings.authentication,
      ...(settings.automaticRepairs === false && {PGAF_REPAIRS: 'off'}),
      ...role,
    },
    ...(asks && by === 'environment' ? {env_file: [secretsFileName]} : {}),
    volumes: [
      `${'volume' in container.storage ? container.container : container.storage.path}:${home}`,
      `./gate.sh:${startScriptPath}:ro`,
      ...certificateMounts(cluster.certificates.get(container.host)),
      ...(asks && by === 'file' ? [passwordMount] : []),
      ...(container === cluster.monitor ? [] : (settings.mounts ?? []).map(folder => `${folder}:${folder}`)),
      ...(container !== cluster.monitor && settings.hasArchive ? [archiveMount] : []),
    ],
    entrypoint: ['/bin/sh', startScriptPath],
    healthcheck: {
      test: [
        'CMD-SHELL',
        [
          ...(container === cluster.monitor ? [monitorIsComplete] : []),
          `sh ${startScriptPath} trim-logs`,
          readinessCheck,
        ].join('; '),
      ],
      interval: '10s',
      timeout: '5s',
      retries: 3,
      start_period: '120s',
    },
    logging: {driver: 'json-file', options: {'max-size': '10m', 'max-file': '5'}},
  };
}
