import {isExpected, isStillOccurring} from '../cluster/application/logged-error.ts';
import {current} from '../cluster/sample.ts';
import type {Snapshot} from '../cluster/snapshot.ts';
import {withinMs} from '../scheduling/timer.ts';
import type {WatchedHost} from './host/watch-host.ts';

/** A slow node answers late, so it may need more questions than samples. */
const [mostQuestions, apartMs] = [30, 500];
/** The counters are read again this often. */
const questionsPerCounters = 7;

/** Samples the nodes that look slow or refuse some writes, and then asks their hosts who takes the resources. `over` ends it early. */
export async function measureLoad(
  hosts: readonly WatchedHost[],
  snapshot: () => Snapshot,
  over: Promise<void>,
): Promise<void> {
  const loadOn = (host: WatchedHost) => current(snapshot().hosts[hosts.indexOf(host)]?.load);
  const hasFailingWrites = (host: WatchedHost) =>
    loadOn(host)?.usualCommits !== undefined &&
    current(snapshot().hosts[hosts.indexOf(host)]?.seldom)?.clients?.errors?.some(
      error => error.isOfWrite && isExpected(error) && isStillOccurring(error),
    );
  const suspects = hosts.filter(host => loadOn(host)?.isSuspect || hasFailingWrites(host));
  // Only the counters of some seconds show that a statement has stopped.
  const fewest = suspects.some(hasFailingWrites) ? 2 * questionsPerCounters + 2 : 0;
  // That is the cause, and the second look needs the time to confirm it.
  const hasFailedProbe = () => snapshot().hosts.some(({probes}) => current(probes)?.peers[0] !== undefined);
  const isOver = over.then(() => true);
  for (
    let asked = 1;
    asked <= mostQuestions && (asked <= fewest || suspects.some(host => loadOn(host)?.isComplete !== true));
    asked++
  ) {
    for (const host of suspects) host.measureLoad(asked % questionsPerCounters === 0 ? 'counters-due' : 'sample-due');
    if ((await withinMs(isOver, apartMs)) || hasFailedProbe()) return;
  }
  await Promise.race([over, Promise.all(suspects.map(host => host.lookAgain()))]);
}

/** A primary that is stuck does not keep a command waiting for its rates longer than this many questions. */
const [mostRateQuestions, rateApartMs] = [16, 250];
const latelySeconds = 3;

/** Counts the commits and statements of each primary that has clients, while the other readings of a first look arrive. `looked` resolves after those. */
export async function measureRates(
  hosts: readonly WatchedHost[],
  snapshot: () => Snapshot,
  looked: Promise<void>,
  over: Promise<void>,
): Promise<void> {
  const measured = new Set<WatchedHost>();
  // A client that connects for each request is seldom seen, but the standbys have its commits.
  const hasCommits = () =>
    snapshot().hosts.some(({postgres}) => (current(postgres)?.replayAgeSeconds ?? latelySeconds) < latelySeconds);
  const lacksRates = (host: WatchedHost, place: number) => {
    const {postgres, seldom, load} = snapshot().hosts[place] ?? {};
    const {inRecovery, activity, work} = current(postgres) ?? {};
    const isSeen = current(seldom)?.clients?.sessions !== undefined || Boolean(activity?.busyGroups?.length);
    const hasClients = isSeen || measured.has(host) || hasCommits();
    const {rates, hasCounters} = current(load) ?? {};
    const {used = 0, allowed = 0} = activity?.connections ?? {};
    if (used >= allowed) return false;
    return (
      inRecovery === false &&
      hasClients &&
      (work?.rates === undefined || (rates === undefined && hasCounters !== false))
    );
  };
  let hasLooked = false;
  const ending = looked.then(() => {
    hasLooked = true;
  });
  const isOver = over.then(() => true);
  for (let asked = 0; asked < mostRateQuestions;) {
    const lacking = hosts.filter(lacksRates);
    if (hasLooked && lacking.length === 0) return;
    for (const host of lacking) {
      measured.add(host);
      host.measureLoad(asked % 3 === 2 ? 'sample-due' : 'counters-due');
    }
    if (lacking.length > 0) asked += 1;
    if (await withinMs(lacking.length > 0 ? isOver : Promise.race([isOver, ending]), rateApartMs)) return;
  }
}
