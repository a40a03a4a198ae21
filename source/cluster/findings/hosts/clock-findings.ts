import {exactDuration} from '../../../text/duration.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import type {RuleFinding} from '../../assessment.ts';
import {clusterClock} from '../../cluster-clock.ts';
import {askedAt, current, type Sample} from '../../sample.ts';

/** Clocks that differ by at most this many milliseconds count as equal. */
const toleratedSkew = 2000;

/** Reports hosts whose clocks differ (R51). Ages do not depend on these clocks, but the order of merged logs does. */
export function skewFindings(evidence: Evidence): readonly RuleFinding[] {
  const offsets = clockOffsets(evidence).sort((a, b) => a.offset - b.offset);
  const slowest = offsets.toSorted((a, b) => a.most - b.most)[0];
  const fastest = offsets.at(-1);
  const tolerated = toleratedSkew * Math.max(1, evidence.snapshot.time?.pace ?? 1);
  // A slow answer makes a clock's offset uncertain. Only the part of the difference that is certain counts.
  if (slowest === undefined || fastest === undefined || fastest.offset - slowest.most <= tolerated) return [];
  const difference = exactDuration((fastest.offset - slowest.offset) / 1000);
  const reference = evidence.snapshot.time === undefined ? 'this machine' : 'simulated time';
  return [
    {
      code: 'R51',
      severity: 'info',
      node: null,
      title: `clocks differ by ${difference}: ${fastest.host} is ahead of ${slowest.host}`,
      evidence: offsets.map(({host, offset}) => `${host}: ${signed(offset)} against ${reference}`),
      remedy:
        'See on each host whether its clock is synchronized: timedatectl. Until it is, logs merged by time are out of order',
    },
  ];
}

/** How many milliseconds a host's clock is ahead. `offset` assumes that the clock was read when the answer arrived, `most` when the query left. */
type ClockOffset = {offset: number; most: number};

export function clockOffsets({snapshot}: Pick<Evidence, 'snapshot'>): (ClockOffset & {host: string})[] {
  const offsetOf = (sample: Sample<{serverTime: number}> | undefined) => {
    const reading = current(sample);
    if (sample === undefined || reading === undefined || !Number.isFinite(reading.serverTime)) return undefined;
    // Skip a sample from before the simulated clock last jumped or changed its pace.
    if (snapshot.time !== undefined && askedAt(sample) < snapshot.time.steadySince) return undefined;
    return {
      offset: reading.serverTime - clusterClock(snapshot, sample.at),
      most: reading.serverTime - clusterClock(snapshot, askedAt(sample)),
    };
  };
  const offsets = new Map<string, ClockOffset>();
  const note = (host: string | undefined, offset: ClockOffset | undefined) => {
    if (host !== undefined && offset !== undefined && !offsets.has(host)) offsets.set(host, offset);
  };
  for (const host of snapshot.hosts) note(host.name, offsetOf(host.postgres));
  note(snapshot.hosts.find(host => host.monitor !== undefined)?.name, offsetOf(snapshot.monitor));
  return [...offsets].map(([host, offset]) => ({host, ...offset}));
}

function signed(milliseconds: number): string {
  return `${milliseconds < 0 ? '-' : '+'}${exactDuration(Math.abs(milliseconds) / 1000)}`;
}
