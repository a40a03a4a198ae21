import type {Notification} from './notifications.ts';

/** More notifications between two reads are a flood, of which only the reads are shown. */
const mostBetweenReads = 50;

/**
 * Passes notifications on at a moment at which the next answer of the monitor is sure to include what they say: at once between two reads, and
 * after the answer if they came during one. Those that arrive in one piece are passed on together.
 */
export class NotificationRelay {
  readonly #passOn: (notifications: readonly Notification[]) => void;
  #waiting: Notification[] = [];
  #passed = 0;
  #isReading: boolean = true;

  constructor(passOn: (notifications: readonly Notification[]) => void) {
    this.#passOn = passOn;
  }

  hear(notification: Notification): void {
    if (this.#waiting.push(notification) === 1) process.nextTick(() => this.#flush());
  }

  /** The answer will include all that was heard so far. */
  readBegins(): void {
    this.#isReading = true;
    this.#waiting = [];
    this.#passed = 0;
  }

  readDelivered(): void {
    this.#isReading = false;
    this.#flush();
  }

  #flush(): void {
    if (this.#isReading || this.#waiting.length === 0) return;
    const notifications = this.#waiting.splice(0);
    this.#passed += notifications.length;
    if (this.#passed <= mostBetweenReads) this.#passOn(notifications);
  }
}
