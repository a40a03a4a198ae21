import {machineTimer, type Timer} from '../scheduling/timer.ts';
import {KeyDecoder, type KeyDecoderOptions, type KeyEvent} from './key-decoder.ts';

/** The part of process.stdin that reading keys needs. The tests pass a PassThrough. */
type KeyInput = {
  on(event: 'data', listener: (chunk: Uint8Array | string) => void): unknown;
  off(event: 'data', listener: (chunk: Uint8Array | string) => void): unknown;
  resume(): unknown;
  pause(): unknown;
  unshift(chunk: Uint8Array): unknown;
  readonly isTTY?: boolean | undefined;
  setRawMode?: (raw: boolean) => unknown;
};

/** The timeouts of the key decoder in milliseconds: for a lone ESC, for an unfinished sequence, and for an unfinished paste. */
const patience = {escape: 25, sequence: 1000, paste: 5000};

type KeyTiming = {
  /** The timer: runs a function once after a delay, and returns a function that cancels it. */
  readonly after?: Timer['after'];
};

/**
 * Puts a terminal into raw mode, and calls the listener for every key and paste, in order. The returned function stops reading, and turns raw mode off
 * unless `keepRaw` is set. It pauses the input, and the next reader gets all bytes after the last key.
 */
export function readKeys(
  input: KeyInput,
  listener: (event: KeyEvent) => void,
  timing: KeyTiming & KeyDecoderOptions = {},
): (keepRaw?: boolean) => void {
  const {after = machineTimer.after} = timing;
  const decoder = new KeyDecoder(timing);
  let cancel: (() => void) | undefined;
  let stopped = false;

  const onData = (chunk: Uint8Array | string) => {
    cancel?.();
    cancel = undefined;
    for (const {event, rest} of decoder.read(typeof chunk === 'string' ? new TextEncoder().encode(chunk) : chunk)) {
      listener(event);
      if (!stopped) continue;
      const bytes = rest();
      if (bytes.length > 0) input.unshift(bytes);
      return;
    }
    wait();
  };
  const wait = () => {
    const pending = decoder.pending;
    if (pending === 'nothing') return;
    cancel = after(patience[pending], () => {
      cancel = undefined;
      for (const event of decoder.flush()) listener(event);
    });
  };

  if (input.isTTY === true) input.setRawMode?.(true);
  input.on('data', onData);
  input.resume();
  return (keepRaw = false) => {
    stopped = true;
    cancel?.();
    cancel = undefined;
    input.off('data', onData);
    input.pause();
    if (input.isTTY === true && !keepRaw) input.setRawMode?.(false);
  };
}
