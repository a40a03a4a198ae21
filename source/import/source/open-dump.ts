import {spawn} from 'node:child_process';
import {createReadStream} from 'node:fs';
import {access, constants, stat} from 'node:fs/promises';
import type {Readable} from 'node:stream';
import type {StepTools} from '../../actions/action.ts';
import {giveUp, valueOrThrow} from '../../exec/psql-session.ts';
import {bad, errorText, good, type Outcome} from '../../outcome/outcome.ts';
import {shownName} from '../../postgres/table-names.ts';
import {programText} from '../../programs/program-text.ts';
import {checkedPipe} from '../../text/checked-pipe.ts';
import {identifierPattern, unquoted} from '../rehearsal/script-facts.ts';
import {countQuery, quotedTable, type TableName} from '../tables.ts';
import {connectedTo, type ImportWorkplace, linesOf, type ProgramPlace, piped, sed, shell} from '../workplace.ts';
import {type OpenedSource, type SourceRows, scriptFile} from './opened-source.ts';

/** A dump on this machine. The size of a directory or a pipe is not known. */
export type DumpFile = {path: string; isDirectory: boolean; bytes: number | undefined};

/** Another database of this cluster. Its dump stays on the primary's host. */
export type OwnDatabase = {database: string; bytes: number | undefined};

export async function findDump(path: string): Promise<Outcome<DumpFile>> {
  try {
    const found = await stat(path);
    await access(found.isDirectory() ? `${path}/toc.dat` : path, constants.R_OK);
    if (found.isFile() && found.size === 0) return bad('configuration', `${path} is empty`);
    return good({path, isDirectory: found.isDirectory(), bytes: found.isFile() ? found.size : undefined});
  } catch (error) {
    return bad('configuration', `the dump cannot be read: ${errorText(error)}`, {
      remedy: 'give a file or directory that pg_dump has written, or postgresql://USER@HOST/DATABASE',
    });
  }
}

/** The first bytes of files that are no dump, and what to do with each. */
const mistakenFiles = [
  [/^425a683/, 'is compressed with bzip2: unpack it with bunzip2'],
  [/^504b0304/, 'is a zip file: unpack it with unzip'],
  [/^(fffe|feff)/, "is in UTF-16, as PowerShell's > writes it: dump again with pg_dump --file"],
] as const;

/** The oldest pg_restore that reads each minor version of the archive format. A later format needs at least 19. */
const readersOfFormat = [
  [14, 12],
  [15, 16],
  [16, 17],
] as const;

/** Sends a dump to the workplace. `major` is the version of the nodes. */
export async function openDump(
  workplace: ImportWorkplace,
  file: DumpFile | OwnDatabase,
  major: number,
  {note, transferred}: StepTools,
): Promise<OpenedSource> {
  const {temporary} = workplace;
  const what = 'path' in file ? `sending the dump to ${workplace.host}` : `dumping ${file.database}`;
  note(what);
  const receive = temporary(shell(programText('import/receive.sh')));
  const received = await ('path' in file
    ? linesOf(
        workplace,
        receive,
        bytesOf(file, bytes => transferred({what, bytes, totalBytes: file.bytes})),
      )
    : linesOf(
        workplace,
        piped(workplace.primary(connectedTo(file.database, ['pg_dump', '--format=custom'])), receive),
      ));
  const head = received.join('').replaceAll(' ', '');
  const mistake = mistakenFiles.find(([bytes]) => bytes.test(head));
  if (mistake !== undefined && 'path' in file) giveUp(`${file.path} ${mistake[1]}`);
  const format = /^5047444d5001(..)/.exec(head)?.[1];
  if (format === undefined) {
    await linesOf(workplace, temporary(['mv', 'dump', scriptFile]));
    return {};
  }
  const needed = readersOfFormat.find(([minor]) => Number.parseInt(format, 16) <= minor)?.[1] ?? 19;
  const reader = needed > major ? valueOrThrow(await workplace.newerPrograms(needed)) : temporary;
  note('reading the dump');
  return openArchive(workplace, reader);
}

function bytesOf({path, isDirectory}: DumpFile, sent: (bytes: number) => void): Readable {
  const stream = isDirectory
    ? spawn('tar', ['-cf', '-', '.'], {cwd: path, stdio: ['ignore', 'pipe', 'ignore']}).stdout
    : createReadStream(path);
  let bytes = 0;
  return stream.map((chunk: Buffer) => {
    bytes += chunk.length;
    sent(bytes);
    return chunk;
  });
}

/** Standard input lists the entries of the archive that it prints. */
const restore = 'cat >entries && pg_restore --use-list=entries --no-tablespaces';

/** Reads the whole archive once, which finds a truncated one, and counts the rows of each table. */
async function openArchive(workplace: ImportWorkplace, reader: ProgramPlace): Promise<OpenedSource> {
  const entries = await linesOf(workplace, reader(['pg_restore', '--list', '--create', 'dump']));
  const listOf = (chosen: readonly string[]) => `${chosen.join('\n')}\n`;
  const isRowsOf = (entry: string, name = '') => /^\d+; \d+ \d+ TABLE DATA (.*)/.exec(entry)?.[1]?.startsWith(name);
  const data = entries.filter(entry => isRowsOf(entry) && !isRowsOf(entry, 'cron job '));
  const printRows = `${restore} --data-only --file=- dump`;
  // The last line of dd begins with the number of bytes.
  const counting = `${checkedPipe('LC_ALL=C dd bs=64k 2>copied', '"$@"')} && tail -n 1 copied`;
  const counter = shell(counting, ...sed(programText('import/count-rows.sed'), '-n'));
  const counted = await linesOf(workplace, reader(piped(shell(printRows), counter)), listOf(data));
  const counts = rowCounts(counted);
  // An archive of INSERT statements has no rows to count, so it goes through the rehearsal like a script.
  const inRows = new Set(counts.length === 0 ? [] : data);
  await linesOf(
    workplace,
    reader(shell(`${restore} --create --file=${scriptFile} dump`)),
    listOf(entries.filter(entry => !inRows.has(entry))),
  );
  if (counts.length === 0) return {};
  const rowsOf = new Map(counts.map(each => [quotedTable(each), String(each.rows)]));
  const rows: SourceRows = {
    bytes: Number.parseInt(counted.at(-1) ?? '', 10),
    tables: counts.map(each => ({...each, size: each.rows})),
    read: (leftOut, load) =>
      load({
        argv: shell(printRows),
        place: reader,
        input: listOf(data.filter(entry => !leftOut.some(each => isRowsOf(entry, `${each.schema} ${each.ownName} `)))),
        expect: async tables =>
          tables.map(each => ({
            name: shownName(each),
            query: countQuery(each),
            answer: async () => rowsOf.get(quotedTable(each)) ?? '0',
          })),
      }),
  };
  return {rows};
}

const copyStatement = new RegExp(`^COPY (${identifierPattern})\\.(${identifierPattern}) `);

/** Reads the output of count-rows.sed. */
function rowCounts(lines: readonly string[]): readonly (TableName & {rows: number})[] {
  return lines.flatMap((line, index) => {
    const [, schema, name] = copyStatement.exec(line) ?? [];
    if (schema === undefined || name === undefined) return [];
    const rows = Number(lines[index + 2]) - Number(lines[index + 1]) - 1;
    return [{schema: unquoted(schema), ownName: unquoted(name), rows}];
  });
}
