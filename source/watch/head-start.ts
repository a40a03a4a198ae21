/** Time in which the other hosts are left alone, and time in which nothing but the monitor is asked, unless it has answered before. */
const connectionsMs = 250;
const commandsMs = 500;
/** How long the other hosts wait for the SSH handshake with the monitor's host. Three handshakes at once take more than twice as long as one. */
const handshakeMs = 500;
/** From then on, and again once it is connected, the monitor has this long to answer alone. On a slow machine, other commands would delay its answer further. */
const answerMs = 1500;

/**
 * The monitor alone can fill the table, and is asked first: three handshakes and a dozen `docker` commands at once take more of this
 * machine and of the hosts than its answer does.
 */
export class HeadStart {
  readonly forConnections: Promise<void>;
  /** Resolves with true when the collector was closed in the meantime. */
  readonly forCommands: Promise<boolean>;
  readonly #connect = Promise.withResolvers<void>();
  readonly #command = Promise.withResolvers<boolean>();
  #connectTimer = setTimeout(() => this.#connect.resolve(), connectionsMs);
  #commandTimer = setTimeout(() => this.monitorSpoke(), commandsMs);
  #isReached: boolean = false;
  #isConnected: boolean = false;
  #isOver: boolean = false;

  constructor() {
    this.forConnections = this.#connect.promise;
    this.forCommands = this.#command.promise;
  }

  /** The monitor's host has accepted the connection; it has not said anything yet. */
  hostReached(): void {
    if (this.#isOver || this.#isReached) return;
    this.#isReached = true;
    clearTimeout(this.#connectTimer);
    clearTimeout(this.#commandTimer);
    this.#connectTimer = setTimeout(() => this.#connect.resolve(), handshakeMs);
    this.#commandTimer = setTimeout(() => this.monitorSpoke(), answerMs);
  }

  /** The monitor's host is connected to, or its first attempt has failed: then there is nothing to wait for. */
  hostAnswered(isConnected: boolean): void {
    if (!isConnected) this.#end(false);
    if (this.#isOver || this.#isConnected) return;
    this.#isConnected = true;
    clearTimeout(this.#commandTimer);
    this.#commandTimer = setTimeout(() => this.monitorSpoke(), answerMs);
  }

  /** Lets the other hosts begin: the monitor has answered, or nothing has to come first. */
  monitorSpoke(): void {
    this.#end(false);
  }

  close(): void {
    this.#end(true);
  }

  #end(isOver: boolean): void {
    this.#isOver = true;
    clearTimeout(this.#connectTimer);
    clearTimeout(this.#commandTimer);
    this.#connect.resolve();
    this.#command.resolve(isOver);
  }
}
