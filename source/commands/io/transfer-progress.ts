import {size} from '../../text/size.ts';
import type {CommandIo} from './command-io.ts';

const onTerminalMs = 500;
const inLogMs = 10_000;
/** The transfer rate is averaged over this period, because a transfer may start late or stall. */
const rateOverMs = 10_000;

/** Prints the progress of a transfer. On a terminal it updates one line; otherwise it prints a new line at intervals. */
export function transferProgress(
  what: string,
  {stderr}: Pick<CommandIo, 'stderr'>,
  isTerminal = process.stderr.isTTY,
  now: () => number = () => performance.now(),
): {at(bytes: number, totalBytes: number): void; end(): void} {
  const everyMs = isTerminal ? onTerminalMs : inLogMs;
  let latest = {at: now(), bytes: 0, totalBytes: 0};
  let printedAt = latest.at;
  /** The progress reports within the last `rateOverMs`, plus the last report before that period. */
  let samples: {at: number; bytes: number}[] = [latest];
  const print = (at: number) => {
    const {bytes, totalBytes} = latest;
    samples = samples.filter((_, index) => at - (samples[index + 1]?.at ?? at) < rateOverMs);
    const from = samples[0] ?? latest;
    const seconds = Math.min(rateOverMs, Math.max(1, at - from.at)) / 1000;
    const line = `  ${what}: ${size(bytes)} of ${size(Math.max(bytes, totalBytes))}, ${size((bytes - from.bytes) / seconds)}/s`;
    samples.push({at, bytes});
    printedAt = at;
    stderr(isTerminal ? `\r${line}\u001b[K` : `${line}\n`);
  };
  const printWhenDue = () => {
    if (now() - printedAt >= everyMs) print(now());
  };
  const timer = setInterval(() => {
    if (latest.bytes > 0 && latest.bytes < latest.totalBytes) printWhenDue();
  }, everyMs).unref();
  return {
    at(bytes, totalBytes) {
      latest = {at: now(), bytes, totalBytes};
      printWhenDue();
    },
    end() {
      clearInterval(timer);
      if (latest.bytes === 0) return;
      print(latest.at);
      if (isTerminal) stderr('\n');
    },
  };
}
