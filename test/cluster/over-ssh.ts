import {failed, problemOf, type Sample} from '../../source/cluster/sample.ts';
import type {HostSnapshot, Snapshot} from '../../source/cluster/snapshot.ts';
import type {Problem} from '../../source/outcome/outcome.ts';
import type {Observer} from '../../source/simulator/model/observer.ts';

/** The timeout of psql, and the silence after which an SSH connection is dropped, in milliseconds. */
const psqlMs = 4000;
const keepaliveMs = 15_000;

const silentPsql: Problem = {kind: 'timeout', message: 'PostgreSQL does not answer'};

/**
 * Adds the delays of SSH to an observer. The simulator's observer knows at once that a machine does not answer. A console keeps the last answers until
 * each of its connections times out.
 */
export function overSsh(observer: Observer): Observer {
  const last = new Map<string, HostSnapshot>();
  return {
    close: observer.close,
    snapshot(): Snapshot {
      const snapshot = observer.snapshot();
      return {
        ...snapshot,
        hosts: snapshot.hosts.map(host => {
          const before = last.get(host.name);
          if (problemOf(host.link) === undefined || before === undefined) {
            last.set(host.name, host);
            return host;
          }
          return stillHeld(before, host);
        }),
      };
    },
  };
}

function stillHeld(before: HostSnapshot, after: HostSnapshot): HostSnapshot {
  const now = after.link?.at ?? 0;
  const silentMs = now - (before.link?.at ?? now);
  if (silentMs > keepaliveMs) return after;
  return {...before, postgres: silentMs > psqlMs ? silence(before.postgres, now) : before.postgres};
}

function silence<T>(sample: Sample<T> | undefined, now: number): Sample<T> | undefined {
  return sample === undefined ? undefined : failed(sample, silentPsql, now, sample.source);
}
