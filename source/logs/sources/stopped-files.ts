import {inspectionFormat, parseInspection} from '../../docker/containers/inspection.ts';
import {dockerProblem} from '../../docker/docker-problem.ts';
import {good, type Outcome, type Problem} from '../../outcome/outcome.ts';
import {keepErrorTail} from '../../ssh/error-tail.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {copyMarks} from '../scripts/postgres-files.ts';
import {filesInTarball, type TarballFile} from './tarball.ts';

type StoppedFilesOptions = {
  host: HostConnection;
  docker: readonly string[];
  container: string;
  signal: AbortSignal;
  /** Read only the end of the newest log file, which is quick however much PostgreSQL has logged. */
  onlyLastWords?: boolean | undefined;
};

/** pgaf reads at most this many of the newest log bytes from a stopped container. PostgreSQL begins a new file after 10 MB. */
const mostBytes = 16 * 1024 * 1024;
const lastWordsBytes = 2 * 1024 * 1024;
/** The number of bytes of a tarball that is enough to read the name and the time of its first file. */
const headerBytes = 4096;
/** Runs a command and prints only the `head` or `tail` ($1) of its output, $2 bytes long, because a tarball of all logs may be large. */
export const partOfOutputScript = 'part=$1 most=$2; shift 2; "$@" | "$part" -c "$most"';

/** The log files, oldest first. `copiedAt` is when they were copied from another node with PGDATA, or 0 if they were not. */
type StoppedFiles = {files: readonly TarballFile[]; copiedAt: number};

/** The deadline for `docker cp`. Docker has to copy the whole folder before pgaf gets its end. */
const deadlineMs = 60_000;

/** The usual locations of PGDATA, for a container whose environment and command do not name it. */
const usualData = ['/var/lib/postgres/pgaf', '/var/lib/postgresql/pgaf', '/var/lib/postgresql/data'];

/**
 * Reads the log files that PostgreSQL has left in a stopped container, with `docker cp`, which changes nothing. The result is empty if there are no
 * such files.
 */
export async function readStoppedFiles(options: StoppedFilesOptions): Promise<Outcome<StoppedFiles>> {
  const {host, docker, container, signal} = options;
  const inspected = await host.run([...docker, 'inspect', '--format', inspectionFormat, container], {
    deadlineMs,
    signal,
  });
  if (!inspected.ok) return inspected;
  const [known] = parseInspection(inspected.value.stdout);
  const data = known?.making?.dataDirectory;
  for (const folder of data === undefined ? usualData : [data]) {
    const current = await copied(options, `${folder}/current_logfiles`);
    if (!current.ok) return current;
    const place = currentPlace(current.value[0]?.data.toString() ?? '');
    const inside = (path: string) => (path.startsWith('/') ? path : `${folder}/${path}`);
    const newest = await copied(options, inside(place.file));
    if (!newest.ok) return newest;
    const isEnough = options.onlyLastWords === true && newest.value.length > 0;
    const all = isEnough ? newest : await copied(options, inside(place.folder));
    if (!all.ok) return all;
    const own = (files: readonly TarballFile[]) =>
      files.filter(({name}) => name === '' || name.endsWith(place.end)).map(withoutFolder);
    const files = withoutGaps(own(all.value), own(newest.value)).toSorted(byAge);
    if (files.length === 0) continue;
    const copiedAt = inside(place.file).startsWith(`${folder}/`) ? await timeOfCopy(options, folder) : 0;
    return good({files, copiedAt});
  }
  return good({files: [], copiedAt: 0});
}

/**
 * Chooses between the files of the log folder and the current file alone. Docker sends a folder sorted by name, and pgaf reads only the end of a
 * large one. With names such as postgresql-Mon.log, that end may lack the current file, and then only the current file is used.
 */
function withoutGaps(ofFolder: readonly TarballFile[], current: readonly TarballFile[]): readonly TarballFile[] {
  const [newest] = current;
  if (newest === undefined) return ofFolder;
  return ofFolder.some(({name, size}) => name === newest.name && size === newest.size) ? ofFolder : current;
}

async function timeOfCopy(options: StoppedFilesOptions, data: string): Promise<number> {
  const marks = await Promise.all(copyMarks.map(name => copied(options, `${data}/${name}`, 'head')));
  return Math.max(0, ...marks.map(mark => (mark.ok ? mark.value[0]?.modifiedAt || 0 : 0)));
}

/** Where to begin reading the log files: at an offset in one file, at the last lines, or at the files that were written after a time. */
type BeginOfFiles = {file: string; offset: number} | {lines: number} | {since: number};

/** How far the clocks of the machines may differ. The margin is generous, because reading one file too many does no harm. */
const clockMs = 300_000;

/** The requested part of the files, in whole lines. */
export function partOfFiles(files: readonly TarballFile[], begin: BeginOfFiles): readonly TarballFile[] {
  const parts =
    'lines' in begin
      ? lastLines(files, begin.lines)
      : 'since' in begin
        ? since(files, begin.since)
        : behind(files, begin);
  return parts.filter(({data}) => data.length > 0).map(withLastEnd);
}

function lastLines(files: readonly TarballFile[], count: number): readonly TarballFile[] {
  let left = count;
  const parts: TarballFile[] = [];
  for (const file of files.toReversed()) {
    if (left <= 0) break;
    const {data} = file;
    // Start before the final line feed, because it does not separate two lines.
    let from = data.length - 1;
    for (; from > 0 && left > 0; left--) from = data.lastIndexOf('\n', from - 1);
    parts.unshift({...file, data: from > 0 ? data.subarray(from + 1) : data});
  }
  return parts;
}

function since(files: readonly TarballFile[], moment: number): readonly TarballFile[] {
  return files.filter(({modifiedAt}) => !(modifiedAt < moment - clockMs));
}

function behind(files: readonly TarballFile[], {file, offset}: {file: string; offset: number}): readonly TarballFile[] {
  const index = files.findIndex(({name}) => name === file);
  return files
    .slice(Math.max(0, index))
    .map(each => (each.name === file ? {...each, data: each.data.subarray(offset)} : each));
}

/** Adds a final line feed if the last line has none, as after a power cut. */
function withLastEnd(file: TarballFile): TarballFile {
  const {data} = file;
  return data.at(-1) === 10 ? file : {...file, data: Buffer.concat([data, Buffer.from('\n')])};
}

/** Finds the current log file in the text of current_logfiles, such as `stderr log/postgresql-2026-12-20_000000.log`. */
function currentPlace(text: string): {file: string; folder: string; end: string} {
  const [, path = 'log/postgresql.log'] = /^stderr (.+)$/m.exec(text) ?? /^(?:csv|json)log (.+)$/m.exec(text) ?? [];
  const [, folder = '.', end = ''] = /^(.*)\/[^/]*?(\.[^./]*)?$/.exec(path) ?? [];
  return {file: path, folder, end};
}

function withoutFolder(file: TarballFile): TarballFile {
  return {...file, name: file.name.replace(/^.*\//s, '')};
}

function byAge(one: TarballFile, other: TarballFile): number {
  return one.modifiedAt - other.modifiedAt || (one.name < other.name ? -1 : 1);
}

/** Copies the files at a path out of the container. The result is empty if the path does not exist. */
async function copied(
  {host, docker, container, signal, onlyLastWords = false}: StoppedFilesOptions,
  path: string,
  part: 'head' | 'tail' = 'tail',
): Promise<Outcome<readonly TarballFile[]>> {
  const copy = [...docker, 'cp', `${container}:${path}`, '-'];
  const deadline = AbortSignal.timeout(deadlineMs);
  const most = part === 'head' ? headerBytes : onlyLastWords ? lastWordsBytes : mostBytes;
  const argv = ['sh', '-c', partOfOutputScript, 'pgaf', part, String(most), ...copy];
  const started = await host.stream(argv, {deadlineMs, signal: AbortSignal.any([signal, deadline])});
  if (!started.ok) return started;
  const chunks: Buffer[] = [];
  started.value.stdout.on('data', (chunk: Buffer) => chunks.push(chunk));
  const errorTail = keepErrorTail(started.value.stderr);
  const {problem} = await started.value.ended;
  if (deadline.aborted) return {ok: false, problem: tooSlow(host.name, container)};
  if (problem !== undefined) return {ok: false, problem};
  const files = filesInTarball(Buffer.concat(chunks));
  const stderr = errorTail();
  if (files.length > 0 || stderr === '' || isMissing.test(stderr)) return good(files);
  // The pipeline's exit status is that of head or tail, so assume the status 1 for Docker.
  return {ok: false, problem: dockerProblem({exitCode: 1, stderr, host: host.name, docker, container})};
}

const isMissing = /could not find the file|no such container:path|could not be found on container|no such file/i;

function tooSlow(host: string, container: string): Problem {
  return {
    kind: 'timeout',
    message: `PostgreSQL's log in ${container} on ${host} was not read within ${deadlineMs / 1000} s`,
    remedy: `on ${host}: docker cp ${container}:PGDATA/log .`,
  };
}
