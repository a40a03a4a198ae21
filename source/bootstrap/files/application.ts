import {createHmac} from 'node:crypto';
import type {ApplicationDatabase, BootstrapSettings} from '../../config/configuration.ts';
import {uriHost} from '../../monitor/connection/connection-string.ts';
import {literal} from '../../text/quoting.ts';
import {sslMode} from './certificates.ts';
import type {DesiredCluster} from './desired-cluster.ts';
import type {FreshSecrets} from './secrets.ts';

/** The file on each host with the connection settings of the application, its password included; only its owner may read it. */
export const applicationFileName = 'application.env';

/** The name of the connection settings file of a login. */
export function applicationFileOf({database}: BootstrapSettings, login: ApplicationDatabase): string {
  const {name, user, actsFor, readsFor} = login;
  if (actsFor !== undefined) return `login-${user}.env`;
  if (readsFor !== undefined) return `reader-${name}.env`;
  return name === database?.name ? applicationFileName : `application-${name}.env`;
}

export function isApplicationFile(name: string): boolean {
  return /^(application(-\w+)?|(login|reader)-\w+)\.env$/.test(name);
}

/**
 * The new password of an application's user. The passwords of further users are derived from the secrets, so that an interrupted change resumes with
 * the same ones. The derivation includes the replication password, so no application can compute the password of another.
 */
export function newPasswordOf({database}: BootstrapSettings, user: string, secrets: FreshSecrets): string {
  if (user === database?.user) return secrets.applicationPassword;
  const key = `${secrets.replicationPassword}${secrets.applicationPassword}`;
  return createHmac('sha256', key).update(user).digest('hex').slice(0, 32);
}

/** The connect timeout for each address, in seconds. Without it, a VM without power delays an application for two minutes. */
export const connectTimeout = 3;

/** The variables in application.env that hold libpq connection strings: one for writes, one for reads. */
export const urlVariables = {writes: 'DATABASE_URL', reads: 'DATABASE_READ_URL'} as const;

/** Reads also go to the primary: libpq would take a standby that follows nobody, and return its old rows. Only a router can tell. */
export const targetSessionAttributes = {writes: 'read-write', reads: 'primary'} as const;

/**
 * The text of application.env: the environment variables for libpq and the drivers built on it. The URLs contain no `&`, which would end the line in
 * a shell that sources the file. libpq takes the missing parameters from the other variables.
 */
export function applicationFile(cluster: DesiredCluster, {name, user}: ApplicationDatabase, password: string): string {
  const {nodes, settings} = cluster;
  const url = (target: string) => clusterUrl({nodes, database: name, user, password}, {target_session_attrs: target});
  // An application may load this file and connect to a pool, which has no channel binding. SCRAM alone still keeps the password from the server.
  const verification = settings.router?.pool === undefined ? 'PGCHANNELBINDING=require' : 'PGREQUIREAUTH=scram-sha-256';
  return [
    '# The URLs need the other variables too: give the application the whole file.',
    `PGHOST=${nodes.map(node => node.address).join(',')}`,
    `PGPORT=${nodes.map(node => node.port).join(',')}`,
    `PGDATABASE=${name}`,
    `PGUSER=${user}`,
    `PGPASSWORD=${password}`,
    `PGTARGETSESSIONATTRS=${targetSessionAttributes.writes}`,
    `PGSSLMODE=${sslMode(settings.ssl)}`,
    ...(settings.ssl === 'self-signed' ? [verification] : []),
    `PGCONNECT_TIMEOUT=${connectTimeout}`,
    `${urlVariables.writes}=${url(targetSessionAttributes.writes)}`,
    `${urlVariables.reads}=${url(targetSessionAttributes.reads)}`,
    '',
  ].join('\n');
}

/** The password in the text of an application.env. Undefined if it is one that pgaf could not write there again. */
export function applicationPassword(text: string): string | undefined {
  const password = applicationValue(text, 'PGPASSWORD');
  return password === undefined || passwordFault(password) !== undefined ? undefined : password;
}

/** Why a password cannot stand in application.env. A shell, Compose and `docker --env-file` read that file, and no quoting suits all three. */
export function passwordFault(password: string): string | undefined {
  if (password.length < 8 || password.length > 200) return 'must have 8 to 200 characters';
  return /^[\w.,:@%+=/^!?*-]+$/.test(password)
    ? undefined
    : 'may have only A-Z, a-z, digits and _.,:@%+=/^!?*- because a shell or Compose would change other characters in application.env';
}

/** The value of a variable in the text of an application.env. */
export function applicationValue(text: string, name: 'PGUSER' | 'PGDATABASE' | 'PGPASSWORD'): string | undefined {
  return new RegExp(`^${name}=(.+)$`, 'm').exec(text)?.[1];
}

/** The address of a database, and the user that connects to it. */
export type DatabaseAddress = {
  nodes: readonly {address: string; port: number}[];
  database: string;
  user: string;
  password?: string;
};

/** A libpq connection string that names every node. */
export function clusterUrl(
  {nodes, database, user, password}: DatabaseAddress,
  parameters: Readonly<Record<string, string>>,
): string {
  const places = nodes.map(({address, port}) => `${uriHost(address)}:${port}`).join(',');
  const who = [user, ...(password ? [password] : [])].map(encodeURIComponent).join(':');
  const query = Object.entries(parameters).map(([name, value]) => `${name}=${value}`);
  return `postgresql://${who}@${places}/${encodeURIComponent(database)}?${query.join('&')}`;
}

/**
 * Creates the user, unless it exists, and the database. A database that belongs to a superuser, as pg_autoctl creates it, is given to the user. psql
 * reads this from its input, because it contains the verifier.
 */
export function databaseScript(login: ApplicationDatabase, verifier: string, locale: string): string {
  const {name, user, actsFor, readsFor} = login;
  if (actsFor !== undefined) return memberScript(user, actsFor, verifier);
  if (readsFor !== undefined) return readerScript({name, user, owner: readsFor}, verifier);
  const database = literal(name);
  // template0 is used because template1 of an older cluster has the encoding SQL_ASCII.
  const create = `create database "${name}" template template0 encoding 'UTF8' locale ${literal(locale)} owner "${user}"`;
  const isSuperusers = 'datdba in (select oid from pg_roles where rolsuper)';
  return [
    createUser(user, verifier),
    `select ${literal(create)} where not exists (select from pg_database where datname = ${database}) \\gexec`,
    `select ${literal(`alter database "${name}" owner to "${user}"`)} from pg_database where datname = ${database} and ${isSuperusers} \\gexec`,
    // A base backup starts with a spread checkpoint, which takes 0.1 s per dirty page. A new database has a thousand, so write them now.
    'checkpoint;',
    '',
  ].join('\n');
}

function createUser(user: string, verifier: string, ...more: readonly string[]): string {
  const create = [`create role "${user}" login password ${literal(verifier)}`, ...more].map(literal).join(', ');
  return `select ${create} where not exists (select from pg_roles where rolname = ${literal(user)}) \\gexec`;
}

/** Makes a user a member of the owner. A new one also acts as the owner in its sessions, so that every login can use the tables that it creates. */
function memberScript(user: string, owner: string, verifier: string): string {
  const created = createUser(user, verifier, `alter role "${user}" set role = "${owner}"`);
  return ['begin;', created, `grant "${owner}" to "${user}";`, 'commit;', ''].join('\n');
}

/**
 * Creates a user that reads what the owner has and will have, in one transaction. pg_read_all_data would be shorter, but includes pg_authid with the
 * password hashes.
 */
function readerScript({name, user, owner}: {name: string; user: string; owner: string}, verifier: string): string {
  const owned = `from pg_catalog.pg_class where relowner = ${literal(owner)}::regrole and relpersistence <> 't' and relkind in ('r', 'p', 'v', 'm', 'f', 'S')`;
  const future = ['usage on schemas', 'select on tables', 'select on sequences'];
  return [
    `\\connect "${name}"`,
    'begin;',
    // The owner may have put functions and operators into its schemas, and this runs as a superuser.
    'set local search_path = pg_catalog;',
    createUser(user, verifier),
    `grant connect on database "${name}" to "${user}";`,
    ...future.map(what => `alter default privileges for role "${owner}" grant ${what} to "${user}";`),
    `select format('grant usage on schema %I to "${user}"', nspname) from pg_namespace where nspowner = ${literal(owner)}::regrole or oid in (select relnamespace ${owned}) \\gexec`,
    `select format('grant select on %s to "${user}"', oid::regclass) ${owned} \\gexec`,
    'commit;',
    '',
  ].join('\n');
}
