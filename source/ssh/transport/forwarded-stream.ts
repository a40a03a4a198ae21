import {Duplex} from 'node:stream';
import type {Problem} from '../../outcome/outcome.ts';
import type {TunnelChannel} from '../channels/channels.ts';

/**
 * Wraps an SSH channel as a stream that ends, fails and is destroyed like a socket. A bare channel ignores the error that it is destroyed with, and
 * never calls back for a write after its end.
 */
export class ForwardedStream extends Duplex {
  readonly #channel: TunnelChannel;
  #pending: ((error?: Error | null) => void) | undefined;
  #closed: boolean = false;

  /** `lost` returns the reason why the SSH connection of the channel is down; undefined while it is up. */
  constructor(channel: TunnelChannel, lost: () => Problem | undefined) {
    super();
    this.#channel = channel;
    channel.on('data', (chunk: Buffer) => {
      if (!this.push(chunk)) channel.pause();
    });
    channel.on('end', () => {
      if (lost() === undefined) this.push(null);
    });
    channel.on('error', (error: Error) => this.destroy(error));
    channel.on('close', () => {
      this.#closed = true;
      const problem = lost();
      const error = problem === undefined ? undefined : new Error(problem.message);
      this.#settle(error ?? new Error('the other side closed the stream'));
      // Without an error, the stream is destroyed only after the received data has been read.
      if (error !== undefined || this.readableEnded) this.destroy(error);
      else this.once('end', () => this.destroy());
    });
  }

  override _read(): void {
    this.#channel.resume();
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: (error?: Error | null) => void): void {
    if (this.#closed || !this.#channel.writable) {
      done(new Error('the stream is closed'));
      return;
    }
    this.#pending = done;
    this.#channel.write(chunk, () => this.#settle(null));
  }

  override _final(done: (error?: Error | null) => void): void {
    if (!this.#closed) this.#channel.end();
    done();
  }

  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    this.#settle(error);
    if (!this.#closed) {
      this.#channel.close();
      // Discard the remaining data, because a channel closes only after all its data has been read.
      this.#channel.resume();
    }
    done(error);
  }

  #settle(error: Error | null): void {
    const done = this.#pending;
    this.#pending = undefined;
    done?.(error);
  }
}
