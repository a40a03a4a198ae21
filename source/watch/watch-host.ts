import {current, failed, problemOf, type Sample} from '../cluster/sample.ts';
import type {Container, HostSnapshot, NodeIdentity, PostgresReading} from '../cluster/snapshot.ts';
import type {HostConfiguration} from '../config/configuration.ts';
import {type DiskWatch, watchDisk} from '../docker/container-disk.ts';
import {watchContainers} from '../docker/docker.ts';
import {identify} from '../docker/identify.ts';
import {watchMachine} from '../docker/machine-load.ts';
import {watchRouter} from '../docker/router-status.ts';
import {searchOwners} from '../docker/search-owners.ts';
import {watchPostgres} from '../postgres/postgres.ts';
import {readNodeOnce} from '../postgres/read-node.ts';
import {watchServerErrors} from '../postgres/server-errors.ts';
import {type SetupWatch, watchSetup} from '../postgres/setup/watch-setup.ts';
import type {PollSchedule} from '../scheduling/poll-schedule.ts';
import type {Slots} from '../scheduling/slots.ts';
import type {HostConnection} from '../ssh/host-connection.ts';
import {openHost} from '../ssh/keep-connected.ts';
import type {CollectorEnvironment} from './collector.ts';
import {placesIn} from './first-snapshot.ts';
import {followNames} from './follow-names.ts';
import type {HeadStart} from './head-start.ts';
import {type HostSessions, hostSessions} from './watch-host-sessions.ts';

type WatchedHost = {
  configuration: HostConfiguration;
  connection: HostConnection;
  sessions: HostSessions;
  refresh(): void;
  /** Resolves when the setup of the host's containers has been read again. */
  readSetup(): Promise<unknown>;
  /** Resolves when the load of the VM has been measured, or that has failed. */
  readMachine(): Promise<void>;
  /** Reads the container's identity again. Call this when the monitor's set of nodes has changed, as the container may be another node now. */
  identifyAgain(): void;
  stop(): void;
};

/** Connects to a host and watches its containers and its node, as soon as the monitor has had its head start. */
export function watchHost(
  configuration: HostConfiguration,
  environment: CollectorEnvironment & {turns: Slots; schedule: PollSchedule},
  monitorFirst: HeadStart,
  change: (more: Partial<HostSnapshot>) => void,
): WatchedHost {
  const connection = openHost(configuration.ssh, {
    ...environment,
    ...(configuration.monitor === undefined
      ? {begin: monitorFirst.forConnections}
      : {reached: () => monitorFirst.hostReached()}),
  });
  const answered = Promise.withResolvers<void>();
  const unsubscribe = connection.subscribe(() => {
    const link = connection.link();
    if (link !== undefined) answered.resolve();
    if (configuration.monitor !== undefined && link !== undefined)
      monitorFirst.hostAnswered(current(link) !== undefined);
    change({link});
  });
  const watches: {refresh(): void; close(): void; readAgain?(): Promise<void>}[] = [];
  const {docker, node, monitor, router} = configuration;
  const sessions = hostSessions(change);
  const machine = watchMachine(connection, environment, sample => change({machine: sample}));
  /** Whether the node's psql reports the load of the VM, or is about to. */
  let hasPsql = node !== undefined && node.unclear === undefined;
  const monitorOptions = () =>
    monitor && {host: connection, docker, container: monitor.container, port: monitor.port, clock: environment};
  const pgdataIn = (container: string) => (container === node?.container ? node.pgdata : undefined);
  const onDisk = (container: string, listener: Parameters<typeof watchDisk>[1]) => {
    const pgdata = pgdataIn(container);
    const disk = watchDisk({host: connection, docker, container, pgdata, clock: environment}, listener);
    watches.push(disk);
    return disk;
  };
  const watchMonitorContainer = () => {
    const options = monitorOptions();
    if (options === undefined) return;
    onDisk(options.container, sample => change({monitorDisk: sample}));
    watches.push(watchSetup(options, sample => change({monitorSetup: sample})));
  };
  let closed = false;
  const onIdentity = (value: NodeIdentity) =>
    change({identity: {value, at: environment.now(), source: `files of ${node?.container}@${configuration.name}`}});
  const startIdentifier = () =>
    node === undefined || node.unclear !== undefined
      ? undefined
      : identify({host: connection, docker, container: node.container}, environment, onIdentity);
  let identifier = startIdentifier();
  const names = followNames(connection, docker, [node ?? [], monitor ?? []].flat(), () => {
    if (closed) return;
    identifier?.close();
    for (const each of watches.splice(0)) each.close();
    identifier = startIdentifier();
    change(placesIn(configuration));
    watch();
  });
  let routing: {close(): void} | undefined;
  const followRouter = (containers: readonly Container[]) => {
    const container = containers.find(({name, state}) => name === router?.container && state === 'running')?.name;
    if (container !== undefined)
      routing ??= watchRouter({host: connection, docker, container}, environment, sample => change({routing: sample}));
    else if (routing !== undefined) {
      routing.close();
      routing = undefined;
      change({routing: undefined});
    }
  };
  const watch = () => {
    const owners = searchOwners(connection, docker, [node ?? [], monitor ?? []].flat());
    const onContainers = (sample: Sample<readonly Container[]>) => {
      change({containers: sample});
      const present = current(sample);
      identifier?.see(present ?? []);
      if (present === undefined) return;
      followRouter(present);
      void names.see(present);
    };
    const containers = watchContainers(connection, docker, onContainers, environment, owners, environment.once);
    watches.push(containers);
    sessions.use({monitor: monitorOptions()});
    if (node === undefined) return watchMonitorContainer();
    const {container, port, unclear} = node;
    if (unclear !== undefined) {
      const at = environment.now();
      change({
        postgres: failed(undefined, unclear, at, 'configuration'),
        nodeDisk: failed(undefined, unclear, at, 'configuration'),
        nodeSetup: failed(undefined, unclear, at, 'configuration'),
      });
      return watchMonitorContainer();
    }
    const options = {host: connection, docker, container, port, pgdata: node.pgdata, clock: environment};
    const onOwnIdentity = (identity: NodeIdentity) => {
      identifier?.heard();
      onIdentity(identity);
    };
    if (environment.once === true) {
      const nodeRead = readNodeOnce(options, {
        identity: onOwnIdentity,
        postgres: sample => change({postgres: sample}),
        seldom: sample => change({seldom: sample}),
        setup: sample => change({nodeSetup: sample}),
        errors: sample => change({serverErrors: sample}),
        disk: sample => change({nodeDisk: sample}),
      });
      watches.push({...nodeRead, refresh: () => undefined});
      return watchMonitorContainer();
    }
    const errors = watchServerErrors(options, sample => change({serverErrors: sample}));
    let isFirst = true;
    let isUp = false;
    let isSilent = false;
    let wasDown = false;
    let nodeDisk: DiskWatch | undefined;
    let setup: SetupWatch | undefined;
    const onPostgres = (sample: Sample<PostgresReading>) => {
      change({postgres: sample});
      errors.see(sample);
      // When PostgreSQL is back, read the container's memory counters, which show whether the kernel had killed it.
      if (wasDown && current(sample) !== undefined) nodeDisk?.refresh();
      wasDown = problemOf(sample)?.kind === 'postgres-down';
      if (isUp && problemOf(sample)?.kind === 'postgres-down') setup?.seeStop();
      isUp = current(sample) !== undefined;
      hasPsql = isUp;
      const wasSilent = isSilent;
      isSilent = problemOf(sample)?.kind === 'timeout';
      // If psql times out, check Docker too. A hung Docker daemon blocks psql and sends no event.
      if (isSilent && !wasSilent) containers.refresh();
      if (!isFirst || closed) return;
      isFirst = false;
      // Read the disk and the setup only after psql's first answer, which the node table needs sooner.
      nodeDisk = onDisk(container, each => change({nodeDisk: each}));
      setup = watchSetup(options, each => change({nodeSetup: each}));
      watches.push(setup);
      watchMonitorContainer();
    };
    const postgres = watchPostgres({...options, schedule: environment.schedule}, onPostgres, {
      identity: onOwnIdentity,
      space: space => nodeDisk?.see(space),
      machine: machine.see,
      killed: () => nodeDisk?.refresh(),
      seldom: sample => {
        change({seldom: sample});
        setup?.see(current(sample)?.setupStamp ?? '');
      },
    });
    watches.push(postgres, errors);
    sessions.use({node: {options, psql: postgres}, monitor: monitorOptions()});
  };
  // Start the watchers only after the first attempt to connect. With hundreds of hosts, their commands could time out before this host's turn.
  void Promise.all([monitorFirst.forCommands, answered.promise]).then(([isOver]) => {
    if (isOver || closed) return;
    watch();
    if (environment.once !== true) machine.poll(() => !hasPsql && current(connection.link()) !== undefined);
  });
  return {
    configuration,
    connection,
    sessions,
    refresh() {
      for (const each of watches) each.refresh();
    },
    readSetup: () => Promise.all(watches.map(each => each.readAgain?.())),
    readMachine: async () => (current(connection.link()) === undefined ? undefined : machine.read()),
    identifyAgain: () => identifier?.again(),
    stop() {
      closed = true;
      unsubscribe();
      sessions.use({});
      machine.close();
      routing?.close();
      identifier?.close();
      for (const each of watches) each.close();
    },
  };
}
