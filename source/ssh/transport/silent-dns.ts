import type {Outcome} from '../../outcome/outcome.ts';
import {withinMs} from '../../scheduling/timer.ts';

/** How long pgaf waits for ssh to look up a name. A working name server answers sooner. */
const patienceMs = 2000;

/**
 * Asks ssh for a host's settings. With CanonicalizeHostname, ssh first looks the name up, which can hang on a silent name server or fail. pgaf then
 * asks again without the look-up, so that the fault affects only this host.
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
