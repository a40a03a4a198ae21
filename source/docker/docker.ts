import {current, failed, problemOf, type Sample} from '../cluster/sample.ts';
import type {Container} from '../cluster/snapshot.ts';
import {good, type Outcome} from '../outcome/outcome.ts';
import type {AdapterClock} from '../scheduling/back-off.ts';
import type {CommandResult, HostConnection} from '../ssh/host-connection.ts';
import {byName, inspectionFormat, parseInspection} from './containers/inspection.ts';
import {searchReasons} from './containers/restart-reason.ts';
import {dockerOutput, dockerProblem, dockerSilent, isNotFoundError} from './docker-problem.ts';
import {pollSamples} from './poll-samples.ts';
import {superviseProcess} from './supervise-process.ts';

/** The most containers in one `docker inspect`. A command line has space for 128 kB, and an id takes 65 bytes. */
const inspectedAtOnce = 500;

/** Every container of a host, stopped ones too, sorted by name. */
export async function containers(
  host: HostConnection,
  docker: readonly string[],
  options: {deadlineMs?: number; signal?: AbortSignal} = {},
): Promise<Outcome<Container[]>> {
  const list = dockerOutput(await runDocker(host, docker, ['ps', '--all', '--quiet', '--no-trunc'], options), {
    host: host.name,
    docker,
  });
  if (!list.ok) return list;
  const ids = list.value.split(/\s+/).filter(id => /^[0-9a-f]{12,}$/i.test(id));
  const found: Container[] = [];
  for (let at = 0; at < ids.length; at += inspectedAtOnce) {
    const some = await inspectContainers(host, docker, ids.slice(at, at + inspectedAtOnce), options);
    if (!some.ok) return some;
    found.push(...some.value);
  }
  return good(ids.length > inspectedAtOnce ? found.sort(byName) : found);
}

async function inspectContainers(
  host: HostConnection,
  docker: readonly string[],
  ids: readonly string[],
  options: {deadlineMs?: number; signal?: AbortSignal},
): Promise<Outcome<Container[]>> {
  const inspect = (format: readonly string[]) => runDocker(host, docker, ['inspect', ...format, ...ids], options);
  let inspection = await inspect(['--format', inspectionFormat]);
  // An old podman rejects one field name of the format. Retry without a format, which prints all fields.
  if (inspection.ok && /can't evaluate field|template/i.test(inspection.value.stderr)) inspection = await inspect([]);
  if (!inspection.ok) return inspection;
  const {exitCode, stderr, stdout} = inspection.value;
  // A container removed between the two commands is not a failure.
  const onlyVanished = stderr.trim().split(/\n+/).every(isNotFoundError);
  if (exitCode !== 0 && !onlyVanished)
    return {ok: false, problem: dockerProblem({exitCode, stderr, host: host.name, docker})};
  return good(parseInspection(stdout));
}

/** Whether a container runs at this moment. */
export async function containerRuns(
  host: HostConnection,
  docker: readonly string[],
  container: string,
): Promise<Outcome<boolean>> {
  const outcome = await runDocker(host, docker, ['inspect', '--format', '{{.State.Running}}', container], {});
  const output = dockerOutput(outcome, {host: host.name, docker, container});
  return output.ok ? good(output.value.trim() === 'true') : output;
}

/** The events after which the list of containers is read again. `died` and `remove` are podman's names. */
const eventNames = [
  'create',
  'start',
  'restart',
  'die',
  'died',
  'stop',
  'oom',
  'pause',
  'unpause',
  'rename',
  'update',
  'destroy',
  'remove',
  'health_status',
];

const steadyReadMs = 30_000;
/** The delay between an event and the next listing. Events come in bursts: a restart alone causes five. */
const burstMs = 150;
const settleMs = 1000;

/**
 * Watches a host's containers: reads the list at once, after each burst of `docker events`, when the connection comes back, and every 30 s. Reads
 * never overlap. Failures are reported as samples, and retried with back-off. `owners` adds the user that runs programs in each container. With
 * `once`, only the first list is needed, so `docker events` is not started.
 */
export function watchContainers(
  host: HostConnection,
  docker: readonly string[],
  listener: (sample: Sample<readonly Container[]>) => void,
  clock: AdapterClock,
  owners: (containers: readonly Container[]) => Promise<readonly Container[]> = each => Promise.resolve(each),
  once = false,
): {close(): void; refresh(): void} {
  const source = `docker ${host.name}`;
  const reasons = searchReasons(host, docker, clock.now);
  const poller = pollSamples<readonly Container[]>(
    {
      source,
      clock,
      async read(signal) {
        const list = await containers(host, docker, {signal});
        return list.ok ? good(await owners(await reasons(list.value, signal))) : list;
      },
      restMs: () => steadyReadMs,
      backOff: {firstMs: 500, maxMs: 8000},
    },
    listener,
  );
  const {readWithin} = poller;

  const filters = eventNames.flatMap(name => ['--filter', `event=${name}`]);
  const listen = () =>
    superviseProcess({
      host,
      clock,
      // Only this field exists in every version of Docker and podman: Docker 29 has no `.Status`, podman no `.Action`.
      argv: async () => good([...docker, 'events', '--filter', 'type=container', ...filters, '--format', '{{.Type}}']),
      deadlineMs: 10_000,
      settledAfterMs: 5000,
      started: process => {
        process.stdout.on('data', () => readWithin(burstMs));
        // Read again, because events between the last read and the start of this stream were missed.
        readWithin(settleMs);
      },
      ended: () => undefined,
    });
  const events = once ? undefined : listen();

  let connectedAt = current(host.link())?.connectedAt;
  const unsubscribe = host.subscribe(() => {
    const link = host.link();
    const now = current(link)?.connectedAt;
    if (now === connectedAt) return;
    connectedAt = now;
    const lost = problemOf(link);
    if (now !== undefined) {
      void poller.readAgain();
    } else if (lost !== undefined) {
      // Report the lost connection now. The next read would report it only after its deadline.
      poller.replace(failed(poller.latest(), lost, clock.now(), source));
    }
  });

  return {
    close() {
      poller.close();
      unsubscribe();
      events?.close();
    },
    refresh() {
      events?.retryNow();
      void poller.readAgain();
    },
  };
}

async function runDocker(
  host: HostConnection,
  docker: readonly string[],
  argv: readonly string[],
  options: {deadlineMs?: number; signal?: AbortSignal},
): Promise<Outcome<CommandResult>> {
  const deadlineMs = options.deadlineMs ?? 5000;
  const outcome = await host.run([...docker, ...argv], {
    deadlineMs,
    ...(options.signal === undefined ? {} : {signal: options.signal}),
  });
  if (outcome.ok || outcome.problem.kind !== 'timeout') return outcome;
  // Blame the Docker daemon only if the host still answers. A dead SSH connection is noticed only after some time.
  const hostAnswers = current(host.link()) !== undefined && (await host.run(['true'], {deadlineMs: 2000})).ok;
  return hostAnswers ? {ok: false, problem: dockerSilent(host.name, docker)} : outcome;
}
