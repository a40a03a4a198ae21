import {execFileSync} from 'node:child_process';
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {gzipSync} from 'node:zlib';
import * as fc from 'fast-check';
import {packTar} from 'modern-tar';
import {expect, onTestFinished, test} from 'vitest';
import {assess} from '../../source/cluster/assess.ts';
import {Player} from '../../source/recording/player.ts';
import {
  encodeObservation,
  isWorthRecording,
  ObservationReader,
  type RecordedSnapshot,
} from '../../source/recording/recording.ts';
import {
  appendRecording,
  packLines,
  pruneRecordings,
  readRecording,
  recordedSince,
} from '../../source/recording/recording-files.ts';
import {play} from '../cluster/play.ts';

/** A minute in which the primary is killed and replaced; an observation each second. */
const observations: readonly RecordedSnapshot[] = play(['10 kill pg_node1'], 90).map(({snapshot, now}) => ({
  snapshot,
  at: now,
}));
const lines = observations.map((observation, index) => encodeObservation(observation, observations[index - 1]));

function linesIn(...wanted: Parameters<typeof readRecording>): readonly (string | undefined)[] {
  const read = readRecording(...wanted);
  if (!read.ok) throw new Error(read.problem.message);
  return Array.from({length: read.value.length}, (_, index) => read.value.at(index));
}

test('a recording is read back with the same meaning as what was seen', () => {
  const reader = new ObservationReader();
  for (const [index, observation] of observations.entries()) {
    const read = reader.read(lines[index] ?? '');
    expect(read?.at).toBe(observation.at);
    expect(read && assess(read.snapshot, read.at)).toEqual(assess(observation.snapshot, observation.at));
  }
});

test('an invalid line of a recording is skipped', async () => {
  await fc.assert(
    fc.property(fc.oneof(fc.string(), fc.json()), line => new ObservationReader().read(line) === undefined),
  );
  expect(new ObservationReader().read((lines[0] ?? '').slice(0, 500))).toBe(undefined);
});

test('the verdict is recorded seldom while it stays, each second after a change, and a change at once', () => {
  const last = (seconds: number, level: 'healthy' | 'down', since = 0) => ({
    at: seconds * 1000,
    level,
    since: since * 1000,
  });
  const isWorth = (before: ReturnType<typeof last> | undefined, seconds: number, level: 'healthy' | 'down') =>
    isWorthRecording(before, {at: seconds * 1000, level});
  expect(isWorth(undefined, 0, 'healthy')).toBe(true);
  expect(isWorth(last(0, 'healthy'), 5, 'healthy')).toBe(false);
  expect(isWorth(last(0, 'healthy'), 10, 'healthy')).toBe(true);
  expect(isWorth(last(0, 'healthy'), 0.1, 'down')).toBe(true);
  expect(isWorth(last(60, 'down'), 61, 'down')).toBe(true);
  expect(isWorth(last(3600, 'down'), 3601, 'down')).toBe(false);
  expect(isWorth(last(3600, 'down'), 3610, 'down')).toBe(true);
});

function levelOf(player: Player) {
  return assess(player.observation.snapshot, player.observation.at).verdict.level;
}

test('a recording plays at its speed, stops, and goes to each change of the verdict and back', () => {
  const player = Player.of(lines, 0);
  if (player === undefined) throw new Error('there are observations');
  const begin = player.range.from;
  expect(player.tick(500)).toBe(false);
  expect(player.tick(1000)).toBe(true);
  expect(player.observation.at).toBe(begin + 1000);
  player.pause();
  expect(player.tick(9000)).toBe(false);
  player.pause();
  player.speed = 5;
  player.tick(10_000);
  expect(player.observation.at).toBe(begin + 6000);
  expect(levelOf(player)).toBe('healthy');
  expect(player.change(1, 10_000)).toBe(true);
  expect(levelOf(player)).not.toBe('healthy');
  expect(player.change(-1, 10_000)).toBe(false);
  player.go(player.range.to + 5000, 10_000);
  expect(player.observation.at).toBe(player.range.to);
  expect(player.observation.snapshot.events.at(-1)).toEqual(observations.at(-1)?.snapshot.events.at(-1));
  expect(player.change(1, 10_000)).toBe(false);
});

test('a replay moves by a time, at least to the next snapshot, and reports every change', () => {
  const player = Player.of(lines, 0);
  if (player === undefined) throw new Error('there are observations');
  const begin = player.range.from;
  let told = 0;
  player.subscribe(() => {
    told += 1;
  });
  player.move(30_000, 0);
  expect(player.observation.at).toBe(begin + 30_000);
  player.move(10, 0);
  expect(player.observation.at).toBe(begin + 31_000);
  player.move(-10, 0);
  player.move(-100_000, 0);
  expect(player.observation.at).toBe(begin);
  player.pause();
  expect(told).toBe(5);
  const {stretches, isPaused} = player.timeline;
  expect(isPaused).toBe(true);
  expect(stretches.at(0)).toMatchObject({from: begin, level: 'healthy'});
  expect(stretches.at(-1)?.to).toBe(player.range.to);
  expect(stretches.length).toBeGreaterThan(1);
});

test('a recording with stored levels is the same, and is not assessed again', () => {
  const levels = play(['10 kill pg_node1'], 90).map(({verdict}) => verdict.level);
  const short = observations.map((observation, index) =>
    encodeObservation(observation, observations[index - 1], levels[index]),
  );
  const [one, other] = [Player.of(lines, 0), Player.of(short, 0)];
  expect(one?.timeline).toEqual(other?.timeline);
  for (const player of [one, other]) player?.go(Number.POSITIVE_INFINITY, 0);
  expect(one?.observation).toEqual(other?.observation);
  const wrong = short.map(line => line.replace(/"level":"\w+"/, '"level":"down"'));
  expect(Player.of(wrong, 0)?.timeline.stretches.map(({level}) => level)).toContain('down');
});

test('the support bundle of a report can be replayed too', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-recording-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const file = join(folder, 'incident.tar.gz');
  const entry = (name: string, body: string) => ({header: {name, size: Buffer.byteLength(body)}, body});
  const recording = entry('incident/recording.jsonl', `${lines.slice(0, 3).join('\n')}\n`);
  const other = '# Incident\n{}\n';
  writeFileSync(file, gzipSync(await packTar([entry('report.md', other), recording, entry('z.txt', other)])));
  const read = readRecording(file, () => undefined);
  const player = Player.of(read.ok ? read.value : [], 0);
  expect(player?.range).toEqual({from: observations[0]?.at, to: observations[2]?.at});
});

test('a replay skips the hours in which no console was open', () => {
  const [first, second] = observations;
  if (first === undefined || second === undefined) throw new Error('there are observations');
  const later = {...second, at: first.at + 7_200_000};
  const player = Player.of([encodeObservation(first, undefined), encodeObservation(later, first)], 0);
  expect(player?.tick(900)).toBe(false);
  expect(player?.tick(1000)).toBe(true);
  expect(player?.observation.at).toBe(later.at);
});

test('a replay follows one console for as long as it records', () => {
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-recording-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const some = (...wanted: number[]) => lines.filter((_, index) => wanted.includes(index));
  appendRecording(folder, packLines(some(0, 2)), 0, 7);
  appendRecording(folder, packLines(some(1, 3)), 0, 8);
  expect(linesIn(folder, () => undefined)).toEqual(some(0, 2, 3));
});

test('files keep one day, only for their owner, and a file that was cut off is read as far as it goes', () => {
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-recording-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const now = Date.UTC(2026, 0, 15, 3);
  appendRecording(folder, packLines(lines.slice(0, 2)), now, 7);
  appendRecording(folder, packLines(lines.slice(2, 4)), now, 7);
  appendRecording(folder, packLines(lines.slice(4, 5)), now + 3_600_000, 7);
  expect(linesIn(folder, () => undefined)).toEqual(lines.slice(0, 5));
  const [first = '', second = ''] = readdirSync(folder).map(name => join(folder, name));
  expect(statSync(first).mode & 0o777).toBe(0o600);
  truncateSync(first, statSync(first).size - 20);
  expect(linesIn(first, () => undefined).slice(0, 3)).toEqual(lines.slice(0, 3));
  utimesSync(first, 0, (now - 25 * 3_600_000) / 1000);
  utimesSync(second, 0, now / 1000);
  pruneRecordings(folder, now);
  expect(readdirSync(folder).map(name => join(folder, name))).toEqual([second]);
  writeFileSync(join(folder, 'plain.jsonl'), lines.slice(0, 2).join('\n'));
  expect(linesIn(join(folder, 'plain.jsonl'), () => undefined)).toEqual(lines.slice(0, 2));
  expect(readRecording(join(folder, 'missing'), () => undefined)).toMatchObject({ok: false});
});

test.each<[string, (bytes: Buffer, second: number) => Buffer, readonly number[]]>([
  [
    'a changed byte',
    (bytes, second) => bytes.fill(bytes.readUInt8(second + 99) ^ 0xff, second + 99, second + 100),
    [0, 2, 3],
  ],
  ['zero bytes at its beginning', bytes => bytes.fill(0, 0, 50), [1, 2, 3]],
  ['zero bytes at its end', (bytes, second) => bytes.fill(0, second), [0, 3]],
  ['nothing but zero bytes', bytes => bytes.fill(0), [3]],
  ['no bytes', () => Buffer.alloc(0), [3]],
])('a file with %s is named, and costs only what is damaged', (_what, damage, kept) => {
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-recording-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const packed = lines.slice(0, 4).map(line => packLines([line]));
  for (const [index, part] of packed.entries()) appendRecording(folder, part, index < 3 ? 0 : 3_600_000, 7);
  const file = join(folder, '1970-01-01T00-7.jsonl.gz');
  writeFileSync(file, damage(readFileSync(file), packed[0]?.length ?? 0));
  const named: string[] = [];
  const expected = kept.map(index => lines[index]);
  expect(linesIn(folder, path => named.push(path))).toEqual(expected);
  expect([...recordedSince(folder, 0, path => named.push(path))]).toEqual(expected);
  expect(named).toEqual([file, file]);
});

test('an incident stays in the timeline, however many healthy hours follow it', () => {
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-recording-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const day = Array.from({length: 8000}, (_, at) =>
    JSON.stringify({format: 1, at, level: at === 5 ? 'down' : 'healthy'}),
  );
  appendRecording(folder, packLines(day), 0, 7);
  expect([...recordedSince(folder, 0)]).toEqual([0, 4, 5, 6, 7999].map(at => day[at]));
});

test('a recording that is larger than the heap can be replayed, and read for a timeline', () => {
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-recording-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const [first] = observations;
  if (first === undefined) throw new Error('there are observations');
  const quiet = encodeObservation(first, first, 'healthy');
  const count = Math.ceil(100e6 / quiet.length / 100);
  for (let part = 0; part < count; part++) {
    const batch = Array.from({length: 100}, (_, index) => quiet.replace(/"at":\d+/, `"at":${1 + part * 100 + index}`));
    appendRecording(folder, packLines(batch), 0, 7);
  }
  const script = `
    const {readRecording, recordedSince} = await import(process.argv[2] + 'recording-files.ts');
    const {Player} = await import(process.argv[2] + 'player.ts');
    const {observationsIn} = await import(process.argv[2] + 'recording.ts');
    const {recordedTimeline} = await import(process.argv[2] + '../triage/timeline/recorded-facts.ts');
    recordedTimeline(observationsIn(recordedSince(process.argv[1], ${count * 100 - 4999})), at => at);
    const player = Player.of(readRecording(process.argv[1], () => {}).value, 0);
    player.go(Infinity, 0);
    console.log(player.observation.at + ' ' + [...recordedSince(process.argv[1], player.observation.at - 1)].length);`;
  const source = new URL('../../source/recording/', import.meta.url).href;
  const argv = ['--max-old-space-size=64', '--input-type=module', '-e', script, folder, source];
  expect(execFileSync(process.execPath, argv, {encoding: 'utf8'})).toBe(`${count * 100} 2\n`);
});
