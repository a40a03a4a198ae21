import {duration} from '../../text/duration.ts';
import {size} from '../../text/size.ts';
import type {Transfer} from '../action.ts';

const noteEveryMs = 500;
/** The rate is the average over this period, because a copy may start late or stall. */
const rateOverMs = 10_000;
/** A shorter rest is over before anybody has planned with it. */
const leastLeftSeconds = 30;

/** Turns the reports of a copy into notes with its rate. A report that follows the last note too soon gets none, unless the copy is complete. */
export function followTransfer(
  now: () => number,
): (transfer: Transfer) => {text: string; transfer: Transfer} | undefined {
  let samples: readonly {what: string; bytes: number; at: number}[] = [];
  return transfer => {
    const {what, bytes, totalBytes} = transfer;
    const at = now();
    const last = samples.at(-1);
    if (last?.what === what && at - last.at < noteEveryMs && bytes !== totalBytes) return undefined;
    // A copy that has begun again has no rate yet.
    const earlier = last?.what === what && last.bytes <= bytes ? samples : [];
    samples = [...earlier.filter((_, index) => at - (earlier[index + 1]?.at ?? at) < rateOverMs), {what, bytes, at}];
    const [first] = samples;
    const seconds = (at - (first?.at ?? at)) / 1000;
    const bytesPerSecond = first === undefined || seconds === 0 ? undefined : (bytes - first.bytes) / seconds;
    const all = totalBytes === undefined ? '' : ` of ${size(Math.max(totalBytes, bytes))}`;
    const rate = bytesPerSecond === undefined ? '' : `, ${size(bytesPerSecond)}/s`;
    const leftSeconds = bytesPerSecond && totalBytes ? (totalBytes - bytes) / bytesPerSecond : 0;
    const left =
      leftSeconds < leastLeftSeconds || seconds * 1000 < rateOverMs / 2 ? '' : `, ${duration(leftSeconds)} left`;
    return {text: `${what}: ${size(bytes)}${all}${rate}${left}`, transfer: {...transfer, bytesPerSecond}};
  };
}
