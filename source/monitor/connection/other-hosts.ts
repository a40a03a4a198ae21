import {askIdentity, identityInside} from '../../docker/pg-autoctl/identify.ts';
import {bad, type Outcome, type Problem} from '../../outcome/outcome.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {monitorStatements} from '../statements.ts';
import type {MonitorConnection, MonitorContainer, MonitorRoute} from './attempt.ts';
import type {ConnectionTarget} from './connection-string.ts';
import {credentialsOfKeeper, passwordInContainer} from './credentials.ts';
import {otherRoute} from './routes.ts';

/** The container of a data node, whose keeper reports to the monitor. */
export type OtherHost = {
  host: HostConnection;
  docker: readonly string[];
  container: string;
  pgdata?: string | undefined;
};

/** The result of connecting through the other hosts. `answers` names a host through which the monitor answered, but refused the login. */
export type RelayedConnection =
  {ok: true; value: {connection: MonitorConnection; way: MonitorRoute}} | {ok: false; answers: string | undefined};

/** The monitor's address and password as each host's keeper has them. Cached, because a monitor that is down is retried many times. */
export type NodeMonitorSettings = Map<string, Partial<ConnectionTarget>>;

/** Tries one way to the monitor. `files` is the container from which certificates are read. */
type Connect = (files: MonitorContainer, way: MonitorRoute) => Promise<Outcome<MonitorConnection>>;

const mostHosts = 3;
const tunnelMs = 2000;

/** Connects to the monitor's port through the hosts of the data nodes, all in parallel. The first connection wins. */
export function connectThroughOthers(
  others: readonly OtherHost[],
  plain: Omit<MonitorRoute, 'route'>,
  connect: Connect,
  answered: NodeMonitorSettings,
): Promise<RelayedConnection> {
  const {promise, resolve} = Promise.withResolvers<RelayedConnection>();
  let isOver = false;
  let answers: string | undefined;
  const attempts = others.slice(0, mostHosts).map(async other => {
    const found = await connectThrough(other, plain, connect, answered);
    if (!found.ok) {
      if (isAnswer(found.problem)) answers ??= other.host.name;
    } else if (isOver) {
      await found.value.connection.close();
    } else {
      isOver = true;
      resolve(found);
    }
  });
  void Promise.all(attempts).then(() => resolve({ok: false, answers}));
  return promise;
}

/** Connects through one host: first to the monitor's address that the keeper has, with its password, then to the configured address. */
async function connectThrough(
  other: OtherHost,
  plain: Omit<MonitorRoute, 'route'>,
  connect: Connect,
  answered: NodeMonitorSettings,
): Promise<Outcome<{connection: MonitorConnection; way: MonitorRoute}>> {
  const {host} = other;
  const route = otherRoute(host, tunnelMs);
  const known = answered.get(host.name) ?? (await askKeeper(other));
  if (known !== undefined) answered.set(host.name, known);
  const configured: MonitorRoute = {...plain, route, password: plain.password ?? known?.password};
  const registered: MonitorRoute = {
    ...configured,
    address: known?.host ?? plain.address,
    port: known?.port ?? plain.port,
    tls: {mode: known?.sslMode ?? plain.tls.mode, rootCertificatePath: known?.sslRootCert, name: known?.host},
  };
  const first = await connect(other, registered);
  if (first.ok) return {ok: true, value: {connection: first.value, way: registered}};
  if (first.problem.kind === 'monitor-authentication') answered.delete(host.name);
  const isSame = registered.address === configured.address && registered.port === configured.port;
  // After a timeout the machine is probably off, so its other address is not tried.
  if (isSame || first.problem.kind === 'timeout' || isAnswer(first.problem)) return first;
  const second = await connect(other, configured);
  if (!second.ok) return second;
  if (await knowsNode(second.value, other)) return {ok: true, value: {connection: second.value, way: configured}};
  await second.value.close();
  return bad('monitor-unknown', `${second.value.where} is the monitor of another cluster`);
}

/** Whether a monitor knows this data node. The configured port may lead to another cluster's monitor, unlike the address that the keeper uses. */
async function knowsNode({client}: MonitorConnection, {host, docker, container}: OtherHost): Promise<boolean> {
  const identity = await askIdentity(host, container, identityInside(docker, container));
  if (!identity.ok || identity.value.nodeId === undefined) return true;
  const {nodeId, systemIdentifier} = identity.value;
  try {
    const {rows} = await client.query<{system: string | null}>(monitorStatements.nodeIdentity, [nodeId]);
    return rows.some(({system}) => system === null || system === systemIdentifier);
  } catch {
    return false;
  }
}

async function askKeeper({host, docker, container, pgdata}: OtherHost): Promise<Partial<ConnectionTarget> | undefined> {
  const target = await credentialsOfKeeper(host, docker, container, pgdata);
  if (!target.ok) return undefined;
  return {...target.value, password: target.value.password ?? (await passwordInContainer(host, docker, container))};
}

/** Whether a problem comes from the monitor's server itself, which proves that the server was reached. */
function isAnswer({kind}: Problem): boolean {
  return ['monitor-authentication', 'monitor-tls', 'monitor-schema', 'postgres-down', 'query'].includes(kind);
}
