import {mostRouterClients} from '../../../cluster/readings/containers/router-reading.ts';
import {localSource} from '../../../cluster/setup/open-rules.ts';
import type {RouterPorts} from '../../../config/router-settings.ts';
import {uriHost} from '../../../monitor/connection/connection-string.ts';
import {signature} from '../compose-project.ts';
import {lostClientSeconds} from '../first-parameters.ts';
import {checkScript} from './check-script.ts';
import {decisionScript} from './decision-script.ts';
import {certificateFileName, type Pool, poolEntrance, poolFileNames, poolFiles, poolOpenFiles} from './pool-files.ts';

/** One router: on a VM of the cluster, or on the machine of the application. */
export type Router = Omit<RouterPorts, 'pool'> & {
  pool?: Pool | undefined;
  /** The address that the router listens on, in HAProxy's notation. Empty for all IPv4 addresses. */
  listens: string;
  /** A second address. The router also starts on a machine that does not have it. */
  alsoListens?: string;
  /** The addresses and networks from which the router accepts clients. */
  admits: readonly string[];
  nodes: readonly RoutedNode[];
};

/** A node behind a router. `way` says how the router reaches it: directly, on the router's own VM, or through the router on the node's VM. */
export type RoutedNode = {name: string; address: string; port: number; way: 'direct' | 'local' | 'router'};

/** The file with the user and the password for the router's checks. Only its owner may read it. */
export const routerLoginFile = 'router.env';

const plainFileNames = ['haproxy.cfg', 'router.lua', 'router.sh'] as const;

/** Every file that a router may have, besides its login. */
export const routerFileNames = [...plainFileNames, ...poolFileNames] as const;

/** The files that the router's container reads, by name. `folder` is their place in the container. */
export function routerFiles(router: Router, folder = '/pgaf'): ReadonlyMap<string, string> {
  const [configuration, decision, check] = plainFileNames;
  return new Map([
    [configuration, haproxyConfiguration(router, folder)],
    [decision, decisionScript],
    [check, checkScript(router.pool)],
    ...(router.pool === undefined ? [] : poolFiles(router.pool, router, folder)),
  ]);
}

/** The Compose service of a router, without the image. */
export function routerService({nodes, pool}: Pick<Router, 'nodes' | 'pool'>, container: string) {
  return {
    container_name: container,
    network_mode: 'host',
    restart: 'unless-stopped',
    read_only: true,
    cap_drop: ['ALL'],
    tmpfs: ['/tmp'],
    ...(pool && {ulimits: {nofile: poolOpenFiles}}),
    env_file: [routerLoginFile],
    environment: {
      PGAF_NODES: nodes.map(({name, address, port}) => `${name}=${address}:${port}`).join(' '),
      // These keepalives let PostgreSQL free the connection of a router whose machine has lost power.
      PGOPTIONS: '-c tcp_keepalives_idle=10 -c tcp_keepalives_interval=5 -c tcp_keepalives_count=3',
      ...(pool && {PGAF_POOL_PORT: String(pool.port)}),
    },
    volumes: [
      ...(pool === undefined ? plainFileNames : routerFileNames),
      ...(pool?.hasCertificateFile ? [certificateFileName] : []),
    ].map(name => `./${name}:/pgaf/${name}:ro`),
    entrypoint: ['/bin/sh', '/pgaf/router.sh'],
    logging: {driver: 'json-file', options: {'max-size': '10m', 'max-file': '2'}},
  };
}

/** The text of router.env, which sets libpq's environment variables. With channel binding, a stranger at a node's address gets neither the password nor clients. */
export function routerLogin(login: {
  database: string;
  user: string;
  password: string;
  sslMode: string;
  bindsChannel?: boolean;
}): string {
  const {database, user, password, sslMode, bindsChannel = false} = login;
  // login.sh removes one pair of quotes around a value.
  const written = /^(['"]).*\1$/.test(password) ? `'${password}'` : password;
  return `PGDATABASE=${database}\nPGUSER=${user}\nPGPASSWORD=${written}\nPGSSLMODE=${sslMode}\n${bindsChannel ? 'PGCHANNELBINDING=require\n' : ''}`;
}

function haproxyConfiguration(router: Router, folder: string): string {
  return `# One port leads to the primary, and one to the standbys. router.lua chooses the node. This file is ${signature}.
global
  lua-load ${folder}/router.lua
  # One thread, so that router.lua can close any session.
  nbthread 1
  maxconn ${mostRouterClients}
  # A second router on the same port fails, instead of getting half of the clients.
  noreuseport

defaults
  mode tcp
  timeout connect 3s
  retries 0
  # An idle connection of a pool stays open. Keepalives find a peer that is gone.
  timeout client 24d
  timeout server 24d
  timeout client-fin 30s
  option tcpka
  clitcpka-idle 30s
  clitcpka-intvl 10s
  clitcpka-cnt 3
  srvtcpka-idle 5s
  srvtcpka-intvl 2s
  srvtcpka-cnt 4
  # Only router.lua chooses a server. A name that does not resolve gets an address that leads nowhere, until router.lua knows the right one.
  default-server weight 0 init-addr libc,255.255.255.255
${section('writes', router.port, withPoolAdmitted(router))}${section('reads', router.readPort, {...router, pool: undefined})}`;
}

function withPoolAdmitted(router: Router): Router {
  return router.pool === undefined ? router : {...router, admits: [...new Set([...router.admits, '127.0.0.1'])]};
}

const untilTheClientIsLost = `tcp-ut ${lostClientSeconds}s`;

function section(name: 'writes' | 'reads', port: number, {listens, alsoListens, admits, nodes, pool}: Router): string {
  const server = ({address, way, ...node}: RoutedNode) => {
    if (way === 'local') return `127.0.0.1:${node.port} source ${localSource}`;
    return way === 'direct'
      ? `${uriHost(address)}:${node.port}`
      : `${uriHost(address)}:${port} check inter 500ms fall 2 rise 1`;
  };
  const admission = (network: string) =>
    `  tcp-request content set-var(sess.admitted) bool(1) if ${network.includes(':') ? '!' : ''}ipv4 { src ${network} }\n`;
  const entrance = listens === '' || listens === '[::]' ? '' : `  bind ${poolEntrance}:${port}\n`;
  const ofPool = `${entrance}  tcp-request session set-var(sess.pool) bool(1) if { dst ${poolEntrance} }\n`;
  return `
frontend ${name}
  bind ${listens}:${port}${listens === '[::]' ? ' v4v6' : ''} ${untilTheClientIsLost}
${alsoListens === undefined ? '' : `  bind ${alsoListens}:${port} transparent ${untilTheClientIsLost}\n`}\
${pool === undefined ? '' : ofPool}\
  tcp-request inspect-delay 35s
  # HAProxy compares addresses across the versions of IP, and pg_hba.conf does not.
  acl ipv4 src ::ffff:0:0/96
${admits.map(admission).join('')}  acl application var(sess.admitted) -m found
  tcp-request content lua.stranger unless application
  tcp-request content reject unless application
  # A client of PostgreSQL speaks first. A connection that only tests the port does not reach a node.
  tcp-request content reject unless { req.len gt 0 }
  default_backend ${name}

backend ${name}
  # router.lua decides how long it holds a connection.
  tcp-request inspect-delay 24d
  tcp-request content lua.choose ${name}
  tcp-request content reject unless { var(sess.server) -m found }
  use-server %[var(sess.server)] if TRUE
${nodes.map(node => `  server ${node.name} ${server(node)}\n`).join('')}`;
}
