import type {LoginAttempt} from '../cluster/application/attempts.ts';
import type {Sample} from '../cluster/sample.ts';
import {shownVariable} from '../cluster/secrets/pasted-key.ts';
import {poll} from '../scheduling/poller.ts';

const idleMs = 10_000;
const soonMs = 3000;
/** The time until the next login after a refused password. Too many wrong passwords can lock out a role or an address. */
const afterPasswordMs = 60_000;

/** Logs in repeatedly, or only `once`, with the application's address from an environment variable. */
export function watchLogin(
  variable: string,
  {now, once = false}: {now(): number; once?: boolean},
  listener: (sample: Sample<LoginAttempt>) => void,
): {close(): void} {
  const attempt = async (signal: AbortSignal): Promise<LoginAttempt> => {
    const url = process.env[variable] ?? '';
    if (url === '') return {result: 'untried', text: `the environment variable ${shownVariable(variable)} is not set`};
    const {tryLogin} = await import('../postgres/clients/application-login.ts');
    return tryLogin(url, signal);
  };
  return poll<Sample<LoginAttempt> & {value: LoginAttempt}>({
    async read(signal) {
      const began = now();
      const value = await attempt(signal);
      return {value, at: now(), source: shownVariable(variable), tookMs: now() - began};
    },
    restMs: ({value}) => (once ? undefined : restMs(value)),
    deliver: listener,
  });
}

function restMs({result, text}: LoginAttempt): number {
  if (result === 'refused') return /authentication failed/.test(text) ? afterPasswordMs : idleMs;
  return result === 'writable' || result === 'untried' ? idleMs : soonMs;
}
