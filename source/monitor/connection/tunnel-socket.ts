import {Duplex} from 'node:stream';
import {errorText, type Outcome} from '../../outcome/outcome.ts';

/** A stand-in for the TCP socket of `pg`. It opens an SSH byte stream when `pg` connects, and ends and fails like a socket. */
export class TunnelSocket extends Duplex {
  readonly #open: () => Promise<Outcome<Duplex>>;
  #channel: Duplex | undefined;

  constructor(open: () => Promise<Outcome<Duplex>>) {
    // With a half-open stream, `pg` would get no 'close' event after the server has ended the connection.
    super({allowHalfOpen: false});
    this.#open = open;
  }

  connect(): this {
    void this.#connect();
    return this;
  }

  async #connect(): Promise<void> {
    const outcome = await this.#open();
    if (!outcome.ok) {
      this.destroy(new TunnelError(outcome.problem.message, outcome));
      return;
    }
    const channel = outcome.value;
    channel.on('error', error => this.destroy(new Error(errorText(error))));
    if (this.destroyed) {
      channel.destroy();
      return;
    }
    this.#channel = channel;
    channel.on('data', (chunk: Buffer) => {
      if (!this.push(chunk)) channel.pause();
    });
    channel.on('end', () => this.push(null));
    channel.on('close', () => this.destroy());
    this.emit('connect');
  }

  override _read(): void {
    this.#channel?.resume();
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: (error?: Error | null) => void): void {
    // Fail at once if the SSH channel is closed, because a write to a closed channel never calls back.
    if (this.#channel?.writable !== true) done(new Error('the SSH channel is closed'));
    else this.#channel.write(chunk, done);
  }

  /** Joins the four messages in which `pg` sends a query, so that both machines handle only one SSH packet. */
  override _writev(chunks: readonly {chunk: Buffer}[], done: (error?: Error | null) => void): void {
    this._write(Buffer.concat(chunks.map(({chunk}) => chunk)), 'binary', done);
  }

  override _final(done: (error?: Error | null) => void): void {
    this.#channel?.end();
    done();
  }

  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    this.#channel?.destroy();
    // Finish a moment later, because otherwise pg's "Connection terminated unexpectedly" masks the real cause.
    setImmediate(done, error);
  }

  setNoDelay(): this {
    return this;
  }

  setKeepAlive(): this {
    return this;
  }
}

/** The SSH stream could not be opened. `outcome.problem` is the problem that the ssh adapter reported. */
export class TunnelError extends Error {
  readonly outcome: Extract<Outcome<Duplex>, {ok: false}>;

  constructor(message: string, outcome: Extract<Outcome<Duplex>, {ok: false}>) {
    super(message);
    this.outcome = outcome;
  }
}
