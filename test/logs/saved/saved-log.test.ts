import {execFileSync, spawnSync} from 'node:child_process';
import {appendFileSync, mkdtempSync, renameSync, rmSync, utimesSync, writeFileSync} from 'node:fs';
import {writeFile} from 'node:fs/promises';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {Readable} from 'node:stream';
import {gzipSync} from 'node:zlib';
import {afterEach, beforeEach, describe, expect, onTestFinished, test, vi} from 'vitest';
import type {LogEntry} from '../../../source/logs/log-entry.ts';
import {type LogInput, remark} from '../../../source/logs/log-input.ts';
import {printLogs} from '../../../source/logs/print-logs.ts';
import {fileInput, streamInput} from '../../../source/logs/saved/saved-log.ts';
import {readAt} from '../read-entries.ts';

let folder = '';
let path = '';
let printed: LogEntry[] = [];
let problems: string[] = [];
let ending = new AbortController();

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'pgaf-saved-'));
  path = join(folder, 'saved.log');
  printed = [];
  problems = [];
  ending = new AbortController();
});

afterEach(() => {
  ending.abort();
  rmSync(folder, {recursive: true, force: true});
});

/** Returns how many of the logs could be read. */
async function print(inputs: readonly LogInput[], follow = false): Promise<number> {
  const read = await printLogs(inputs, {
    ...{
      follow,
      now: Date.now,
      signal: ending.signal,
      offsetMs: () => 0,
      problem: ({message}) => problems.push(message),
    },
    print: entry => printed.push(entry),
  });
  return read.length;
}

const times = () => printed.map(({at}) => new Date(at ?? 0).toISOString().slice(0, 16));

test('a saved log without dates is dated by the modification time of its file', async () => {
  writeFileSync(path, '22:00:00 1 INFO  a\n03:00:00 1 INFO  b\n02:00:00 1 INFO  c\n');
  const written = Date.parse('2026-03-05T02:00:01Z') / 1000;
  utimesSync(path, written, written);
  expect(await print([fileInput(path, () => readAt, false)])).toBe(1);
  expect(times()).toEqual(['2026-03-03T22:00', '2026-03-04T03:00', '2026-03-05T02:00']);
});

test('a line of PostgreSQL in such a log supplies the date', async () => {
  writeFileSync(path, '23:00:00 1 INFO  a\n01:00:02 1 ERROR 2024-02-08 01:00:01.000 UTC [9] FATAL:  b\n');
  await print([fileInput(path, () => readAt, false)]);
  expect(times()).toEqual(['2024-02-07T23:00', '2024-02-08T01:00']);
});

test('a log may have any number of lines of the same moment', async () => {
  writeFileSync(path, '2026-05-04 10:20:30 UTC [42] LOG:  x\n'.repeat(50_000));
  await print([fileInput(path, () => readAt, false)]);
  expect(printed).toHaveLength(50_000);
});

test('nothing is waited for without any log', async () => {
  expect(await print([])).toBe(0);
});

test('a compressed log is read too', async () => {
  writeFileSync(path, gzipSync('2026-05-04 10:20:30 UTC [42] LOG:  packed\n'));
  await print([fileInput(path, () => readAt, false)]);
  expect(printed.map(({message}) => message)).toEqual(['packed']);
});

test('a file that is written to is followed, also when another one takes its name', async () => {
  const soon = {timeout: 60_000};
  const messages = () => printed.map(({message}) => message);
  writeFileSync(path, 'one\ntwo\n');
  const all = print([{...fileInput(path, Date.now, true), newest: 1}], true);
  await vi.waitFor(() => expect(messages()).toEqual(['two']), soon);
  appendFileSync(path, 'three\n');
  await vi.waitFor(() => expect(messages()).toEqual(['two', 'three']), soon);
  appendFileSync(path, 'last\n');
  renameSync(path, `${path}.1`);
  writeFileSync(path, 'four\n');
  const replaced = `${path} was replaced; the new one is read`;
  await vi.waitFor(() => expect(messages()).toEqual(expect.arrayContaining(['last', 'four', replaced])), soon);
  ending.abort();
  await all;
});

test('a log that is far ahead is paused until the others have caught up', async () => {
  const calls: string[] = [];
  const ahead: LogInput = {
    ...{name: 'ahead', host: null},
    start(listener) {
      setImmediate(() => {
        for (let index = 0; index < 50_000; index++) listener.entry(remark(index, 'x'));
      });
      const note = (call: string) => () => void calls.push(call);
      return {
        settle: () => undefined,
        pause: note('pause'),
        resume: () => void listener.ended(undefined),
        close: note('close'),
      };
    },
  };
  const behind = Promise.withResolvers<() => void>();
  const slow: LogInput = {
    ...{name: 'slow', host: null},
    start(listener) {
      behind.resolve(() => listener.ended(undefined));
      return {settle: () => undefined, pause: () => undefined, resume: () => undefined, close: () => undefined};
    },
  };
  const all = print([ahead, slow]);
  await vi.waitFor(() => expect(calls).toEqual(['pause']), {timeout: 60_000});
  expect(printed).toEqual([]);
  (await behind.promise)();
  expect(await all).toBe(2);
  expect(printed).toHaveLength(50_000);
});

test('a file that cannot be read is reported in plain words', async () => {
  const said: string[] = [];
  await printLogs([fileInput(path, Date.now, false), fileInput(folder, Date.now, false)], {
    ...{follow: false, now: Date.now, signal: ending.signal, offsetMs: () => 0, print: () => undefined},
    problem: ({message}) => said.push(message),
  });
  expect(new Set(said)).toEqual(new Set([`there is no file ${path}`, `${folder} is a directory`]));
});

test('a saved log says once how it reads a zone with several meanings', async () => {
  vi.stubEnv('TZ', 'UTC');
  onTestFinished(() => void vi.unstubAllEnvs());
  writeFileSync(path, '2026-07-04 10:20:30.000 PST [42] LOG:  hello\n'.repeat(2));
  await print([fileInput(path, Date.now, false)]);
  expect(printed.map(({message}) => message)).toEqual([
    expect.stringMatching(/^the zone PST has several meanings, and is read as UTC-8\. .*TZ=/),
    'hello',
    'hello',
  ]);
});

describe('a log that is not a plain file', () => {
  const text = '2026-05-04 10:20:30 UTC [42] ERROR:  one\n2026-05-04 10:20:31 UTC [42] LOG:  two\n';
  const messages = () => printed.map(({message}) => message);
  const packed = (program: string, input: string | Buffer = text) => execFileSync(program, ['-c'], {input});
  const isInstalled = (program: string) => spawnSync(program, ['--help']).error === undefined;

  test.each(['gzip', 'xz', 'zstd', 'bzip2'].filter(isInstalled))(
    'is unpacked with %s, from a file and byte by byte',
    async program => {
      writeFileSync(path, packed(program));
      const bytes = Readable.from([...packed(program, packed('gzip'))].map(byte => Buffer.from([byte])));
      expect(await print([fileInput(path, Date.now, true), streamInput(bytes, Date.now)])).toBe(2);
      expect(messages()).toEqual(['one', 'one', 'two', 'two']);
    },
  );

  test.each(['gzip', 'xz'].filter(isInstalled))('is read as far as its %s data goes, and then fails', async program => {
    writeFileSync(path, packed(program).subarray(0, -6));
    expect(await print([fileInput(path, Date.now, false)])).toBe(0);
    expect([messages(), problems]).toEqual([
      ['one', 'two'],
      [expect.stringContaining(`its ${program} data is damaged`)],
    ]);
  });

  test('is refused by the name of its format: an archive, and what no installed program unpacks', async () => {
    writeFileSync(path, text);
    const archive = execFileSync('tar', ['-czf', '-', '-C', folder, 'saved.log']);
    const others = ['504b03041400', 'fd377a585a000004'].map(digits => Buffer.from(digits, 'hex'));
    vi.stubEnv('PATH', folder);
    try {
      for (const bytes of [archive, ...others]) await print([streamInput(Readable.from([bytes]), Date.now)]);
    } finally {
      vi.unstubAllEnvs();
    }
    expect(printed).toEqual([]);
    expect(problems).toEqual([
      'it is a tar archive',
      'it is a zip archive',
      'it is compressed with xz, and xz is not installed',
    ]);
  });

  test('is read whole from a pipe with a name', async () => {
    execFileSync('mkfifo', [path]);
    const [count] = await Promise.all([print([fileInput(path, Date.now, false)]), writeFile(path, gzipSync(text))]);
    expect([count, messages()]).toEqual([1, ['one', 'two']]);
  });
});

describe('an entry that is too long', () => {
  const time = '2026-05-04 10:20:30.000 UTC';
  const long = 'a "b" \\ é '.repeat(200_000);
  const csv = (message: string) =>
    `${time},"app","orders",42,"[local]",1.2,3,"SELECT",${time},4/2,0,ERROR,42P01,"${message.replaceAll('"', '""')}",,,,,,,,,"psql"`;
  const json = (message: string) => JSON.stringify({timestamp: time, pid: 42, error_severity: 'ERROR', message});
  const plain = (message: string) => `${time} [42] ERROR:  ${message}`;

  test.each<readonly [string, (message: string) => string, string]>([
    ['plain text', plain, long],
    ['a csvlog', csv, long],
    ['a csvlog, with many lines', csv, `${'x'.repeat(999)}\n`.repeat(5000)],
    ...[0, 1, 2, 3, 4, 5, 6].map(
      shift => ['a jsonlog', json, `${'x'.repeat(shift)}${'\u0001\\'.repeat(200_000)}`] as const,
    ),
  ])('keeps its severity and is marked as cut: %s', async (_format, write, message) => {
    writeFileSync(path, `${write(message)}\n${write('next')}\n`);
    await print([fileInput(path, Date.now, false)]);
    const ends = printed.map(({severity, message, lines}) => [severity, (lines.at(-1) ?? message).slice(-13)]);
    expect(ends).toEqual([
      ['ERROR', '[cut by pgaf]'],
      ['ERROR', 'next'],
    ]);
  });
});
