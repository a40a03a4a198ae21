import {open} from 'node:fs/promises';
import {filesInArchive} from '../../logs/sources/tar-archive.ts';
import type {Catalogs} from './catalogs.ts';
import {pageBytes} from './record.ts';

const blockBytes = 512;

/** Reads the catalogs from the tar file of a base backup, and skips everything else. Throws if the file cannot be read. */
export async function readBackupCatalogs(archive: string, catalogs: Catalogs, signal: AbortSignal): Promise<void> {
  const handle = await open(archive);
  const read = async (at: number, length: number) => (await handle.read(Buffer.alloc(length), 0, length, at)).buffer;
  try {
    const {size: end} = await handle.stat();
    const files: {database: number; name: string; at: number; size: number}[] = [];
    for (let at = 0; at < end && !signal.aborted; at += blockBytes) {
      const [{name: path = '', size = 0} = {}] = filesInArchive(await read(at, blockBytes));
      const [, database = 0, name] = /^(?:\.\/)?(?:global|base\/(\d+))\/(\d+|pg_filenode\.map)$/.exec(path) ?? [];
      if (name !== undefined) files.push({database: Number(database), name, at: at + blockBytes, size});
      at += Math.ceil((size || 0) / blockBytes) * blockBytes;
    }
    for (const {name, at, size} of files) if (name === 'pg_filenode.map') catalogs.readMap(await read(at, size));
    // pg_class comes first, because it names the files of the others.
    for (const isFirst of [true, false])
      for (const {database, name, at, size} of files) {
        const file = Number(name);
        if (!catalogs.files.has(file) || isFirst !== (catalogs.files.get(file) === 'relation')) continue;
        for (let number = 0; number < Math.floor(size / pageBytes); number++)
          readDataPage(catalogs, {database, file, number}, await read(at + number * pageBytes, pageBytes));
      }
  } finally {
    await handle.close();
  }
}

export function readDataPage(catalogs: Catalogs, place: Parameters<Catalogs['readPage']>[0], page: Buffer): void {
  try {
    catalogs.readPage(place, page, 'backup');
  } catch (error) {
    // A page that was written during the backup may be torn. The WAL then has it whole.
    if (!(error instanceof RangeError)) throw error;
  }
}
