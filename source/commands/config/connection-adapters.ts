import {bad, good, type Outcome} from '../../cluster/problem.ts';
import {problemOf, type Sample} from '../../cluster/sample.ts';
import type {Container, MonitorReading, NodeIdentity, PostgresReading} from '../../cluster/snapshot.ts';
import type {HostConfiguration} from '../../config/configuration.ts';
import {containers} from '../../docker/docker.ts';
import {askIdentity, identityInside, identityOutside} from '../../docker/identify.ts';
import {watchMonitor} from '../../monitor/monitor.ts';
import {watchPostgres} from '../../postgres/postgres.ts';
import type {Ask} from '../../ssh/ask.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import type {HostSettings} from '../../ssh/host-settings.ts';
import {openHost} from '../../ssh/keep-connected.ts';
import {monitorOptions} from '../../watch/monitor-options.ts';
import {type ContainerRole, containerRole} from './container-role.ts';

/** The ways to the outside that `config check` and `config init` try, each once; nothing throws. */
export type ConnectionAdapters = {
  open(settings: HostSettings): HostConnection;
  containers(connection: HostConnection, docker: readonly string[]): Promise<Outcome<readonly Container[]>>;
  /** psql in the container of the host's node. */
  postgres(connection: HostConnection, host: HostConfiguration): Promise<Outcome<PostgresReading>>;
  /** Which node a container is, by its own files. `stopped`: it does not run, and its files are read from outside. */
  identity(
    connection: HostConnection,
    docker: readonly string[],
    container: string,
    stopped?: Container,
  ): Promise<Outcome<NodeIdentity>>;
  /** The port of the host that leads to this port of a container; undefined: there is none. */
  publishedPort(
    connection: HostConnection,
    docker: readonly string[],
    container: string,
    port: number,
  ): Promise<number | undefined>;
  /** What pg_autoctl in a container says it is; undefined: it does not say. */
  role(connection: HostConnection, docker: readonly string[], container: string): Promise<ContainerRole | undefined>;
  /** The monitor's database, and at which port it was found (pg_autoctl in its container knows better than the configuration). */
  monitor(connection: HostConnection, host: HostConfiguration, formation: string): Promise<Outcome<FoundMonitor>>;
};

/** `way`: how it was reached, where that is not its port on the host. */
type FoundMonitor = {reading: MonitorReading; port: number | undefined; way?: string | undefined};

const firstSampleMs = 15_000;

/** The real ones. `ask` answers what ssh wants to know. */
export function connectionAdapters(ask: Ask): ConnectionAdapters {
  const clock = {now: Date.now, random: Math.random};
  return {
    open: settings => openHost(settings, {ask, ...clock}),
    containers: (connection, docker) => containers(connection, docker),
    identity: (connection, docker, container, stopped) =>
      askIdentity(
        connection,
        container,
        stopped === undefined
          ? identityInside(docker, container)
          : identityOutside(docker, container, stopped.making?.dataDirectory),
      ),
    publishedPort,
    role: containerRole,
    postgres(connection, {node, docker}) {
      if (node === undefined) return Promise.resolve(bad('configuration', 'there is no node on this host'));
      return firstSample(`psql in ${node.container}`, listener =>
        watchPostgres({host: connection, docker, ...node, clock}, listener),
      );
    },
    async monitor(connection, configuration, formation) {
      const options = monitorOptions({configuration, connection}, [], {formation}, clock);
      if (options === undefined) return bad('configuration', 'there is no monitor on this host');
      let where = '';
      const reading = await firstSample<MonitorReading>(`the monitor in ${options.container}`, listener =>
        watchMonitor(options, update => {
          where = update.reading.source;
          listener(update.reading);
        }),
      );
      const way = /, (through .*)$/.exec(where)?.[1];
      return reading.ok ? good({reading: reading.value, port: portAtTheEnd(where), way}) : reading;
    },
  };
}

function portAtTheEnd(where: string): number | undefined {
  const digits = /:(\d+)$/.exec(where)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** The first thing that a watcher says, good or bad; then it is closed. */
async function firstSample<T>(
  what: string,
  watch: (listener: (sample: Sample<T>) => void) => {close(): void | Promise<void>},
): Promise<Outcome<T>> {
  const {promise, resolve} = Promise.withResolvers<Outcome<T>>();
  const watcher = watch(sample => {
    const problem = problemOf(sample);
    if (problem !== undefined) resolve({ok: false, problem});
    else if ('value' in sample) resolve({ok: true, value: sample.value});
  });
  const deadline = setTimeout(
    () =>
      resolve(
        bad('timeout', `${what} does not answer`, {
          remedy: 'look at its host: is it overloaded?',
        }),
      ),
    firstSampleMs,
  );
  const outcome = await promise;
  clearTimeout(deadline);
  await watcher.close();
  return outcome;
}

const deadlineMs = 8000;

/** Asks Docker which port of the host leads to this port of a container; undefined: none, as with host networking. */
async function publishedPort(
  host: HostConnection,
  docker: readonly string[],
  container: string,
  port: number,
): Promise<number | undefined> {
  const outcome = await host.run([...docker, 'port', container, `${port}/tcp`], {deadlineMs});
  if (!outcome.ok || outcome.value.exitCode !== 0) return undefined;
  const published = /:(\d+)\s*$/m.exec(outcome.value.stdout)?.[1];
  return published === undefined ? undefined : Number(published);
}
