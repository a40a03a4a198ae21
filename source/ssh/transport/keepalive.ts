import type {Duplex} from 'node:stream';
import type {Client} from 'ssh2';
import type {ConnectionTiming} from '../host-settings.ts';

/** The keepalive check of one connection. */
type Life = {
  roundTripMs(): number | undefined;
  onRoundTrip(listener: () => void): void;
  /** Sends a keepalive request now instead of at the next interval. */
  probe(): void;
  stop(): void;
};

/** A keepalive request may be sent early once this fraction of its interval has passed. */
const nearlyDue = 0.82;

/**
 * Sends a request every interval and measures how long the answer takes. Calls `dead` when no byte came for several intervals. Every byte from
 * the server counts: an answer can wait behind a flood of log lines.
 */
export function watchLife(
  client: Client,
  socket: Duplex,
  timing: ConnectionTiming,
  dead: (silentMs: number) => void,
): Life {
  const {keepaliveMs, keepaliveMisses} = timing;
  const listeners = new Set<() => void>();
  let roundTripMs: number | undefined;
  let silentIntervals = 0;
  let waiting = false;
  let sentAt = 0;

  const heard = () => {
    silentIntervals = 0;
    // A request that is nearly due is sent now, so that the program need not wake for it alone.
    if (waiting || performance.now() - sentAt < keepaliveMs * nearlyDue) return;
    timer.refresh();
    ask();
  };
  const ask = () => {
    if (waiting) return;
    sentAt = performance.now();
    waiting = true;
    try {
      // ssh2's own keepalive does not report when the answer arrives. Instead, cancel a port forwarding that does not exist: every server answers
      // that request with a refusal, and it changes nothing.
      client.unforwardIn('127.0.0.1', 0, () => {
        waiting = false;
        roundTripMs = performance.now() - sentAt;
        for (const listener of listeners) listener();
      });
    } catch {
      // The connection is gone. Its own 'close' event reports that, with the reason.
      waiting = false;
    }
  };
  const timer = setInterval(() => {
    silentIntervals++;
    if (silentIntervals < keepaliveMisses) return ask();
    clearInterval(timer);
    dead(silentIntervals * keepaliveMs);
  }, keepaliveMs);
  socket.on('data', heard);
  ask();

  return {
    roundTripMs: () => roundTripMs,
    onRoundTrip: listener => listeners.add(listener),
    probe: ask,
    stop() {
      clearInterval(timer);
      socket.removeListener('data', heard);
      listeners.clear();
    },
  };
}
