import {appendFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync} from 'node:fs';
import {readFile} from 'node:fs/promises';
import {join} from 'node:path';
import {promisify} from 'node:util';
import {gzip, gzipSync} from 'node:zlib';
import {bad, errorText, good, isMissing, type Outcome, type Problem} from '../outcome/outcome.ts';
import type {RecordingLines} from './recording.ts';
import {lineReader, partsOf, type StoredLine, storedLines} from './stored-lines.ts';

/** The folder with the recordings of a cluster, below the state folder of pgaf. */
export function recordingFolder(stateFolder: string, cluster: string): string {
  return join(stateFolder, 'recordings', encodeURIComponent(cluster));
}

const keptMs = 24 * 3_600_000;
/** The size limit for all compressed recordings of a cluster. */
const mostBytes = 20 * 1024 * 1024;
const ending = '.jsonl.gz';

/** Compresses a batch of lines as a gzip member of its own, so that damage in a file loses only that batch. */
export function packLines(lines: readonly string[]): Buffer {
  return gzipSync(`${lines.join('\n')}\n`);
}

/** Compresses lines asynchronously, so that the console is not held up. */
export function packLinesSoon(lines: readonly string[]): Promise<Buffer> {
  return promisify<string, Buffer>(gzip)(`${lines.join('\n')}\n`);
}

/** Appends packed lines to the file of this hour. */
export function appendRecording(folder: string, packed: Buffer, now: number, owner: number): void {
  mkdirSync(folder, {recursive: true, mode: 0o700});
  const hour = new Date(now).toISOString().slice(0, 13);
  appendFileSync(join(folder, `${hour}-${owner}${ending}`), packed, {mode: 0o600});
}

/** Deletes the recordings that are older than a day, and the oldest ones beyond the size limit. */
export function pruneRecordings(folder: string, now: number): void {
  if (!existsSync(folder)) return;
  let bytes = 0;
  for (const {path, changedAt, size} of filesIn(folder).toReversed()) {
    bytes += size;
    if (now - changedAt > keptMs || bytes > mostBytes) rmSync(path, {force: true});
  }
}

/** Called for a recording file that is partly or completely unreadable. */
export type DamageListener = (path: string, problem: Problem) => void;

/** Reads the lines of a file, or of all files in a folder, oldest first. Several consoles may have written them. Damaged parts are skipped. */
export function readRecording(place: string, damaged: DamageListener): Outcome<RecordingLines> {
  try {
    const paths = statSync(place).isDirectory() ? filesIn(place).map(({path}) => path) : [place];
    const files = paths.map(path => linesOf(path, damaged));
    return good(textsOf(files.length === 1 ? files.flat() : oneAtATime(files)));
  } catch (error) {
    return bad('configuration', `${place} cannot be read as a recording: ${errorText(error)}`);
  }
}

/** The number of newest lines that a timeline needs. */
const mostLines = 5000;

/** The recorded lines since a moment, unpacked one at a time. If there are too many, the lines in the middle of healthy periods are left out first. */
export function* recordedSince(
  folder: string,
  since: number,
  damaged: DamageListener = () => undefined,
): Iterable<string> {
  if (!existsSync(folder)) return;
  try {
    const files = filesIn(folder).filter(({changedAt}) => changedAt >= since);
    const all = files.flatMap(({path}) => linesOf(path, damaged));
    const lines = inOrder(all.filter(({at}) => at >= since));
    const isHealthy = (index: number) => lines[index]?.level === 'healthy';
    const isKept = (index: number) => lines.length <= mostLines || ![index - 1, index, index + 1].every(isHealthy);
    const textOf = lineReader();
    for (const line of lines.filter((_line, index) => isKept(index)).slice(-mostLines)) yield textOf(line);
  } catch (error) {
    damaged(folder, bad('configuration', errorText(error)).problem);
  }
}

/** The recorded lines from a time on, about a minute at once. What is damaged or gone is left out. */
export async function* linesByPart(folder: string, since: number): AsyncGenerator<RecordingLines, void> {
  for (const {path} of readableFilesIn(folder).filter(({changedAt}) => changedAt >= since))
    for (const part of partsOf(await readFile(path).catch(() => Buffer.alloc(0))))
      yield textsOf(storedLines(part).lines.filter(({at}) => at >= since));
}

function readableFilesIn(folder: string): ReturnType<typeof filesIn> {
  try {
    return filesIn(folder);
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    return [];
  }
}

/** Unpacks a line only when it is asked for. */
function textsOf(lines: readonly StoredLine[]): RecordingLines {
  const textOf = lineReader();
  const at = (index: number) => {
    const line = lines.at(index);
    return line && textOf(line);
  };
  return {length: lines.length, at};
}

function inOrder(lines: readonly StoredLine[]): readonly StoredLine[] {
  return lines.toSorted((one, other) => one.at - other.at);
}

/** A console that has recorded nothing for this long was closed or asleep. */
const longestGapMs = 120_000;

/** Follows one console for as long as it records, because two may see different things at the same moment. */
function oneAtATime(files: readonly (readonly StoredLine[])[]): readonly StoredLine[] {
  const successors = new Map(files.flatMap(lines => lines.map((line, index) => [line, lines[index + 1]] as const)));
  let awaited: StoredLine | undefined;
  return inOrder(files.flat()).filter(line => {
    if (awaited !== undefined && line !== awaited) return false;
    const next = successors.get(line);
    awaited = next !== undefined && next.at >= line.at && next.at - line.at <= longestGapMs ? next : undefined;
    return true;
  });
}

/** Reads the recorded lines of a file, which may be an archive of `pgaf report --full`. Lines that belong to no recording are skipped. */
function linesOf(path: string, damaged: DamageListener): readonly StoredLine[] {
  const reportDamage = (message: string) => damaged(path, bad('configuration', message).problem);
  try {
    const {lines, isWhole} = storedLines(readFileSync(path));
    if (lines.length === 0) reportDamage('it is damaged, or not a recording');
    else if (!isWhole) reportDamage('it is damaged: a part of it is missing');
    return lines;
  } catch (error) {
    // A missing file is not damage, because another console may just have deleted it.
    if (!isMissing(error)) reportDamage(errorText(error));
    return [];
  }
}

/** The recording files in a folder, oldest first. */
function filesIn(folder: string): readonly {path: string; changedAt: number; size: number}[] {
  return readdirSync(folder)
    .filter(name => name.endsWith(ending))
    .sort()
    .flatMap(name => {
      const path = join(folder, name);
      const found = statSync(path, {throwIfNoEntry: false});
      return found === undefined ? [] : [{path, changedAt: found.mtimeMs, size: found.size}];
    });
}
