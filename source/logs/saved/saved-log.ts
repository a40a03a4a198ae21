import {closeSync, constants, createReadStream, openSync, readSync, statSync} from 'node:fs';
import {stat} from 'node:fs/promises';
import {Socket} from 'node:net';
import type {Readable} from 'node:stream';
import {getBOMEncoding} from '@exodus/bytes/encoding-lite.js';
import {bad, errorCode, errorText, type Problem} from '../../outcome/outcome.ts';
import {LineDecoder} from '../encoding/line-decoder.ts';
import {type LogInput, type RunningInput, remark} from '../log-input.ts';
import {EntryReader} from '../parsing/entry-reader.ts';
import {cleanLine} from '../parsing/line-wrapping.ts';
import {UndatedTime} from '../parsing/undated-time.ts';
import {growingFile} from './growing-file.ts';
import {markBytes, packingOf, UnpackError, unpacked} from './unpack.ts';

const dayMs = 86_400_000;

/**
 * Reads a saved log, which may be compressed, or a named pipe. With `follow`, it continues with what is written to the file later. `encoding` applies
 * to a log without a byte-order mark.
 */
export function fileInput(path: string, now: () => number, follow: boolean, encoding?: string): LogInput {
  return {
    name: path,
    host: null,
    start(listener) {
      const running = startStream(now, listener, {encoding});
      const growing = () =>
        growingFile(path, {
          caughtUp() {
            running.settle();
            listener.caughtUp();
          },
          replaced: () => listener.entry(remark(now(), `${path} was replaced; the new one is read`)),
        });
      const begin = async () => {
        if (isPipe(path)) return running.read(unpacked(openPipe(path)), undefined);
        const grows = follow && packingOf(beginOf(path)) === undefined;
        const firstDay = await firstDayOf(path, now, encoding);
        running.read(grows ? growing() : openLog(path), firstDay);
      };
      begin().catch((error: unknown) => listener.ended(unreadable(path, error)));
      return running;
    },
  };
}

/** This many bytes from the end of a long log are shown until the whole log is read. */
const endBytes = 256 * 1024;

/** Reads only the end of a long saved log. Undefined for a short log, a pipe, or a format that has to be read from the start. */
export function fileEndInput(path: string, now: () => number, encoding?: string): LogInput | undefined {
  const {size, mtimeMs} = statSync(path);
  if (size < 8 * endBytes || isPipe(path)) return undefined;
  const begin = beginOf(path);
  if (packingOf(begin) !== undefined) return undefined;
  return {
    name: path,
    host: null,
    start(listener) {
      // Times without a date get the day on which the file was last written.
      const running = startStream(() => Math.min(mtimeMs, now()), listener, {
        isCut: true,
        encoding: getBOMEncoding(begin) ?? encoding,
      });
      // UTF-16 can only be read from an even position.
      running.read(createReadStream(path, {start: size - endBytes - (size % 2)}), undefined);
      return running;
    },
  };
}

/** Reads a log from a pipe until the pipe ends. */
export function streamInput(stream: Readable, now: () => number, encoding?: string): LogInput {
  return {
    name: '-',
    host: null,
    start(listener) {
      const running = startStream(now, listener, {encoding});
      running.read(unpacked(stream), undefined);
      return running;
    },
  };
}

function startStream(
  now: () => number,
  listener: Parameters<LogInput['start']>[0],
  {isCut = false, encoding}: {isCut?: boolean; encoding: string | undefined},
): RunningInput & {read(stream: Readable, firstDay: number | undefined): void} {
  let reader: EntryReader | undefined;
  let input: Readable | undefined;
  let isPaused = false;
  let isClosed = false;
  return {
    read(stream, firstDay) {
      if (isClosed) {
        stream.destroy();
        return;
      }
      input = stream;
      let hasWarned = false;
      const begun: EntryReader = new EntryReader({now, firstDay, isCut}, entry => {
        if (!hasWarned && begun.guessedZone !== undefined) {
          hasWarned = true;
          listener.entry(remark(entry.order, formatGuess(begun.guessedZone)));
        }
        listener.entry(entry);
      });
      reader = begun;
      const take = (lines: readonly string[], isPlain: boolean) => {
        for (const line of lines) begun.line(line, isPlain);
      };
      const decoder = new LineDecoder(take, {isCut, encoding});
      const end = (problem: Problem | undefined) => {
        decoder.end();
        begun.flush();
        listener.ended(problem);
      };
      stream.on('data', (chunk: Buffer) => decoder.push(chunk));
      stream.once('end', () => end(undefined));
      stream.once('error', error => end(unreadable('the log', error)));
      if (isPaused) stream.pause();
    },
    settle: () => reader?.settle(),
    pause() {
      isPaused = true;
      input?.pause();
    },
    resume() {
      isPaused = false;
      input?.resume();
    },
    close() {
      isClosed = true;
      input?.destroy();
    },
  };
}

function formatGuess({zone, offset}: {zone: string; offset: number}): string {
  const assumed = `UTC${offset < 0 ? '' : '+'}${offset / 3_600_000}`;
  return `the zone ${zone} has several meanings, and is read as ${assumed}. For another one, name the server's region: TZ=REGION/CITY pgaf logs FILE`;
}

/** Whether a file can be read only once, such as `<(ssh vm1 docker logs pg_node1)` or /dev/stdin. */
export function isPipe(path: string): boolean {
  const found = statSync(path);
  return !found.isFile() && !found.isDirectory();
}

/** Opens a named pipe. An ordinary file stream that waits for a pipe would keep Node from exiting. */
function openPipe(path: string): Readable {
  if (!statSync(path).isFIFO()) return createReadStream(path);
  return new Socket({fd: openSync(path, constants.O_RDONLY | constants.O_NONBLOCK), writable: false});
}

function beginOf(path: string): Buffer {
  const begin = Buffer.alloc(markBytes);
  const file = openSync(path, 'r');
  try {
    return begin.subarray(0, readSync(file, begin));
  } finally {
    closeSync(file);
  }
}

function openLog(path: string): Readable {
  return unpacked(createReadStream(path, {highWaterMark: 256 * 1024}));
}

function unreadable(path: string, error: unknown): Problem {
  if (error instanceof UnpackError) return bad('configuration', error.message, {remedy: error.remedy}).problem;
  const code = errorCode(error);
  if (code === 'ENOENT') return bad('configuration', `there is no file ${path}`).problem;
  if (code === 'EISDIR') return bad('configuration', `${path} is a directory`, {remedy: 'name its files'}).problem;
  if (code === 'EACCES') return bad('configuration', `you may not read ${path}`).problem;
  return bad('configuration', `${path} cannot be read: ${errorText(error)}`).problem;
}

/** The day of a log's first line, if its last line was written at the file's modification time. Undefined if the lines have dates. */
async function firstDayOf(path: string, now: () => number, encoding?: string): Promise<number | undefined> {
  const days = new DayCount();
  const decoder = new LineDecoder(
    lines => {
      for (const line of lines) days.line(line);
    },
    {encoding},
  );
  try {
    for await (const chunk of openLog(path)) {
      decoder.push(chunk);
      if (days.hasDates) return undefined;
    }
  } catch (error) {
    // Ignore a damaged compressed file here, because the lines before the damage should still be read.
    if (!(error instanceof UnpackError)) throw error;
  }
  decoder.end();
  if (days.last === undefined || days.quoted !== undefined) return days.quoted;
  const {mtimeMs} = await stat(path);
  return Math.floor((Math.min(mtimeMs, now()) + 60_000 - days.last) / dayMs) * dayMs;
}

/** Counts how often a log passes midnight, for logs whose lines have a time but no date. */
class DayCount {
  hasDates: boolean = false;
  /** The time of the last line, in milliseconds since the midnight before the first line. */
  last: number | undefined;
  /** The day of the first line, calculated from the date in a PostgreSQL line that pg_autoctl quotes. */
  quoted: number | undefined;
  /** Counts the days as the entry reader will, but from day 0 and without an upper limit. */
  readonly #time = new UndatedTime({firstDay: 0, now: () => Number.POSITIVE_INFINITY});

  line(raw: string): void {
    if (this.hasDates) return;
    if (/^\D*\d{4}-\d\d-\d\d[T ]\d\d:/.test(raw.slice(0, 60))) this.hasDates = true;
    const [, hours, minutes, seconds, date] =
      /^(\d\d):(\d\d):(\d\d) (?:\d+ [A-Z]+ +(\d{4}-\d\d-\d\d) )?/.exec(cleanLine(raw.slice(0, 60))) ?? [];
    if (hours === undefined) return;
    this.last = this.#time.at((Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds)) * 1000);
    if (date !== undefined) this.quoted ??= Date.parse(date) - Math.floor(this.last / dayMs) * dayMs;
  }
}
