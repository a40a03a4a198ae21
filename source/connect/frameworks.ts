import {clusterUrl, connectTimeout, type DatabaseAddress} from '../bootstrap/files/application.ts';
import {uriHost} from '../monitor/connection/connection-string.ts';

import {libpqTls} from './connection-details.ts';

export type FrameworkLogin = Required<DatabaseAddress> & {
  sslMode: string;
  /** The server has to prove with channel binding that it knows the password. */
  bindsChannel?: boolean;
  /** The path of the certificate that the server has to show. It takes the place of channel binding. */
  certificateFile?: string | undefined;
  /** The address is that of PgBouncer, which hides a migration from the statements that a driver has cached. */
  isPool?: boolean;
};

/** How a framework or a driver takes its connection settings. */
export type Framework = {
  name: string;
  otherNames: readonly string[];
  /** The start of a sentence that says where the setting belongs. */
  instruction: string;
  /** The setting for the one address of a router. It needs no timeout, because the router closes the sessions of a lost node. */
  routed: (login: FrameworkLogin) => string;
  /** The driver cannot require channel binding, or gives its password in clear although it does. */
  needsCertificate?: true;
  /** The name of the driver in the list of a pool's URLs. */
  poolLabel?: string;
  /** The variable from which the program takes its password. People give it the setting as an argument, which every account sees in ps. */
  ownPasswordVariable?: string;
  /** The same for a file that people commit. It takes the password from `passwordVariable`. */
  committed?: {
    setting: (login: FrameworkLogin) => string;
    notes?: (login: Pick<FrameworkLogin, 'database' | 'user'>) => readonly string[];
  };
  /** The setting that lists all nodes, and what happens to it when a VM loses power. It needs nothing else, so scripts get it. */
  direct?: {setting: (login: FrameworkLogin) => string; notes: readonly string[]};
  /** The same for a kernel with these settings. It is as quick as a router, but without them it hangs for 15 minutes or more. */
  tuned?: {setting: (login: FrameworkLogin) => string; sysctls: readonly string[]};
};

export const passwordVariable = 'DATABASE_PASSWORD';

/**
 * Without a router, only a timeout ends a connection to a VM without power. No timeout can tell that from a wait for a lock: `tcp_user_timeout` also
 * runs while a live server reads nothing. So this is longer than a migration of a minute.
 */
const silenceSeconds = 70;

type UrlParameters = Readonly<Record<string, string>>;

/** No certificate names the address of a router, and the cluster's certificate signs nothing else. So verify-ca is enough. */
function tlsParameters(login: FrameworkLogin): UrlParameters {
  const {certificateFile: path} = login;
  if (path === undefined) return libpqTls(login);
  return {sslmode: 'verify-ca', sslrootcert: encodeURIComponent(path).replaceAll('%2F', '/')};
}

function url(login: FrameworkLogin, more: UrlParameters = {}): string {
  return clusterUrl(login, {...tlsParameters(login), ...more});
}

/** The URL for a driver that ignores `channel_binding`, or sends it to the server as a setting. */
function unboundUrl(login: FrameworkLogin, more: UrlParameters = {}): string {
  return url({...login, bindsChannel: false}, more);
}

function ifPool({isPool}: FrameworkLogin, parameters: UrlParameters): UrlParameters {
  return isPool === true ? parameters : {};
}

const ofPrimary = {target_session_attrs: 'read-write', connect_timeout: String(connectTimeout - 1)};
const alive = {keepalives_idle: '4', keepalives_interval: '2'};

/** Keepalives notice a dead VM only if all data is acknowledged. This gives up on the rest after 13 s, and spares a live server that reads nothing. */
const fewRetries = 'net.ipv4.tcp_retries2=5';

const libpq: Pick<Framework, 'routed' | 'direct' | 'tuned'> = {
  routed: url,
  direct: {
    setting: login => url(login, {...ofPrimary, ...alive, tcp_user_timeout: String(silenceSeconds * 1000)}),
    notes: [`When the primary's VM loses power, an open connection hangs for ${silenceSeconds} s or more.`],
  },
  // tcp_user_timeout would override both counts.
  tuned: {setting: login => url(login, {...ofPrimary, ...alive, keepalives_count: '3'}), sysctls: [fewRetries]},
};

/** node-postgres treats `require` as `verify-full` by default. It also insists on TLS with `prefer`, the mode of a cluster without TLS. */
function nodePostgresUrl(login: FrameworkLogin): string {
  return unboundUrl(login, login.sslMode === 'prefer' ? {sslmode: 'disable'} : {uselibpqcompat: 'true'});
}

/**
 * Two drivers read this URL. The client is node-postgres, for which `require` with `sslrootcert` means `verify-ca`. The engine of the migrations knows
 * neither, but requires channel binding, and verifies a certificate with `sslaccept`.
 */
function prismaUrl(login: FrameworkLogin): string {
  const {sslMode, bindsChannel} = login;
  if (sslMode.startsWith('verify')) return `${nodePostgresUrl(login)}&sslaccept=strict`;
  if (bindsChannel !== true) return nodePostgresUrl(login);
  return url(login, {sslmode: sslMode, uselibpqcompat: 'true', channel_binding: 'require'});
}

function jdbcParameters(login: FrameworkLogin): string {
  const {channel_binding: binding, ...tls} = tlsParameters(login);
  const all = {...tls, ...(binding && {channelBinding: binding}), ...ifPool(login, {prepareThreshold: '0'})};
  return Object.entries(all)
    .map(([name, value]) => `${name}=${value}`)
    .join('&');
}

function jdbcUrl(login: FrameworkLogin): string {
  const {nodes, database, user, password} = login;
  const who = `user=${encodeURIComponent(user)}&password=${encodeURIComponent(password)}`;
  return `jdbc:postgresql://${hostList(nodes)}/${encodeURIComponent(database)}?${who}&${jdbcParameters(login)}`;
}

function jdbcPrimaryUrl(login: FrameworkLogin): string {
  return `${jdbcUrl(login)}&targetServerType=primary&connectTimeout=2`;
}

function hostList(nodes: FrameworkLogin['nodes']): string {
  return nodes.map(({address, port}) => `${uriHost(address)}:${port}`).join(',');
}

function djangoSetting(login: FrameworkLogin): string {
  const {nodes, database, user, password, isPool} = login;
  const values = {
    ENGINE: 'django.db.backends.postgresql',
    HOST: nodes.map(({address}) => address).join(','),
    PORT: nodes.map(({port}) => port).join(','),
    NAME: database,
    USER: user,
    PASSWORD: password,
    OPTIONS: libpqTls(login),
  };
  // Python reads the strings and objects of JSON.
  const lines = Object.entries(values).map(([name, value]) => `    "${name}": ${JSON.stringify(value)},`);
  // Django keeps such a cursor open after its transaction.
  const forPool = isPool === true ? ['    "DISABLE_SERVER_SIDE_CURSORS": True,'] : [];
  return ['DATABASES = {"default": {', ...lines, ...forPool, '}}'].join('\n');
}

function committedDjangoSetting(login: FrameworkLogin): string {
  const setting = djangoSetting({...login, password: ''});
  return `import os\n${setting.replace('"PASSWORD": ""', `"PASSWORD": os.environ["${passwordVariable}"]`)}`;
}

/** Rails 8 does not boot without a database for each of Solid Cache, Solid Queue and Solid Cable. */
const railsDatabases = ['cache', 'queue', 'cable'];

/** Rails holds the advisory lock of a migration for the session, and fails if it cannot release it. */
const railsPool = {prepared_statements: 'false', advisory_locks: 'false'};

function yamlLines(values: UrlParameters, indent: string): readonly string[] {
  return Object.entries(values).map(([name, value]) => `${indent}${name}: ${value}`);
}

function railsSetting(login: FrameworkLogin): string {
  const values = {adapter: 'postgresql', url: url(login), ...ifPool(login, railsPool)};
  return ['production:', ...yamlLines(values, '  ')].join('\n');
}

/** A `url` would override the `database` of the further entries. */
function committedRailsSetting(login: FrameworkLogin): string {
  const {nodes, database, user} = login;
  return [
    'production:',
    '  primary: &primary',
    '    adapter: postgresql',
    ...nodes.flatMap(({address, port}) => [`    host: ${address}`, `    port: ${port}`]),
    `    database: ${JSON.stringify(database)}`,
    `    username: ${JSON.stringify(user)}`,
    `    password: "<%= ENV['${passwordVariable}'] %>"`,
    ...yamlLines({...libpqTls(login), ...ifPool(login, railsPool)}, '    '),
    ...railsDatabases.map(
      each =>
        `  ${each}: {<<: *primary, database: ${JSON.stringify(`${database}_${each}`)}, migrations_paths: db/${each}_migrate}`,
    ),
  ].join('\n');
}

function railsNotes({database, user}: Pick<FrameworkLogin, 'database' | 'user'>): readonly string[] {
  return [
    'Before Rails 8, leave out the last three lines. Otherwise add their databases',
    'under `bootstrap:` in the configuration of pgaf, and type `pgaf apply`:',
    '  databases:',
    ...railsDatabases.map(each => `    - {name: ${database}_${each}, user: ${user}}`),
    'Give each the same `from` as the first database, if that has one.',
  ];
}

function committedSpringSetting(login: FrameworkLogin): string {
  const {nodes, database, user} = login;
  return [
    `spring.datasource.url=jdbc:postgresql://${hostList(nodes)}/${encodeURIComponent(database)}?${jdbcParameters(login)}`,
    `spring.datasource.username=${user}`,
    `spring.datasource.password=\${${passwordVariable}}`,
  ].join('\n');
}

function npgsqlSetting(login: FrameworkLogin): string {
  const {nodes, database, user, password, certificateFile} = login;
  const sslMode = certificateFile === undefined ? login.sslMode : 'verify-ca';
  const values = {
    Host: nodes.map(({address}) => address).join(','),
    Port: nodes.map(({port}) => port).join(','),
    Database: database,
    Username: user,
    Password: password,
    'SSL Mode': sslMode
      .replace('-ca', 'CA')
      .replace('-full', 'Full')
      .replace(/^./, first => first.toUpperCase()),
    // Npgsql 6 and 7 refuse Require without it.
    ...(sslMode === 'require' && {'Trust Server Certificate': 'true'}),
    ...(certificateFile !== undefined && {'Root Certificate': certificateFile}),
    // By default, Npgsql cancels a statement after 30 s.
    'Command Timeout': '0',
  };
  const quoted = (value: string): string => (/^[\w.-]+$/.test(value) ? value : `'${value.replaceAll("'", "''")}'`);
  return Object.entries(values)
    .map(([name, value]) => `${name}=${quoted(value)}`)
    .join(';');
}

export const frameworks: readonly Framework[] = [
  {
    name: 'django',
    otherNames: [],
    instruction: 'Put this into settings.py',
    routed: djangoSetting,
    committed: {setting: committedDjangoSetting},
  },
  {
    name: 'rails',
    otherNames: ['ruby on rails', 'activerecord'],
    instruction: 'Put this into config/database.yml',
    routed: railsSetting,
    committed: {setting: committedRailsSetting, notes: railsNotes},
  },
  {
    name: 'laravel',
    otherNames: [],
    instruction: 'Put this into .env (before Laravel 11, DB_URL is called DATABASE_URL)',
    // Laravel passes no channel_binding to PDO. Option 1000 turns off PDO's named statements, whose DEALLOCATE fails in a pool.
    routed: login => `DB_CONNECTION=pgsql\nDB_URL=${unboundUrl(login, ifPool(login, {'options%5B1000%5D': 'true'}))}`,
    needsCertificate: true,
  },
  {
    name: 'prisma',
    otherNames: [],
    instruction: 'Put this into .env',
    routed: login => `DATABASE_URL=${prismaUrl(login)}`,
    needsCertificate: true,
  },
  {
    name: 'spring',
    otherNames: ['spring boot'],
    instruction: 'Put this into application.properties (JDBC 42.7.7 or newer)',
    routed: login => `spring.datasource.url=${jdbcUrl(login)}`,
    committed: {setting: committedSpringSetting},
  },
  {
    name: '.net',
    otherNames: ['dotnet', 'asp.net', 'c#', 'csharp', 'npgsql', 'ef core', 'entity framework'],
    instruction: 'Give this connection string to Npgsql',
    routed: npgsqlSetting,
    needsCertificate: true,
  },
  {name: 'sqlalchemy', otherNames: ['flask'], instruction: 'Give this to create_engine of SQLAlchemy', routed: url},
  {
    name: 'asyncpg',
    otherNames: [],
    instruction: 'Give this to asyncpg',
    // asyncpg sends a parameter of the URL that it does not know to the server.
    routed: login =>
      login.isPool === true ? `${JSON.stringify(unboundUrl(login))}, statement_cache_size=0` : unboundUrl(login),
    needsCertificate: true,
  },
  {
    name: 'postgres.js',
    otherNames: [],
    instruction: 'Give this to postgres.js 4 or newer',
    routed: login => url(login, ifPool(login, {prepare: 'false'})),
  },
  {
    name: 'node',
    otherNames: ['node.js', 'javascript', 'typescript', 'node-postgres', 'pg', 'express', 'next.js', 'nestjs'],
    instruction: 'Give this to node-postgres (postgres.js and prisma have their own settings)',
    routed: nodePostgresUrl,
    needsCertificate: true,
    poolLabel: 'node-postgres',
  },
  {
    name: 'python',
    otherNames: ['psycopg', 'psycopg2'],
    instruction: 'Give this to psycopg (django, sqlalchemy and asyncpg have their own settings)',
    ...libpq,
  },
  {
    name: 'java',
    otherNames: ['kotlin', 'scala', 'jdbc'],
    instruction: 'Give this to JDBC 42.7.7 or newer',
    routed: jdbcUrl,
    poolLabel: 'JDBC',
    direct: {
      setting: login => `${jdbcPrimaryUrl(login)}&socketTimeout=${silenceSeconds}`,
      notes: [
        `JDBC gives up on a statement after ${silenceSeconds} s, and that statement may still commit.`,
        `When the primary's VM loses power, an open connection hangs for up to ${2 * silenceSeconds} s.`,
      ],
    },
    // JDBC takes the times of its keepalives from the kernel.
    tuned: {
      setting: login => `${jdbcPrimaryUrl(login)}&tcpKeepAlive=true`,
      sysctls: [fewRetries, ...['time=4', 'intvl=2', 'probes=3'].map(each => `net.ipv4.tcp_keepalive_${each}`)],
    },
  },
  {
    name: 'go',
    otherNames: ['golang', 'pgx'],
    instruction: 'Give this to pgx',
    routed: login => url(login, ifPool(login, {default_query_exec_mode: 'exec'})),
    // Only from 5.12 on does pgx enforce channel binding.
    needsCertificate: true,
    poolLabel: 'pgx',
    direct: {
      setting: login => url(login, ofPrimary),
      notes: [
        "When the primary's VM loses power, a statement hangs until its context ends.",
        'It needs pgx 5.12 or newer.',
      ],
    },
  },
  {
    name: 'psql',
    otherNames: ['libpq', 'c'],
    instruction: 'Give this to psql, or another program on libpq',
    ...libpq,
    ownPasswordVariable: 'PGPASSWORD',
    poolLabel: 'libpq',
  },
  {
    name: 'other',
    otherNames: ['ruby', 'php', 'rust', 'elixir'],
    instruction: 'Give this to your driver',
    routed: unboundUrl,
    needsCertificate: true,
  },
];

export function frameworkNamed(typed: string): Framework | undefined {
  const plain = (word: string): string => word.toLowerCase().replaceAll(/[\s._-]/g, '');
  return frameworks.find(({name, otherNames}) => [name, ...otherNames].map(plain).includes(plain(typed)));
}
