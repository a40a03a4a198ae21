import {counted} from '../../../text/words.ts';
import {isOfDamagedPage} from '../../application/logged-error.ts';
import type {NodeDamage} from '../../assessment.ts';
import {knownBackups} from '../../readings/containers/watcher-reading.ts';
import {latest} from '../../sample.ts';
import type {HostSnapshot, Snapshot} from '../../snapshot.ts';

/**
 * What proves that a node's own files are damaged: a backup, a note of an action, its statistics, or its log. Replication does not copy such damage, but a base
 * backup fails on it. This is the one reading of it, for all advice, every switchover and every copy.
 */
export function damageOf(
  snapshot: Pick<Snapshot, 'hosts' | 'localBackups'>,
  {name, host}: {name: string; host: HostSnapshot | undefined},
  now: number,
): NodeDamage | undefined {
  const since = latest(host?.nodeSetup)?.value.server?.dataSince ?? Number.POSITIVE_INFINITY;
  const ofBackups = (knownBackups(snapshot)?.damaged ?? [])
    .filter(({node, at}) => node === name && at > since)
    .map(({at, reason}) => ({reason, agoSeconds: Math.max(0, now - at) / 1000}));
  return ofBackups.at(-1) ?? ofServer(host, now)[0];
}

/** The last reading counts while a server is down, because a restart repairs nothing. */
function ofServer(host: HostSnapshot | undefined, now: number): readonly NodeDamage[] {
  const reading = latest(host?.seldom);
  if (reading === undefined) return [];
  const {checksumFailures: failures, noted, resetAgoSeconds = Number.POSITIVE_INFINITY} = reading.value.damage ?? {};
  const place = failures?.database === undefined ? 'a shared catalog' : `the database ${failures.database}`;
  const inStatistics = failures && {
    reason: `PostgreSQL has counted ${counted(failures.count, 'checksum failure')}, the last in ${place}`,
    agoSeconds: failures.agoSeconds,
  };
  const logged = (reading.value.clients?.errors ?? [])
    .filter(isOfDamagedPage)
    .map(({text, agoSeconds}) => ({reason: text, agoSeconds}));
  // The log and the file have whole seconds.
  const isSinceReset = ({agoSeconds}: NodeDamage) => agoSeconds + 1 < resetAgoSeconds;
  const volatile = [inStatistics ?? [], ...logged.filter(isSinceReset)]
    .flat()
    .map((each): NodeDamage => ({...each, isVolatile: true}));
  const readSeconds = Math.max(0, now - reading.at) / 1000;
  return [...(noted && isSinceReset(noted) ? [noted] : []), ...volatile].map(each => ({
    ...each,
    agoSeconds: Math.max(0, each.agoSeconds) + readSeconds,
  }));
}
