import type {AuditEntry} from '../../audit/audit-entries.ts';
import type {Assessment} from '../../cluster/assessment.ts';
import {current, latest, problemOf} from '../../cluster/sample.ts';
import {monitorName} from '../../cluster/setup/flaws.ts';
import type {HostSnapshot, Snapshot} from '../../cluster/snapshot.ts';
import {dockerOn} from '../../docker/container-command.ts';
import {type ContainerEvent, lastEventsOf, readContainerEvents} from '../../docker/containers/events.ts';
import {type KeeperState, readKeeperState} from '../../docker/pg-autoctl/keeper-state.ts';
import type {LogEntry} from '../../logs/log-entry.ts';
import {dockerLogInput, postgresLogInput} from '../../logs/sources/container-inputs.ts';
import type {Problem} from '../../outcome/outcome.ts';
import type {AdapterClock} from '../../scheduling/back-off.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {type ClockConverter, clocksOf} from '../timeline/clocks.ts';
import type {NamedContainerEvent} from '../timeline/container-facts.ts';
import type {TimelineSources} from '../timeline/event-timeline.ts';
import type {NamedEntry} from '../timeline/log-facts.ts';
import {readLog} from './read-log.ts';

export type SourceOptions = {
  snapshot: Snapshot;
  assessment: Assessment;
  host(name: string): HostConnection | undefined;
  /** The command that runs Docker on each host, by host name. */
  docker: ReadonlyMap<string, readonly string[]>;
  audit: readonly AuditEntry[];
  /** How many seconds of the past to read. */
  seconds: number;
  /** The deadline for all sources. A source that has not answered by then is listed as missing. */
  deadlineMs: number;
  clock: AdapterClock;
};

/** Something that could not be read: `the log of pg_node1 on vm1`. */
export type UnreadSource = {what: string; problem: Problem};

export type IncidentSources = {
  sources: Required<Omit<TimelineSources, 'facts' | 'gaps' | 'hosts' | 'restarts'>>;
  /** The state file of each node's pg_autoctl, by node name. */
  keepers: ReadonlyMap<string, KeeperState>;
  missing: readonly UnreadSource[];
  /** The current time and the start of the timeline, both by the timeline's clock. */
  now: number;
  since: number;
};

/** The number of lines that are read of each log. */
const mostLines = 3000;

/** The result of reading one source. Each source delivers its result separately. */
export type SourceResult = {
  containers?: readonly NamedContainerEvent[];
  logs?: readonly NamedEntry[];
  keepers?: readonly (readonly [string, KeeperState])[];
  missing?: readonly UnreadSource[];
};

/** Reads the logs and events of an incident from all hosts at the same time. It changes nothing there, and limits how many lines it reads. */
export async function readSources(options: SourceOptions): Promise<IncidentSources> {
  const {seconds, audit} = options;
  const pieces = await Promise.all(readPieces(options).map(({piece}) => piece));
  const known = knownSources(options);
  return {
    sources: {
      events: known.events,
      containers: withRemembered(
        pieces.flatMap(({containers = []}) => containers),
        known.containers,
      ),
      logs: pieces.flatMap(({logs = []}) => logs),
      audit: correctedAudit(audit, options.snapshot),
    },
    keepers: new Map(pieces.flatMap(({keepers = []}) => keepers)),
    missing: pieces.flatMap(({missing = []}) => missing),
    now: known.now,
    since: known.now - seconds * 1000,
  };
}

/** The sources of the timeline that a snapshot already has: the monitor's events, and the last start and end of each container. */
export function knownSources({snapshot, assessment, clock}: Pick<SourceOptions, 'snapshot' | 'assessment' | 'clock'>) {
  const clocks = clocksOf(snapshot);
  const monitorHost = snapshot.hosts.find(host => host.monitor !== undefined)?.name ?? '';
  return {
    events: snapshot.events.map(event => ({...event, at: clocks.ofHost(monitorHost, event.at)})),
    containers: snapshot.hosts.flatMap(host => rememberedEvents(host, clocks, assessment)),
    now: clocks.ofThisMachine(clock.now()),
  };
}

/** Converts the times of the audit log from the local clock to the timeline's clock. */
export function correctedAudit(audit: readonly AuditEntry[], snapshot: Snapshot): readonly AuditEntry[] {
  const {ofThisMachine} = clocksOf(snapshot);
  return audit.map(({line, ended}) => {
    const time = new Date(ofThisMachine(Date.parse(line.at)));
    return {line: Number.isNaN(time.getTime()) ? line : {...line, at: time.toISOString()}, ended};
  });
}

/** Merges Docker's events with the last start and exit that `docker inspect` shows for each container, oldest first. */
export function withRemembered(
  reported: readonly NamedContainerEvent[],
  remembered: readonly NamedContainerEvent[],
): readonly NamedContainerEvent[] {
  const others = remembered.filter(each => !reported.some(event => isSame(event, each)));
  return [...reported, ...others].sort((one, other) => one.event.at - other.event.at);
}

/** A source that is being read. `what` names it, such as `the log of pg_node1 on vm1`. */
type PieceToCome = {what: string; piece: Promise<SourceResult>};

/** Starts reading the sources of every reachable host. Each promise resolves with its result, or with what is missing. */
export function readPieces(options: Omit<SourceOptions, 'audit'>): readonly PieceToCome[] {
  const clocks = clocksOf(options.snapshot);
  return options.snapshot.hosts.flatMap(host => {
    const connection = options.host(host.name);
    if (connection === undefined) return [];
    const problem = problemOf(host.link);
    if (problem !== undefined) {
      const what = everythingOn(host);
      return [{what, piece: Promise.resolve({missing: [{what, problem}]})}];
    }
    if (current(host.link) === undefined) return [];
    return piecesOf(host, connection, clocks, options);
  });
}

/** The entry in the list of missing sources for a host that pgaf does not reach. */
export function everythingOn({name}: Pick<HostSnapshot, 'name'>): string {
  return `everything on ${name}`;
}

function piecesOf(
  host: HostSnapshot,
  connection: HostConnection,
  clocks: ClockConverter,
  options: Omit<SourceOptions, 'audit'>,
): readonly PieceToCome[] {
  const {deadlineMs, seconds, clock} = options;
  const docker = dockerOn(options.docker, host.name);
  const known = current(host.containers) ?? [];
  const nameOf = namesOn(host, options.assessment);
  const since = clock.now() - seconds * 1000;
  const own = [...new Set([host.node?.container, host.monitor?.container])];
  const there = known.filter(({name}) => own.includes(name));
  const node = there.find(({name, state}) => name === host.node?.container && state === 'running');
  const events = `the events of Docker on ${host.name}`;
  return [
    {
      what: events,
      piece: readContainerEvents(connection, docker, seconds, {deadlineMs}).then(read =>
        read.ok
          ? {containers: read.value.flatMap(event => named(event, host, clocks, nameOf))}
          : {missing: [{what: events, problem: read.problem}]},
      ),
    },
    ...(node === undefined
      ? []
      : [
          {
            what: `the state file in ${node.name} on ${host.name}`,
            piece: readKeeperState(connection, docker, node, {deadlineMs}).then((keeper): SourceResult => {
              const name = nameOf(node.name);
              return keeper.ok && name !== undefined ? {keepers: [[name, keeper.value]]} : {};
            }),
          },
        ]),
    ...there.flatMap(({name: container}) => {
      const more = {host: connection, docker, container, follow: false, tail: mostLines, clock};
      const inputs = [
        {what: `the log of ${container} on ${host.name}`, input: dockerLogInput({...more, since})},
        {
          what: `the log of PostgreSQL in ${container} on ${host.name}`,
          input: postgresLogInput({...more, onlyLastWords: true}),
        },
      ];
      const name = nameOf(container) ?? container;
      return inputs.map(({what, input}) => ({
        what,
        piece: readLog(input, deadlineMs, mostLines).then(
          ({entries, problem}): SourceResult => ({
            logs: entries.map(entry => ({entry: corrected(entry, host, clocks), name})),
            missing: problem === undefined ? [] : [{what, problem}],
          }),
        ),
      }));
    }),
  ];
}

function corrected(entry: LogEntry, {name}: HostSnapshot, clocks: ClockConverter): LogEntry {
  const order = clocks.ofHost(name, entry.order);
  return {...entry, order, at: entry.at === null ? null : clocks.ofHost(name, entry.at)};
}

type NameOf = (container: string) => string | undefined;

/** Returns a function that names the node or the monitor in a container of this host. It returns undefined for any other container. */
function namesOn(host: HostSnapshot, {nodes}: Assessment): NameOf {
  return container =>
    nodes.find(node => node.host === host.name && node.container === container)?.name ??
    (container === host.monitor?.container ? monitorName : undefined);
}

function named(
  event: ContainerEvent,
  host: HostSnapshot,
  clocks: ClockConverter,
  nameOf: NameOf,
): readonly NamedContainerEvent[] {
  const name = nameOf(event.container);
  return name === undefined ? [] : [{name, event: {...event, at: clocks.ofHost(host.name, event.at)}}];
}

/** The last start and exit of each container on a host, even if the host has become unreachable since. */
function rememberedEvents(
  host: HostSnapshot,
  clocks: ClockConverter,
  assessment: Assessment,
): readonly NamedContainerEvent[] {
  const containers = latest(host.containers)?.value ?? [];
  return containers.flatMap(lastEventsOf).flatMap(event => named(event, host, clocks, namesOn(host, assessment)));
}

/** Two equal events of Docker within this time are the same one. Their times can differ by some milliseconds. */
const sameMs = 2000;

function isSame({name, event}: NamedContainerEvent, other: NamedContainerEvent): boolean {
  return name === other.name && event.action === other.event.action && Math.abs(event.at - other.event.at) < sameMs;
}
