import {
  applicationFileName,
  clusterUrl,
  connectTimeout,
  type DatabaseAddress,
  targetSessionAttributes,
} from '../bootstrap/files/application.ts';
import {databasesOf} from '../bootstrap/files/desired-cluster.ts';
import {systemFolder} from '../config/bootstrap-settings.ts';
import type {ApplicationDatabase, ClusterConfiguration} from '../config/configuration.ts';
import type {Problem} from '../outcome/outcome.ts';
import {typedWord} from '../text/quoting.ts';
import type {ApplicationSettings} from './application-settings.ts';
import type {ClusterCertificate} from './cluster-certificate.ts';
import type {ConnectionFacts} from './find-connection.ts';
import type {NodeStorage} from './node-storage.ts';

/** The connection details of a cluster for the developers of an application. */
export type ConnectionDetails = {
  /** Set if pgaf could read no host, with each host's error. The rest is then incomplete, and unfit for a setting or a router. */
  problem: Problem | undefined;
  nodes: DatabaseAddress['nodes'];
  /** The routers that run on the VMs. The router on the monitor's VM is last, because it forwards through the other routers. */
  routers: readonly {address: string; port: number; readPort: number; poolPort?: number}[];
  database: string;
  /** The application's role. Undefined if it is not known, as on a cluster that pgaf did not create. */
  user: string | undefined;
  sslMode: string;
  /** Whether clients may require channel binding, which takes TLS and SCRAM. Only for a login of pgaf is SCRAM certain. */
  bindsChannel: boolean;
  /** What the clients that cannot require it verify instead. Undefined unless `bindsChannel`. */
  certificate: ClusterCertificate | undefined;
  /** The file with the password and the variables, and the hosts that have it; undefined: none was found. */
  file: {path: string; hosts: readonly string[]} | undefined;
  /** The application's password. It is shown only on request. */
  password: string | undefined;
  data: readonly {host: string; container: string; storage: NodeStorage | undefined}[];
  /** Notes for the reader about missing or important facts, one sentence each. */
  notes: readonly string[];
};

/** The placeholder in a connection string for a user that is not known. */
export const anyUser = 'USER';

const noHostRead: Problem = {
  kind: 'not-connected',
  message: "no host could be read, so the application's login is not known",
  remedy: 'try again, or type `pgaf config check`',
};

/** What an application needs to connect. `pgaf connect`, `:connect` and the end of a bootstrap all show this. */
export function connectionDetailsOf(
  configuration: ClusterConfiguration,
  facts: ConnectionFacts,
  database?: string,
  login?: ApplicationDatabase,
): ConnectionDetails {
  const {hosts, bootstrap} = configuration;
  const described = login ?? databasesOf(bootstrap).find(({name}) => name === (database ?? name));
  const uri = parseFormationUri(facts.formationUri ?? '');
  const registered = registeredNodes(facts.monitor, uri);
  const withFile = facts.hosts.filter(({application}) => application !== undefined && fits(application, registered));
  const file = withFile[0]?.application;
  const places = file?.nodes.map(placeOf) ?? [];
  const published = (name: string) => facts.hosts.find(({host}) => host === name)?.published;
  const configured = hosts.flatMap(({name, ssh, clusterAddress, node}) =>
    node ? [{address: clusterAddress ?? ssh.address, port: published(name) ?? node.port}] : [],
  );
  const order = (node: NodeAddress) => (places.includes(placeOf(node)) ? places.indexOf(placeOf(node)) : places.length);
  const nodes = (registered ?? file?.nodes ?? configured).toSorted((a, b) => order(a) - order(b));
  const usualPath = `${bootstrap.folder ?? systemFolder}/${applicationFileName}`;
  const [path = usualPath] = [...withFile, ...facts.hosts].flatMap(each => each.path ?? []);
  const others = [...new Set(facts.hosts.flatMap(each => each.others ?? []))];
  const sslMode = file?.sslMode ?? uri?.sslMode ?? 'prefer';
  const isOwnLogin = file !== undefined || (described !== undefined && facts.hosts.some(({storage}) => storage?.isOwn));
  const bindsChannel = isOwnLogin && sslMode === 'require';
  const hostErrors = facts.hosts.flatMap(({host, unreachable}) =>
    unreachable ? [formatHostError(host, unreachable)] : [],
  );
  const isAnswered = hostErrors.length < facts.hosts.length;
  return {
    problem: isAnswered ? undefined : {...noHostRead, detail: hostErrors.join('\n')},
    nodes,
    routers: hosts
      .filter(({name}) => facts.hosts.some(({host, hasRouter}) => host === name && hasRouter))
      .toSorted((a, b) => Number(a.monitor !== undefined) - Number(b.monitor !== undefined))
      .flatMap(({ssh, clusterAddress: address = ssh.address, router}) =>
        router
          ? [{address, port: router.port, readPort: router.readPort, ...(router.pool && {poolPort: router.pool.port})}]
          : [],
      ),
    database:
      file?.database ??
      described?.name ??
      database ??
      facts.monitor?.formation.databaseName ??
      uri?.database ??
      'postgres',
    user: file?.user ?? described?.user,
    sslMode,
    bindsChannel,
    certificate: bindsChannel ? facts.certificate : undefined,
    file: file && {path, hosts: withFile.filter(each => (each.path ?? path) === path).map(({host}) => host)},
    password: file?.password,
    data: hosts.flatMap(({name, node}) => {
      const storage = facts.hosts.find(({host}) => host === name)?.storage;
      return node === undefined ? [] : [{host: name, container: node.container, storage}];
    }),
    notes: [
      ...(registered === undefined && file === undefined
        ? [
            'The monitor names no nodes: these are the addresses in the configuration, which applications may not reach.',
          ]
        : []),
      ...(hosts.some(({name}) => published(name)) &&
      !configured.some(each => nodes.map(placeOf).includes(placeOf(each)))
        ? [`Applications outside Docker's network connect to ${configured.map(placeOf).join(' and ')}.`]
        : []),
      ...(file !== undefined && nodes.some(node => !places.includes(placeOf(node)))
        ? [`${path} does not name every node yet: \`pgaf apply\` updates it.`]
        : []),
      ...(isAnswered ? [] : ["No host could be read, so the application's login is not known."]),
      ...(isAnswered && file === undefined ? userNotes(described, facts, path) : []),
      ...(others.length === 0
        ? []
        : [`Other databases: ${others.join(', ')}. Type \`pgaf connect --database ${typedWord(others[0])}\`.`]),
      ...(sslMode.startsWith('verify') ? [certificateNote(configuration, uri?.rootCertificate)] : []),
      ...hostErrors,
    ],
  };
}

/** The libpq connection strings that list every node. */
export function urlsOf(details: ConnectionDetails, password?: string) {
  const {nodes, database, user = anyUser} = details;
  const to = {nodes, database, user, ...(password === undefined ? {} : {password})};
  const others = {...libpqTls(details), connect_timeout: String(connectTimeout)};
  return {
    writes: clusterUrl(to, {target_session_attrs: targetSessionAttributes.writes, ...others}),
    reads: clusterUrl(to, {target_session_attrs: targetSessionAttributes.reads, ...others}),
  };
}

/** A connection string with a router as its only host, for drivers that do not accept a list of hosts. */
export function routerUrl(details: ConnectionDetails, address: string, port: number, password?: string): string {
  const {database, user = anyUser} = details;
  return clusterUrl(
    {nodes: [{address, port}], database, user, ...(password !== undefined && {password})},
    libpqTls(details),
  );
}

/** Some drivers ignore libpq's `channel_binding`, and would then give their password to any server. */
export const otherDriversNote = 'for a driver without libpq, type pgaf connect FRAMEWORK';

/** The TLS parameters of a libpq URL. With channel binding, a server has to prove that it knows the password. */
export function libpqTls({sslMode, bindsChannel}: {sslMode: string; bindsChannel?: boolean}): Record<string, string> {
  return {sslmode: sslMode, ...(bindsChannel === true && {channel_binding: 'require'})};
}

/** The details for a pool. PgBouncer has no channel binding. */
export function withoutBinding(details: ConnectionDetails): ConnectionDetails {
  return {...details, bindsChannel: false};
}

type NodeAddress = DatabaseAddress['nodes'][number];

/** The nodes that `pgautofailover.formation_uri()` names. In a Citus formation, these are the coordinators. */
function registeredNodes(
  monitor: ConnectionFacts['monitor'],
  uri: FormationUri | undefined,
): readonly NodeAddress[] | undefined {
  const nodes = monitor?.nodes
    .filter(
      ({group, nodeCluster, assignedState}) => group === 0 && nodeCluster === 'default' && assignedState !== 'dropped',
    )
    .map(({host, port}) => ({address: host, port}));
  return [nodes, uri?.nodes].find(each => each !== undefined && each.length > 0);
}

/** Whether a settings file belongs to this formation. Another formation on the same hosts has other ports. */
function fits({nodes}: ApplicationSettings, registered: readonly NodeAddress[] | undefined): boolean {
  const places = nodes.map(placeOf);
  return registered?.some(node => places.includes(placeOf(node))) ?? true;
}

function placeOf({address, port}: NodeAddress): string {
  return `${address}:${port}`;
}

function formatHostError(host: string, {message}: Problem): string {
  return message.startsWith(`${host} `) ? message : `${host}: ${message}`;
}

function userNotes(
  described: ApplicationDatabase | undefined,
  {hosts}: ConnectionFacts,
  path: string,
): readonly string[] {
  const hidden = hosts.flatMap(({host, hidden: file}) =>
    file ? [`${host}: ${file.user} may not read ${file.path}: connect as ${file.owner}.`] : [],
  );
  if (hidden.length > 0) return hidden;
  if (described !== undefined)
    return [
      `No host has ${path}, so pgaf does not know the password of ${described.user}. A restore may have kept it: \`pgaf change-application-password ask\` stores it again. For a new user, type \`pgaf apply\`.`,
    ];
  const isOwn = hosts.some(({storage}) => storage?.isOwn);
  return [
    `${anyUser} stands for the user of your application: pgaf does not know it.`,
    ...(isOwn
      ? [
          'To create one with a database of its own: write `database: {name: shop, user: shop}` under `bootstrap:` in the configuration, then `pgaf apply`.',
        ]
      : []),
  ];
}

function certificateNote({bootstrap, hosts}: ClusterConfiguration, inside: string | undefined): string {
  const authority = bootstrap.certificates?.authority ?? hosts.flatMap(host => host.certificates?.authority ?? [])[0];
  const place =
    authority === undefined ? `${inside ?? 'a file'} in the container of the monitor` : `${authority} on the hosts`;
  return `The application needs the certificate of the authority (${place}): add sslrootcert=FILE to the URLs.`;
}

/** The parts of the connection string that the monitor returns for a formation. That string lists every node. */
type FormationUri = {
  nodes: DatabaseAddress['nodes'];
  database: string;
  sslMode: string | undefined;
  /** The path of the root certificate inside the monitor's container. */
  rootCertificate: string | undefined;
};

function parseFormationUri(uri: string): FormationUri | undefined {
  const [, hosts, database, query = ''] = /^postgres(?:ql)?:\/\/([^/@]+)\/([^?]+)(?:\?(.*))?$/.exec(uri) ?? [];
  if (hosts === undefined || database === undefined) return undefined;
  const parameters = new URLSearchParams(query);
  return {
    nodes: hosts.split(',').flatMap(host => {
      const [, address, port] = /^\[?([^\]]+?)\]?:(\d+)$/.exec(host) ?? [];
      return address === undefined ? [] : [{address, port: Number(port)}];
    }),
    database,
    sslMode: parameters.get('sslmode') ?? undefined,
    rootCertificate: parameters.get('sslrootcert') ?? undefined,
  };
}

/** Which port an application takes, and what a pool cannot do. */
export function poolAdvice(port: number): readonly string[] {
  return [
    `use this in place of port ${port}: a switchover then causes no error`,
    'a SET lasts for one transaction: put timeouts and search_path into ALTER ROLE … SET',
    `use port ${port} for migrations, pg_dump, LISTEN and session locks`,
  ];
}
