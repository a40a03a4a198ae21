import {bad, type Outcome, type Problem} from '../../cluster/problem.ts';
import {askIdentity, identityInside} from '../../docker/identify.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {monitorStatements} from '../statements.ts';
import type {MonitorConnection, MonitorContainer, Way} from './attempt.ts';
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

/** `answers`: the host that the monitor answers, although it does not let pgaf in from there. */
export type ThroughOthers =
  | {ok: true; value: {connection: MonitorConnection; way: Way}}
  | {ok: false; answers: string | undefined};

/** What keepers have said of their monitor, by host: a monitor that is down for long is tried again and again. Holds passwords. */
export type KeeperAnswers = Map<string, Partial<ConnectionTarget>>;

/** Tries one way; certificates are in that container. */
type Connect = (files: MonitorContainer, way: Way) => Promise<Outcome<MonitorConnection>>;

const mostHosts = 3;
const tunnelMs = 2000;

/** Connects to the monitor's port as the data nodes do, through their hosts, all at once. The first that gets there counts. */
export function connectThroughOthers(
  others: readonly OtherHost[],
  plain: Omit<Way, 'route'>,
  connect: Connect,
  answered: KeeperAnswers,
): Promise<ThroughOthers> {
  const {promise, resolve} = Promise.withResolvers<ThroughOthers>();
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

/** At the address that the keeper has for the monitor, with the password that it has; then at the address of the configuration. */
async function connectThrough(
  other: OtherHost,
  plain: Omit<Way, 'route'>,
  connect: Connect,
  answered: KeeperAnswers,
): Promise<Outcome<{connection: MonitorConnection; way: Way}>> {
  const {host} = other;
  const route = otherRoute(host, tunnelMs);
  const known = answered.get(host.name) ?? (await askKeeper(other));
  if (known !== undefined) answered.set(host.name, known);
  const configured: Way = {...plain, route, password: plain.password ?? known?.password};
  const registered: Way = {
    ...configured,
    address: known?.host ?? plain.address,
    port: known?.port ?? plain.port,
    tls: {mode: known?.sslMode ?? plain.tls.mode, rootCertificatePath: known?.sslRootCert, name: known?.host},
  };
  const first = await connect(other, registered);
  if (first.ok) return {ok: true, value: {connection: first.value, way: registered}};
  if (first.problem.kind === 'monitor-authentication') answered.delete(host.name);
  const isSame = registered.address === configured.address && registered.port === configured.port;
  // A machine that is off has no other address either.
  if (isSame || first.problem.kind === 'timeout' || isAnswer(first.problem)) return first;
  const second = await connect(other, configured);
  if (!second.ok) return second;
  if (await knowsNode(second.value, other)) return {ok: true, value: {connection: second.value, way: configured}};
  await second.value.close();
  return bad('monitor-unknown', `${second.value.where} is the monitor of another cluster`);
}

/** Whether a monitor is that of this data node. The port of the configuration may lead to another one; the keeper's own address does not. */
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

/** The server itself has said something. */
function isAnswer({kind}: Problem): boolean {
  return ['monitor-authentication', 'monitor-tls', 'monitor-schema', 'postgres-down', 'query'].includes(kind);
}
