import {askedAt} from '../../cluster/sample.ts';
import type {HostSnapshot} from '../../cluster/snapshot.ts';
import type {Progress, Situation} from '../action.ts';

/** How long the monitor may take to react to a command. Also how long the command may take to end, and writes to return, after the end state. */
export const settleMs = 3000;
/** If no new reading of the monitor arrives within this time after a command, the run stops waiting for one. */
const silenceMs = 30_000;

/** Whether a reading of the monitor began late enough after a command to show its effect. Also true once no reading is expected any more. */
export function hasReadingSince(since: number, {snapshot: {monitor}, now}: Situation): boolean {
  if (now - since >= silenceMs) return true;
  return monitor !== undefined && askedAt(monitor) - since >= settleMs;
}

/** When a host was asked for its containers. On a busy host, the answer may arrive seconds after Docker has given the list. */
export function listTimeOf(host: HostSnapshot | undefined, {now}: Situation): number {
  return host?.containers === undefined ? now : askedAt(host.containers);
}

/** Whether the list of containers behind a progress was read after a command. Also true once no list is expected any more. */
export function isListed(since: number, progress: Progress, {now}: Situation): boolean {
  return progress.state !== 'unchanged' || (progress.listedAt ?? now) >= since || now - since >= silenceMs;
}
