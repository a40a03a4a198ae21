import type {Duplex} from 'node:stream';
import type {Client} from 'ssh2';

/** The number of reads that are acknowledged at once. By then sshd has sent its host keys, and has opened the first channels. */
const firstReads = 6;

/**
 * Saves 40 ms after the login. Until sshd has started a command, it sends a small packet only when the one before was acknowledged (Nagle's
 * algorithm), and TCP delays that acknowledgement while pgaf has nothing to send. So pgaf answers the first packets with a request that changes
 * nothing and needs no reply: it cancels a forwarding that does not exist.
 */
export function acknowledgePromptly(client: Pick<Client, 'unforwardIn'>, socket: Duplex): void {
  let left = firstReads;
  const acknowledge = () => {
    left -= 1;
    if (left === 0) socket.removeListener('data', acknowledge);
    try {
      client.unforwardIn('127.0.0.1', 0);
    } catch {
      // The connection has ended, and reports that with its reason.
      socket.removeListener('data', acknowledge);
    }
  };
  socket.on('data', acknowledge);
}
