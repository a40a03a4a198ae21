import type {Duplex} from 'node:stream';

/** How long a socket is read without a pause. That allows 30 MB a second, and does not delay a key noticeably. */
const turnMs = 8;

/**
 * Pauses a busy socket regularly, so that key presses and drawing are not blocked. Otherwise Node would deliver all received data at once, which can be
 * megabytes and take a third of a second.
 */
export function throttleReads(socket: Duplex): void {
  let beganAt: number | undefined;
  /** Whether this function has paused the socket. A socket that other code has paused must stay paused. */
  let isPaused = false;
  const next = () => {
    beganAt = undefined;
    if (isPaused) socket.resume();
    isPaused = false;
  };
  socket.on('data', () => {
    if (beganAt === undefined) {
      beganAt = performance.now();
      setImmediate(next);
    } else if (performance.now() - beganAt > turnMs && !socket.isPaused()) {
      isPaused = true;
      socket.pause();
    }
  });
}
