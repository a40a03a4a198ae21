import {closeSync, constants, openSync, writeSync} from 'node:fs';
import {machineTimer, type Timer} from '../scheduling/timer.ts';

/** Writes frames to the terminal without ever blocking. At most one frame is pending at a time. */
export type FrameSink = {
  /** True while the last frame is still being written. Do not call `write` then. */
  readonly busy: boolean;
  write(frame: string | Uint8Array): void;
  /** Calls the listener whenever the sink is no longer busy. Returns a function that unsubscribes. */
  onDrain(listener: () => void): () => void;
  /** Called once when the terminal is gone (its window or connection was closed). */
  onGone(listener: (error: Error) => void): void;
  /**
   * Drops the pending frame, and writes a final `text` at once. It waits at most a third of a second for a stalled terminal. Returns false when the
   * terminal did not accept all of the text.
   */
  finish(text: string): boolean;
  close(): void;
};

/** The device that a sink writes to. Like writeSync on a non-blocking descriptor, `write` throws EAGAIN when the terminal is stalled. */
export type SinkDevice = Pick<Timer, 'after'> & {
  write(bytes: Uint8Array, offset: number): number;
  close(): void;
  /** Stops the whole program for a moment. */
  pause(milliseconds: number): void;
};

/**
 * Opens the terminal of standard output a second time, for non-blocking writes. O_NONBLOCK belongs to the open file description, so other programs on
 * the terminal are not affected. If that fails, the device is standard output itself, which may block.
 */
export function openTerminalDevice(paths = ['/proc/self/fd/1', '/dev/tty']): SinkDevice {
  const descriptor = paths.reduce<number | undefined>((opened, path) => opened ?? tryOpen(path), undefined);
  return {
    write: (bytes, offset) => writeSync(descriptor ?? 1, bytes, offset),
    close: () => {
      if (descriptor !== undefined) closeSync(descriptor);
    },
    after: machineTimer.after,
    pause: milliseconds => {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, milliseconds);
    },
  };
}

/** Creates a sink for a device. While the terminal is stalled, the sink retries at growing intervals. */
export function createSink(device: SinkDevice): FrameSink {
  return new DeviceSink(device);
}

const firstRetryMs = 1;
const lastRetryMs = 50;
const longestFinishMs = 300;
const finishPauseMs = 10;

/** CAN: ends a control sequence that was cut off in the middle. */
const cancelSequence = '\u0018';

class DeviceSink implements FrameSink {
  readonly #device: SinkDevice;
  #pending: Uint8Array | undefined;
  #offset = 0;
  #retryMs = firstRetryMs;
  #cancelRetry: (() => void) | undefined;
  #gone: boolean = false;
  readonly #drainListeners = new Set<() => void>();
  #goneListener: (error: Error) => void = () => undefined;

  constructor(device: SinkDevice) {
    this.#device = device;
  }

  get busy(): boolean {
    return this.#pending !== undefined;
  }

  write(frame: string | Uint8Array): void {
    if (this.#gone || frame.length === 0) return;
    if (this.#pending !== undefined) throw new Error('a frame is still on its way to the terminal');
    this.#pending = typeof frame === 'string' ? encoder.encode(frame) : frame;
    this.#offset = 0;
    this.#retryMs = firstRetryMs;
    this.#push();
  }

  onDrain(listener: () => void): () => void {
    this.#drainListeners.add(listener);
    return () => this.#drainListeners.delete(listener);
  }

  onGone(listener: (error: Error) => void): void {
    this.#goneListener = listener;
  }

  finish(text: string): boolean {
    const torn = this.#pending !== undefined && this.#offset > 0;
    this.#drop();
    if (this.#gone) return false;
    const bytes = encoder.encode(torn ? cancelSequence + text : text);
    let offset = 0;
    for (let waited = 0; offset < bytes.length && waited < longestFinishMs;) {
      try {
        offset += this.#device.write(bytes, offset);
      } catch (error) {
        if (!isTemporary(error)) return false;
        this.#device.pause(finishPauseMs);
        waited += finishPauseMs;
      }
    }
    return offset === bytes.length;
  }

  close(): void {
    this.#drop();
    if (!this.#gone) this.#device.close();
    this.#gone = true;
  }

  #drop(): void {
    this.#cancelRetry?.();
    this.#cancelRetry = undefined;
    this.#pending = undefined;
  }

  #push(): void {
    const waited = this.#cancelRetry !== undefined;
    this.#cancelRetry = undefined;
    const pending = this.#pending;
    if (pending === undefined) return;
    try {
      while (this.#offset < pending.length) {
        const written = this.#device.write(pending, this.#offset);
        this.#offset += written;
        if (written > 0) this.#retryMs = firstRetryMs;
      }
    } catch (error) {
      this.#failed(error);
      return;
    }
    this.#pending = undefined;
    if (waited) this.#drained();
  }

  #failed(error: unknown): void {
    if (isTemporary(error)) {
      this.#cancelRetry = this.#device.after(this.#retryMs, () => this.#push());
      this.#retryMs = Math.min(lastRetryMs, this.#retryMs * 2);
      return;
    }
    this.#pending = undefined;
    this.close();
    this.#goneListener(error instanceof Error ? error : new Error(String(error)));
    this.#drained();
  }

  #drained(): void {
    for (const listener of [...this.#drainListeners]) listener();
  }
}

const encoder = new TextEncoder();

function tryOpen(path: string): number | undefined {
  try {
    return openSync(path, constants.O_WRONLY | constants.O_NONBLOCK | constants.O_NOCTTY);
  } catch {
    // The path does not exist on this system, or belongs to another user. The caller tries the next path.
    return undefined;
  }
}

function isTemporary(error: unknown): boolean {
  return error instanceof Error && 'code' in error && (error.code === 'EAGAIN' || error.code === 'EINTR');
}
