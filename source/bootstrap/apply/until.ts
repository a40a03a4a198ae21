import {bad, good, type Outcome, type Problem} from '../../cluster/problem.ts';
import {statesOf} from '../../cluster/replication-state.ts';
import {problemOf} from '../../cluster/sample.ts';
import type {MonitorReading} from '../../cluster/snapshot.ts';
import {duration} from '../../text/duration.ts';
import {typedWord} from '../../text/quoting.ts';
import type {DesiredCluster, DesiredContainer} from '../files/desired-cluster.ts';
import {nodeOf} from '../survey/membership.ts';
import {type ApplyAdapters, resumes} from './adapters.ts';
import {containerTroubles, type Trouble} from './container-trouble.ts';
import type {Copies} from './follow-copies.ts';

/** A wait fails when a host has been unreachable for this long, because the host is unlikely to come back soon. */
const unreachableDeadlineMs = 60_000;
/** The pause between two reads of a container's log. A starting server logs harmless errors for some seconds. */
const askEveryMs = 15_000;

/** A condition that a bootstrap waits for, such as a node that has to come up. */
type Wait = {
  what: string;
  deadlineMs: number;
  /** The containers that are not ready yet. The wait ends when this list is empty. */
  missing(reading: MonitorReading | undefined): readonly DesiredContainer[];
  /** The deadline starts again whenever a base backup makes progress. */
  copies?: Copies;
};

/**
 * Waits for containers. Whenever the state changes, prints which are missing and the errors in their logs. Fails if a host is unreachable for a
 * minute, or if a container will not come up.
 */
export function waitForCluster(
  cluster: DesiredCluster,
  {what, deadlineMs, missing, copies}: Wait,
  adapters: ApplyAdapters,
): Promise<Outcome<void>> {
  const {promise, resolve} = Promise.withResolvers<Outcome<void>>();
  let reported = '';
  let gone: NodeJS.Timeout | undefined;
  let troubles: readonly Trouble[] = [];
  let isOver = false;
  const check = () => {
    const reading = adapters.monitor();
    const containers = missing(reading);
    if (containers.length === 0) return resolve(good(undefined));
    const causes = troubles.filter(
      each => reading === undefined || containers.some(({container}) => container === each.container),
    );
    const final = causes.find(({isFinal}) => isFinal);
    if (final !== undefined) {
      const remedy = `\`pgaf logs ${typedWord(final.container)}\` shows more; when the cause is repaired, ${resumes}`;
      return resolve(bad('command-failed', `on ${final.host}, ${final.words}`, {remedy}));
    }
    const lost = [...new Set([...containers, cluster.monitor].map(({host}) => host))].flatMap(name =>
      lostHost(name, adapters),
    );
    const states = [...new Set(containers.map(({container}) => stateOf(reading, container)))].join(', ');
    const words = [states, ...causes.map(each => each.words), ...lost.map(({message}) => message)].join('; ');
    if (words !== reported) {
      reported = words;
      adapters.say(`  waiting until ${what}: ${words}`);
    }
    const [problem] = lost;
    if (problem === undefined) {
      clearTimeout(gone);
      gone = undefined;
    } else {
      gone ??= setTimeout(() => resolve({ok: false, problem}), unreachableDeadlineMs);
    }
  };
  const troubleOf = containerTroubles(adapters);
  const asking = setInterval(async () => {
    const reading = adapters.monitor();
    const found = await Promise.all((reading === undefined ? [cluster.monitor] : missing(reading)).map(troubleOf));
    troubles = found.filter(each => each !== undefined);
    if (!isOver) check();
  }, askEveryMs);
  const interrupt = () => resolve(interrupted());
  const timer = setTimeout(() => {
    const message = `gave up after ${duration(deadlineMs / 1000)} of waiting until ${what} (${reported})`;
    resolve(bad('timeout', message, {remedy: `\`docker logs\` of that container shows why; ${resumes}`}));
  }, deadlineMs);
  const unsubscribe = adapters.subscribe(check);
  const unsubscribeCopies = copies?.subscribe(() => timer.refresh());
  adapters.signal.addEventListener('abort', interrupt, {once: true});
  check();
  return promise.finally(() => {
    isOver = true;
    clearTimeout(timer);
    clearTimeout(gone);
    clearInterval(asking);
    unsubscribe();
    unsubscribeCopies?.();
    adapters.signal.removeEventListener('abort', interrupt);
  });
}

export function interrupted(): Outcome<never> {
  return bad('cancelled', 'it was interrupted', {remedy: resumes});
}

/** The problem of a host's lost connection. Its remedy adds that the same command resumes the bootstrap. */
export function lostHost(name: string, adapters: ApplyAdapters): readonly Problem[] {
  const problem = problemOf(adapters.host(name)?.link());
  if (problem === undefined) return [];
  const {message, remedy, ...more} = problem;
  return [{...more, message: `${name}: ${message}`, remedy: [remedy, resumes].filter(Boolean).join('; ')}];
}

function stateOf(reading: MonitorReading | undefined, container: string): string {
  if (reading === undefined) return 'the monitor does not answer';
  const node = nodeOf(reading, container);
  if (node === undefined) return `${container} has not registered yet`;
  return `${container} ${statesOf(node)}${node.health === 'good' ? '' : `, health ${node.health}`}`;
}
