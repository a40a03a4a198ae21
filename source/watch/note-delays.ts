import {hostDelays, monitorDelays} from '../cluster/analysis/hosts/slow-answers.ts';
import {type LateAnswer, withDelay} from '../cluster/readings/timing/delays.ts';
import type {HostSnapshot, Snapshot} from '../cluster/snapshot.ts';
import {type PollRound, roundSeconds} from '../scheduling/poll-schedule.ts';

/** Even an idle `pgaf serve` hears something within this time. */
const longestQuietMs = 4000;

/** The sources that a resting pgaf asks less often. */
const polledInRounds: readonly string[] = ['PostgreSQL', 'the monitor'];

type DelayNotes = {
  /** The delays of a host after these new samples. Empty if they have not changed. */
  ofHost(before: HostSnapshot, more: Partial<HostSnapshot>): Pick<HostSnapshot, 'delays'>;
  /** The hosts with their delays after this reading of the monitor. */
  afterMonitor(before: Snapshot, reading: Snapshot['monitor']): Snapshot['hosts'];
};

/** Notes which answers come late. It has to see every sample, because a time without any is a pause of pgaf itself. */
export function noteDelays(now: () => number, round?: PollRound): DelayNotes {
  let restedAt = Number.NEGATIVE_INFINITY;
  let heardAt = now();
  let pause: LateAnswer | undefined;
  const hear = () => {
    const at = now();
    if (at - heardAt > longestQuietMs) pause = {source: 'pgaf', at, seconds: (at - heardAt) / 1000};
    heardAt = at;
    if (round?.() !== undefined) restedAt = at;
  };
  // A source owes no answer in the seconds in which a resting pgaf does not ask it.
  const owed = (delay: LateAnswer): LateAnswer =>
    polledInRounds.includes(delay.source) && (delay.at - restedAt) / 1000 <= delay.seconds
      ? {...delay, seconds: delay.seconds - (roundSeconds - 1)}
      : delay;
  const add = ({delays = []}: HostSnapshot, more: readonly LateAnswer[]) =>
    more.length === 0 ? {} : {delays: more.reduce((all, delay) => withDelay(all, owed(delay), pause), delays)};
  return {
    ofHost(before, more) {
      hear();
      return add(before, hostDelays(before, more));
    },
    afterMonitor(before, reading) {
      hear();
      return monitorDelays(before, reading).reduce((hosts, {place, ...delay}) => {
        const host = hosts[place];
        return host === undefined ? hosts : hosts.with(place, {...host, ...add(host, [delay])});
      }, before.hosts);
    },
  };
}
