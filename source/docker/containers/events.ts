import type {Container} from '../../cluster/snapshot.ts';
import {good, type Outcome} from '../../outcome/outcome.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {parseJson, record} from '../../text/json.ts';
import {dockerOutput} from '../docker-problem.ts';

/** A Docker event of a container. `at` is in milliseconds since 1970, by the clock of the container's host. */
export type ContainerEvent = {
  at: number;
  container: string;
  /** Docker's name for the event: `start`, `die`, `oom`, `pause`, ... */
  action: string;
  exitCode?: number;
  /** The number of the signal, for a `kill` event. */
  signal?: string;
};

/** Parses a line of `docker events --format '{{json .}}'`; undefined if it is not a container event. Podman has other names for the fields. */
export function parseContainerEvent(line: string): ContainerEvent | undefined {
  const event = record(parseJson(line));
  const attributes = record(record(event.Actor).Attributes ?? event.Attributes);
  const container = attributes.name ?? event.Name;
  const action = event.Action ?? event.Status ?? event.status;
  const at = timeOf(event);
  if (typeof container !== 'string' || typeof action !== 'string' || at === undefined) return undefined;
  if ((event.Type ?? 'container') !== 'container') return undefined;
  const exitCode = Number(attributes.exitCode ?? attributes.containerExitCode ?? event.ContainerExitCode);
  const name = podmanActions[action] ?? action;
  const {signal} = attributes;
  return {
    at,
    container,
    action: name,
    ...(name === 'die' && Number.isInteger(exitCode) ? {exitCode} : {}),
    ...(name === 'kill' && signal !== undefined ? {signal: String(signal)} : {}),
  };
}

const podmanActions: Readonly<Record<string, string>> = {died: 'die', remove: 'destroy'};

function timeOf({timeNano, time, Time}: Readonly<Record<string, unknown>>): number | undefined {
  if (typeof timeNano === 'number') return Math.round(timeNano / 1_000_000);
  if (typeof time === 'number') return time * 1000;
  const parsed = typeof Time === 'string' ? Date.parse(Time) : Number.NaN;
  return Number.isNaN(parsed) ? undefined : parsed;
}

/** The last start and the last exit of a container, from `docker inspect`. Used when Docker has forgotten the events. */
export function lastEventsOf(container: Container): readonly ContainerEvent[] {
  const {name, startedAt, finishedAt, exitCode, state} = container;
  const end = finishedAt === undefined ? [] : [{at: finishedAt, container: name, action: 'die'}];
  const ended = end.map(event => (exitCode === undefined || state === 'running' ? event : {...event, exitCode}));
  const start = startedAt === undefined ? [] : [{at: startedAt, container: name, action: 'start'}];
  return [...ended, ...start].sort((one, other) => one.at - other.at);
}

/** The events to read. Docker keeps only its last 256 events, and each `docker exec` causes three. */
const wanted = ['start', 'die', 'died', 'oom', 'pause', 'unpause', 'destroy', 'remove'];

/** Reads the container events that Docker on a host still has, oldest first. */
export async function readContainerEvents(
  host: HostConnection,
  docker: readonly string[],
  seconds: number,
  options: {deadlineMs: number; signal?: AbortSignal},
): Promise<Outcome<readonly ContainerEvent[]>> {
  const filters = ['type=container', ...wanted.map(name => `event=${name}`)].flatMap(each => ['--filter', each]);
  const times = ['--since', `${Math.ceil(seconds)}s`, '--until', '0s'];
  const outcome = await host.run([...docker, 'events', ...times, ...filters, '--format', '{{json .}}'], options);
  const output = dockerOutput(outcome, {host: host.name, docker});
  return output.ok ? good(output.value.split('\n').flatMap(line => parseContainerEvent(line) ?? [])) : output;
}
