import type {Outcome} from '../../cluster/problem.ts';
import {withinMs} from '../../scheduling/timer.ts';

/** A name server that answers at all has done so by then. */
const patienceMs = 2000;

/**
 * Asks ssh for its settings. With CanonicalizeHostname it looks the name up first: it waits long for a name server that is silent, and may fail
 * where the name is not found. It is then asked without the look-up, so that only this host cannot be reached.
 */
export async function withoutSilentDns<T>(
  ask: (options: readonly string[]) => Promise<Outcome<T>>,
  milliseconds: number = patienceMs,
): Promise<Outcome<T>> {
  const first = ask([]);
  const early = await withinMs(first, milliseconds);
  if (early?.ok === true) return early;
  const second = await ask(['-o', 'CanonicalizeHostname=no']);
  return second.ok ? second : first;
}
