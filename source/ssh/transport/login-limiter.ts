import {bad, type Outcome, type Problem} from '../../outcome/outcome.ts';
import {untilAborted} from '../../scheduling/timer.ts';
import type {HostSettings} from '../host-settings.ts';
import type {ConnectStep} from './connect-problem.ts';

/**
 * What OpenSSH 9.8 and newer count against an address for a connection that ends at each step (PerSourcePenalties; sshd.c, srclimit.c). The penalties
 * add up, and run down with the clock. While more than 15 s are left, sshd refuses every connection from that address, also the operator's own `ssh`.
 */
const penaltyMs: Record<ConnectStep, number> = {connect: 0, handshake: 1000, authenticate: 5000, session: 0};
/** The penalty for a login that outlasts LoginGraceTime, as it does when nobody answers a question. */
const grace = {afterMs: 120_000, penaltyMs: 10_000};
/** A login begins only while no more than this is left. If it fails, the operator can still mistype a password without being refused. */
const mostOwedMs = 5000;
/** For this long after a login has worked, the same logins do not wait for each other. */
const provenMs = 5000;
/** By default, fail2ban bans an address after five refused logins in ten minutes. pgaf leaves two of them to the operator. */
const refusalLimit = {count: 3, withinMs: 11 * 60_000};

/** Runs one login when its failure cannot get this machine refused. `reached` hears of each step that the login reaches. */
export type PacedLogin = <T>(
  login: (reached: (step: ConnectStep) => void) => Promise<Outcome<T>>,
) => Promise<Outcome<T>>;

type Server = {
  /** When the penalties for pgaf's connections have run down. */
  freeAt: number;
  /** The attempt whose end the others wait for. It ends with its problem, if that holds for every attempt with the same settings. */
  running?: {settings: string; ended: Promise<Problem | undefined>} | undefined;
  proven?: {settings: string; until: number} | undefined;
  /** The last refused logins for each set of settings, since one has worked. */
  refusals: Map<string, {times: readonly number[]; problem: Problem}>;
};

/** Keeps the failed connections to each sshd below its limit, however many hosts and clusters share that sshd. */
export class LoginLimiter {
  readonly #servers = new Map<string, Server>();

  /**
   * Runs an attempt to connect when no other attempt at the same sshd runs. If one with the same settings fails in the meantime, its problem is the
   * result, and no connection is opened. `via` is the jump host before the sshd, whose address the sshd sees. An attempt that
   * nobody has asked for (`isUnasked`) gets the last refusal as its result, if another one could lead to a ban.
   */
  async take<T>(
    settings: HostSettings,
    via: HostSettings | undefined,
    signal: AbortSignal,
    attempt: (paced: PacedLogin) => Promise<Outcome<T>>,
    isUnasked = false,
  ): Promise<Outcome<T>> {
    const place = JSON.stringify([settings.address, settings.port, via?.address, via?.port, settings.proxyCommand]);
    const server = this.#servers.getOrInsert(place, {freeAt: 0, refusals: new Map()});
    const own = JSON.stringify(settings);
    const isProven = () => server.proven?.settings === own && performance.now() < server.proven.until;
    while (server.running !== undefined && !isProven()) {
      const other = server.running;
      const problem = await untilAborted(other.ended, signal);
      if (signal.aborted) return cancelled(settings);
      if (problem !== undefined && other.settings === own) return {ok: false, problem};
    }
    const refused = server.refusals.get(own);
    const recent = refused?.times.filter(at => performance.now() - at < refusalLimit.withinMs) ?? [];
    if (isUnasked && refused !== undefined && recent.length >= refusalLimit.count)
      return {ok: false, problem: refused.problem};
    const ended = Promise.withResolvers<Problem | undefined>();
    const running = {settings: own, ended: ended.promise};
    if (!isProven()) server.running = running;
    let problem: Problem | undefined;
    try {
      const outcome = await attempt(pacedAt(server, settings, signal));
      server.proven = outcome.ok ? {settings: own, until: performance.now() + provenMs} : undefined;
      if (!outcome.ok && !signal.aborted) problem = outcome.problem;
      if (outcome.ok) server.refusals.delete(own);
      else if (problem?.kind === 'authentication' || problem?.kind === 'key-file')
        server.refusals.set(own, {times: [...recent, performance.now()], problem});
      return outcome;
    } finally {
      if (server.running === running) server.running = undefined;
      ended.resolve(problem);
    }
  }
}

/** The turns of this process. An sshd counts by address, so the console, its backups and all its clusters have to share them. */
export const sharedLoginLimiter = new LoginLimiter();

function pacedAt(server: Server, settings: HostSettings, signal: AbortSignal): PacedLogin {
  return async login => {
    const waitMs = () => server.freeAt - mostOwedMs - performance.now();
    while (waitMs() > 0 && !signal.aborted) await pause(waitMs(), signal);
    if (signal.aborted) return cancelled(settings);
    const began = performance.now();
    let owedMs = 0;
    const outcome = await login(step => {
      owedMs = penaltyMs[step];
    });
    const now = performance.now();
    if (!outcome.ok)
      server.freeAt = Math.max(server.freeAt, now) + (now - began > grace.afterMs ? grace.penaltyMs : owedMs);
    return outcome;
  };
}

async function pause(milliseconds: number, signal: AbortSignal): Promise<void> {
  const over = Promise.withResolvers<void>();
  const timer = setTimeout(over.resolve, Math.ceil(milliseconds));
  await untilAborted(over.promise, signal);
  clearTimeout(timer);
}

function cancelled({name}: HostSettings): Outcome<never> {
  return bad('cancelled', `connecting to ${name} was cancelled`);
}
