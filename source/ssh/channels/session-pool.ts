import type {PseudoTtyOptions} from 'ssh2';
import {good, type Outcome, type Problem} from '../../outcome/outcome.ts';
import {untilAborted} from '../../scheduling/timer.ts';
import type {RemoteProcess, SshSession} from '../host-connection.ts';
import type {SshConnection} from '../transport/connection.ts';
import {execute, sessionLimit, startTimeout} from './open-channel.ts';

/** The most sessions on one connection. sshd allows ten (MaxSessions); two are left as a margin. */
const usualLimit = 8;
/** Long-lived SSH sessions, such as a followed log, leave this many sessions free for short commands. */
const keptForShort = 3;
/** A second connection that is not used any more is closed after this time. */
const idleMs = 30_000;

/** After this time, a lowered session limit is raised again. The server counts an abandoned session only until its process has ended. */
const recoveryMs = 30_000;

/** The sessions of one connection. `lasting` counts the long-lived ones. `served` means that the server has allowed a session before. */
type Slots = {connection: SshConnection; used: number; lasting: number; limit: number; served: boolean};

type StartOptions = {
  /** True for a long-lived session, such as a followed log. */
  isLasting?: boolean;
  /** The terminal for the session, if it needs one. */
  pty?: PseudoTtyOptions | undefined;
};

/** The SSH sessions of one host. They use the first connection, and a second one when the first is full. If both are full, a new session waits. */
export class SshSessionPool {
  readonly #connectSecond: () => Promise<Outcome<SshConnection>>;
  readonly #waiting = new Set<() => void>();
  readonly #first: Slots;
  #second: Promise<Outcome<Slots>> | undefined;
  readonly #recoveryMs: number;
  readonly #recoveries = new Set<NodeJS.Timeout>();
  #idleTimer: NodeJS.Timeout | undefined;

  constructor(first: SshConnection, connectSecond: () => Promise<Outcome<SshConnection>>, recovery = recoveryMs) {
    this.#first = {connection: first, used: 0, lasting: 0, limit: usualLimit, served: false};
    this.#connectSecond = connectSecond;
    this.#recoveryMs = recovery;
  }

  /** Starts a /bin/sh script. It waits for a free SSH session until the signal aborts, and then reports why none was free. */
  async start(
    script: string,
    signal: AbortSignal,
    options: StartOptions = {},
  ): Promise<Outcome<RemoteProcess & SshSession>> {
    let refusal: Problem | undefined;
    while (!signal.aborted) {
      const slots = await this.#takePlace(signal, options.isLasting === true);
      if (!slots.ok) return slots;
      if (slots.value === undefined) break;
      const started = await this.#startIn(slots.value, script, signal, options);
      if (started.ok) return good(started.process);
      if (!started.refusal.limit) return {ok: false, problem: started.refusal.problem};
      refusal = started.refusal.problem;
      if (slots.value.limit === 0) return {ok: false, problem: refusal};
    }
    return {ok: false, problem: refusal ?? sessionLimit(this.#first.connection)};
  }

  /** Closes the second connection. The first one belongs to the caller, who closes it. */
  async close(cause?: Problem): Promise<void> {
    clearTimeout(this.#idleTimer);
    for (const timer of this.#recoveries) clearTimeout(timer);
    const second = await this.#second;
    if (second?.ok === true) await second.value.connection.close(cause);
  }

  /** Starts a script in a slot that was reserved for it, and frees the slot when the script ends. */
  async #startIn(slots: Slots, script: string, signal: AbortSignal, {isLasting = false, pty}: StartOptions) {
    if (isLasting) slots.lasting++;
    const started = await execute(slots.connection, script, signal, pty);
    if (started.ok) {
      slots.served = true;
      void started.closed.then(() => this.#release(slots, isLasting));
      return started;
    }
    // Lower the limit to the other open sessions. Keep at least 1 if a session has worked before: the server may still count one that has just ended.
    if (started.refusal.limit) this.#narrow(slots, Math.max(slots.used - 1, slots.served ? 1 : 0));
    this.#release(slots, isLasting);
    return started;
  }

  #narrow(slots: Slots, limit: number): void {
    slots.limit = limit;
    const timer = setTimeout(() => {
      this.#recoveries.delete(timer);
      slots.limit = usualLimit;
      this.#wakeAll();
    }, this.#recoveryMs);
    this.#recoveries.add(timer);
  }

  #release(slots: Slots, wasLasting: boolean): void {
    slots.used--;
    if (wasLasting) slots.lasting--;
    this.#wakeAll();
    if (slots !== this.#first && slots.used === 0) this.#closeWhenIdle(slots);
  }

  /**
   * Reserves a slot on one of the connections, or returns undefined if the signal aborts while all are taken. The slot is reserved in the same step in
   * which it is found free, because several callers may wait for it.
   */
  async #takePlace(signal: AbortSignal, isLasting: boolean): Promise<Outcome<Slots | undefined>> {
    while (!signal.aborted) {
      if (suits(this.#first, isLasting) || this.#first.limit === 0) return good(taken(this.#first));
      this.#second ??= this.#openSecond();
      const second = await untilAborted(this.#second, signal);
      if (second === undefined) return {ok: false, problem: startTimeout(this.#first.connection)};
      if (second.ok && suits(second.value, isLasting)) return good(taken(second.value));
      const all = [this.#first, ...(second.ok ? [second.value] : [])];
      const free = all.find(({used, limit}) => used < limit);
      if (free !== undefined) return good(taken(free));
      await this.#placeFreed(signal);
    }
    return good(undefined);
  }

  async #openSecond(): Promise<Outcome<Slots>> {
    const connected = await this.#connectSecond();
    if (!connected.ok) {
      // The next command that finds the first connection full tries the second connection again.
      this.#second = undefined;
      return connected;
    }
    void connected.value.closed.then(() => {
      this.#second = undefined;
      this.#wakeAll();
    });
    return good({
      connection: connected.value,
      used: 0,
      lasting: 0,
      limit: Math.min(usualLimit, this.#first.limit),
      served: false,
    });
  }

  #wakeAll(): void {
    for (const wake of [...this.#waiting]) wake();
  }

  #placeFreed(signal: AbortSignal): Promise<void> {
    return new Promise(resolve => {
      const wake = () => {
        this.#waiting.delete(wake);
        signal.removeEventListener('abort', wake);
        resolve();
      };
      this.#waiting.add(wake);
      signal.addEventListener('abort', wake);
      if (signal.aborted) wake();
    });
  }

  #closeWhenIdle(slots: Slots): void {
    clearTimeout(this.#idleTimer);
    // Sessions also end after the pool was closed. This timer must not keep the program running then.
    this.#idleTimer = setTimeout(() => {
      if (slots.used === 0) void slots.connection.close();
    }, idleMs).unref();
  }
}

function suits({used, lasting, limit}: Slots, isLasting: boolean): boolean {
  return used < limit && (!isLasting || lasting < limit - keptForShort);
}

function taken(slots: Slots): Slots {
  slots.used++;
  return slots;
}
