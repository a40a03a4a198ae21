import {type ContainerEvent, parseContainerEvent} from '../../docker/containers/events.ts';
import {dockerProblem} from '../../docker/docker-problem.ts';
import {superviseProcess} from '../../docker/supervise-process.ts';
import {good} from '../../outcome/outcome.ts';
import type {AdapterClock} from '../../scheduling/back-off.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {LineSplitter} from '../../ssh/line-splitter.ts';
import {safeLine} from '../../text/safe-line.ts';
import {type LogEntry, noLines} from '../log-entry.ts';
import type {LogInput} from '../log-input.ts';
import type {LogLevel} from '../severity.ts';

type DockerEventsOptions = {
  host: HostConnection;
  docker: readonly string[];
  containers: readonly string[];
  /** The time of the oldest wanted event, by this machine's clock. Docker keeps the last few hundred events. */
  since: number;
  /** If false, only the past events are read, and then `ended` is called. */
  follow: boolean;
  clock: AdapterClock;
};

/** The events that pgaf shows. `died` and `remove` are podman's names. The events of `docker exec` are left out as noise. */
const actions = [
  ...['create', 'start', 'restart', 'kill', 'die', 'died', 'stop', 'oom', 'pause', 'unpause'],
  ...['rename', 'destroy', 'remove', 'health_status'],
];

/** Reads Docker's events, such as starts and exits of containers, as a log. The `origin` of an entry is its container. */
export function dockerEventsInput({host, docker, containers, since, follow, clock}: DockerEventsOptions): LogInput {
  const filters = [
    'type=container',
    ...actions.map(action => `event=${action}`),
    ...containers.map(name => `container=${name}`),
  ];
  return {
    name: 'Docker',
    host: host.name,
    start(listener) {
      let newest: number | undefined;
      /** The last lines that were emitted. They arrive again after a lost connection, and are then skipped. */
      let emitted: readonly string[] = [];
      const splitter = new LineSplitter(
        lines => {
          for (const line of lines) {
            const entry = emitted.includes(line) ? undefined : readDockerEvent(line);
            if (entry === undefined) continue;
            newest = entry.order;
            emitted = [...emitted.slice(-100), line];
            listener.entry(entry);
          }
        },
        {maxLineLength: 1024 * 1024},
      );
      const kept = superviseProcess({
        host,
        clock,
        argv: async () => {
          const begin =
            newest === undefined ? `${Math.ceil((clock.now() - since) / 1000)}s` : `${Math.floor(newest / 1000)}`;
          const options = filters.flatMap(filter => ['--filter', filter]);
          const times = ['--since', begin, ...(follow ? [] : ['--until', '0s'])];
          return good([...docker, 'events', ...times, ...options, '--format', '{{json .}}']);
        },
        deadlineMs: 10_000,
        settledAfterMs: 5000,
        started: process => process.stdout.on('data', (chunk: Buffer) => splitter.push(chunk)),
        ended({exitCode, stderr, problem}) {
          // Report no problem while following, because the container logs already report why the host cannot be read.
          if (follow) return splitter.reset();
          splitter.end();
          kept.close();
          const failure = {exitCode, stderr, host: host.name, docker};
          return listener.ended(problem ?? (exitCode === 0 ? undefined : dockerProblem(failure)));
        },
      });
      const nothing = () => undefined;
      return {settle: nothing, pause: nothing, resume: nothing, retryNow: kept.retryNow, close: kept.close};
    },
  };
}

/** Parses a line of `docker events --format '{{json .}}'`, from Docker or podman. Returns undefined for any other line. */
export function readDockerEvent(line: string): LogEntry | undefined {
  const event = parseContainerEvent(line);
  if (event === undefined) return undefined;
  const {at, container} = event;
  const [level, description] = meaningOf(event);
  const message = safeLine(description);
  return {
    at,
    order: at,
    severity: null,
    level,
    pid: null,
    component: 'docker',
    message,
    text: message,
    lines: noLines,
    origin: safeLine(container),
  };
}

/** Begins the message of every event, so that the name of the container can be put after it. */
export const eventSubject = 'container';

function meaningOf({action, exitCode, signal}: ContainerEvent): readonly [level: LogLevel, message: string] {
  switch (action) {
    case 'create':
      return ['info', `${eventSubject} created`];
    case 'start':
      return ['info', `${eventSubject} started`];
    case 'kill':
      return [
        'warning',
        signal === undefined ? `${eventSubject} gets a signal` : `${eventSubject} gets signal ${signal}`,
      ];
    case 'die':
      // Exit status 143 means SIGTERM: somebody asked the container to stop.
      return [
        exitCode === 0 ? 'info' : exitCode === 143 ? 'warning' : 'error',
        `${eventSubject} ended with exit status ${exitCode ?? '?'}`,
      ];
    case 'oom':
      return ['error', `${eventSubject} has no memory left`];
    case 'stop':
      return ['info', `${eventSubject} stopped`];
    case 'restart':
      return ['info', `${eventSubject} restarted`];
    case 'unpause':
      return ['info', `${eventSubject} is no longer paused`];
    case 'pause':
      return ['warning', `${eventSubject} paused`];
    case 'destroy':
      return ['warning', `${eventSubject} removed`];
    default:
      return [action.includes('unhealthy') ? 'warning' : 'info', `${eventSubject}: ${action.replace('_', ' ')}`];
  }
}
