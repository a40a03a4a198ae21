import type {LoginAttempt} from '../cluster/application/attempts.ts';
import type {Sample} from '../cluster/sample.ts';
import {shownVariable} from '../cluster/secrets/pasted-key.ts';

const idleMs = 10_000;
const soonMs = 3000;
/** The time until the next login after a refused password. Too many wrong passwords can lock out a role or an address. */
const afterPasswordMs = 60_000;

/** Logs in repeatedly, or only `once`, with the application's address from an environment variable. Returns a function that stops the logins. */
export function watchLogin(
  variable: string,
  {now, once = false}: {now(): number; once?: boolean},
  listener: (sample: Sample<LoginAttempt>) => void,
): () => void {
  const abort = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  const attempt = async (): Promise<LoginAttempt> => {
    const url = process.env[variable] ?? '';
    if (url === '') return {result: 'untried', text: `the environment variable ${shownVariable(variable)} is not set`};
    const {tryLogin} = await import('../postgres/clients/application-login.ts');
    return tryLogin(url, abort.signal);
  };
  const poll = async () => {
    const began = now();
    const value = await attempt();
    if (abort.signal.aborted) return;
    if (!once) timer = setTimeout(() => void poll(), restMs(value));
    listener({value, at: now(), source: shownVariable(variable), tookMs: now() - began});
  };
  void poll();
  return () => {
    abort.abort();
    clearTimeout(timer);
  };
}

function restMs({result, text}: LoginAttempt): number {
  if (result === 'refused') return /authentication failed/.test(text) ? afterPasswordMs : idleMs;
  return result === 'writable' || result === 'untried' ? idleMs : soonMs;
}
