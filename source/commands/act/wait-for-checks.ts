import type {Situation} from '../../actions/action.ts';
import {waitUntilChecksPass} from '../../actions/run/wait-for-checks.ts';
import {safeLine} from '../../text/safe-line.ts';
import type {Collector} from '../../watch/collector.ts';
import {lateHosts, untilSeen} from '../../watch/settled.ts';
import type {CommandIo} from '../io/command-io.ts';
import {watchWithClock} from './follow-action.ts';

/** Resolves with the situation from which a command plans, or refuses. */
export function waitForChecks(
  passes: (situation: Situation) => boolean,
  {collector, situation}: {collector: Collector; situation(): Situation},
  io: CommandIo,
): Promise<Situation> {
  const subscribe = (listener: () => void) => watchWithClock(collector, listener);
  return waitUntilChecksPass(
    passes,
    {situation, subscribe},
    what => sayWaiting(what, io),
    () => io.signal.aborted,
  );
}

function sayWaiting(what: string, io: CommandIo): void {
  io.stderr(`waiting for ${safeLine(what)}\n`);
}

/** A plan without the answers of a host would lack the ids and ports of its containers, and be refused when they arrive. */
export async function waitForLateHosts(collector: Collector, io: CommandIo): Promise<void> {
  const late = lateHosts(collector.snapshot());
  if (late.length === 0 || io.signal.aborted) return;
  sayWaiting(`${late.join(', ')} to answer`, io);
  await untilSeen(collector, seen => lateHosts(seen).length === 0, io.signal);
}
