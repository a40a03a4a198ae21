import {mostRouterClients, routerRole} from '../../../cluster/readings/containers/router-reading.ts';
import {networkText, parseNetwork} from '../../../cluster/setup/network.ts';
import type {PoolSettings} from '../../../config/router-settings.ts';
import {signalNames} from '../../../postgres/router-signals.ts';
import {programText} from '../../../programs/program-text.ts';
import {signature} from '../compose-project.ts';
import {lostClientSeconds} from '../first-parameters.ts';

/** The pool of one router. On a VM it looks up the roles on the primary. Beside the application it knows only the login of its check. */
export type Pool = PoolSettings & {usesTls: boolean; looksUpRoles: boolean; hasCertificateFile?: boolean};

/** The copy of the cluster's certificate beside a router on the application's machine. A pool on a VM fetches it from the nodes instead. */
export const certificateFileName = 'cluster.crt';

type PoolListener = {port: number; listens: string; alsoListens?: string; admits: readonly string[]};

/** The address at which a pool connects to its router's port for writes. The router recognizes the pool's logins by it. */
export const poolEntrance = '127.0.0.3';

/** The limit of open files in a router with a pool. Docker 29 gives 1,024, and PgBouncer does not raise that. HAProxy needs two for each client. */
export const poolOpenFiles = 4 * mostRouterClients;

/**
 * Runs after each transaction, so that the next client finds nothing of the session. PgBouncer hands a connection on even if this fails, unless a
 * transaction stays open. So this is not DISCARD ALL, which cannot run in one, and which a client's own `statement_timeout` can cancel.
 */
export const resetStatements = [
  'begin',
  'reset all',
  'set session authorization default',
  'close all',
  'deallocate all',
  'unlisten *',
  'discard temp',
  'discard sequences',
  'select pg_catalog.pg_advisory_unlock_all()',
  'commit',
];

export const poolFileNames = ['pgbouncer.ini', 'pgbouncer.hba', 'pool.sh'] as const;

/** The files of a pool, by name. `folder` is their place in the container. */
export function poolFiles(pool: Pool, router: PoolListener, folder: string): ReadonlyMap<string, string> {
  const [configuration, access, script] = poolFileNames;
  // PgBouncer never matches a network such as 10.0.0.11/24, which PostgreSQL and HAProxy accept.
  const networks = new Set(router.admits.flatMap(each => parseNetwork(each) ?? []).map(networkText));
  const rule = (each: string) => `${pool.usesTls ? 'hostssl' : 'host'} all all ${each} scram-sha-256\n`;
  return new Map([
    [configuration, poolConfiguration(pool, router, folder)],
    [
      access,
      `# The pool admits the same addresses as the router. This file is ${signature}.\n${[...networks].map(rule).join('')}`,
    ],
    [script, poolScript(router.port, pool)],
  ]);
}

/** The pool connects to the router's own port for writes, so that it follows the same rules as every other client. */
function poolConfiguration(pool: Pool, router: PoolListener, folder: string): string {
  const {port, size, usesTls, looksUpRoles, hasCertificateFile = false} = pool;
  const verifies = usesTls && (looksUpRoles || hasCertificateFile);
  const writes = `host=${poolEntrance} port=${router.port}`;
  const lookUp = `auth_user = ${routerRole}\nauth_dbname = postgres\nauth_query = select * from ${lookUpFunction}($1)\n`;
  const tls =
    'client_tls_sslmode = require\nclient_tls_cert_file = /tmp/pool.pem\nclient_tls_key_file = /tmp/pool.pem\n';
  return `; A pool of transactions in front of the router's port for writes. This file is ${signature}.
[databases]
postgres = ${writes}
* = ${writes}
${looksUpRoles ? `\n[users]\n${routerRole} = pool_size=1\n` : ''}
[pgbouncer]
listen_addr = ${router.listens === '[::]' ? '*' : router.listens || '0.0.0.0'}${router.alsoListens === undefined ? '' : `, ${router.alsoListens}`}
listen_port = ${port}
listen_backlog = 1024
unix_socket_dir = /tmp
pool_mode = transaction
server_reset_query = ${resetStatements.join('; ')}
server_reset_query_always = 1
default_pool_size = ${size}
; All roles of a database share its connections, so a new role needs no room in max_connections.
max_db_connections = ${size}
max_client_conn = ${mostRouterClients}
max_prepared_statements = 200
; As on the router's other ports, a client whose machine is gone is noticed, also in the middle of an answer.
tcp_keepidle = 30
tcp_keepintvl = 10
tcp_keepcnt = 3
tcp_user_timeout = ${lostClientSeconds * 1000}
; Do not add a timeout here or to track_extra_parameters: PgBouncer would accept it, and never send it to PostgreSQL.
ignore_startup_parameters = extra_float_digits
auth_type = hba
auth_hba_file = ${folder}/${poolFileNames[1]}
auth_file = /tmp/pool.logins
${looksUpRoles ? lookUp : ''}${usesTls ? tls : ''}server_tls_sslmode = ${verifies ? 'verify-ca' : usesTls ? 'require' : 'prefer'}
; PgBouncer needs both files to start, also if it verifies nothing.
client_tls_ca_file = /tmp/pool.crt
server_tls_ca_file = ${hasCertificateFile ? `${folder}/${certificateFileName}` : '/tmp/pool.crt'}
; After a login that has failed, clients get an error until the next one works. So the router holds a login until a primary accepts it.
server_connect_timeout = 86400
server_login_retry = 1
log_connections = 0
log_disconnections = 0
log_stats = 0
`;
}

const lookUpFunction = 'pgaf_pool.login';

/** Gives a pool the certificate and the key of a node. With the verifiers, the routers' role could pose as a node anyway. */
const certificateFunction = 'pgaf_pool.certificate';

/**
 * Creates the function with which the pools read the SCRAM verifier of a role. So they keep no password of an application, and follow a new one at
 * once. It leaves out superusers and the roles of replication and of pg_auto_failover. pg_hba.conf decides on the others, as on the plain port.
 */
export const lookUpStatements: readonly string[] = [
  'create schema if not exists pgaf_pool;',
  `create or replace function ${lookUpFunction}(name text) returns table (role name, verifier text)
    language sql security definer set search_path = pg_catalog, pg_temp as $$
    select rolname, rolpassword from pg_authid
     where rolname = $1 and rolcanlogin and (rolvaliduntil < now()) is not true
       and not rolsuper and not rolreplication and rolname not like 'pgautofailover%' $$;`,
  `create or replace function ${certificateFunction}() returns text
    language sql security definer set search_path = pg_catalog, pg_temp as $$
    select pg_read_file(current_setting('ssl_cert_file')) || chr(10) || pg_read_file(current_setting('ssl_key_file')) $$;`,
  `revoke all on function ${lookUpFunction}, ${certificateFunction} from public;`,
  `grant usage on schema pgaf_pool to ${routerRole};`,
  `grant execute on function ${lookUpFunction}, ${certificateFunction} to ${routerRole};`,
];

/** pool.sh compares the pool with the wish of router.lua again and again. So a command that is lost or late never leaves the pool paused. */
const poolScript = (writesPort: number, {usesTls, looksUpRoles}: Pool) =>
  programText('router/pool.sh', {
    SIGNATURE: signature,
    WRITES_PORT: writesPort,
    PAUSED_SIGNAL: signalNames.paused,
    CERTIFICATE_FUNCTION: usesTls && looksUpRoles ? certificateFunction : '',
  });
