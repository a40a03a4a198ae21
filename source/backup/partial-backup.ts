import {mkdir, open, readdir, readFile, rename, rm, statfs, writeFile} from 'node:fs/promises';
import {join} from 'node:path';
import * as z from 'zod';
import {bad, errorCode, errorText, good, type Outcome} from '../outcome/outcome.ts';
import {parseJson} from '../text/json.ts';
import {size} from '../text/size.ts';
import {type BackupWriter, partialSuffix, writerFile} from './backups-folder.ts';
import {type BackupDescription, descriptionFile, descriptionText} from './description.ts';
import {removeFolder, whyForeign} from './remove-folder.ts';

/** A backup in progress. Its folder gets the final name when the backup is complete. */
export type PartialBackup = {
  folder: string;
  /** Writes `backup.json`, and renames the folder to its final name. Resolves with that folder. */
  finish(description: BackupDescription): Promise<Outcome<string>>;
  discard(): Promise<void>;
};

/** Creates the folder for a new backup, and its parent if that is missing. Only the owner may read the new folders. */
export async function beginPartial(
  parent: string,
  name: string,
  writer: BackupWriter,
): Promise<Outcome<PartialBackup>> {
  const folder = join(parent, name + partialSuffix);
  try {
    await mkdir(parent, {recursive: true, mode: 0o700});
    await mkdir(folder, {mode: 0o700});
    await writeFile(join(folder, writerFile), `${JSON.stringify(writer)}\n`, {mode: 0o600});
  } catch (error) {
    return bad('configuration', `${folder} cannot be created: ${errorText(error)}`, {
      remedy: `check the permissions of ${parent}, and its free disk space`,
    });
  }
  // A finished backup no longer has this folder. A folder that cannot be removed is reported by the next backup.
  const discard = () => removeFolder(folder).catch(() => undefined);
  return good({
    folder,
    discard,
    async finish(description) {
      try {
        await writeFile(join(folder, descriptionFile), descriptionText(description), {mode: 0o600, flush: true});
        await rm(join(folder, writerFile));
        await rename(folder, join(parent, name));
        await syncFolder(parent);
        return good(join(parent, name));
      } catch (error) {
        return bad('internal', `${folder} cannot be completed: ${errorText(error)}`);
      }
    },
  });
}

async function syncFolder(folder: string): Promise<void> {
  const handle = await open(folder, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

const writerSchema = z.object({machine: z.string(), process: z.number().int().positive()});

/**
 * Removes the folders that interrupted backups have left. Keeps a folder that another machine or a running process writes, that does not name its
 * writer, or that has a file of somebody else. Resolves with one message for each folder.
 */
export async function removeLeftovers(
  parent: string,
  {machine}: BackupWriter,
  runs: (process: number) => boolean,
): Promise<readonly string[]> {
  const names = await readdir(parent).catch(() => []);
  const lines: string[] = [];
  for (const name of names.filter(each => each.endsWith(partialSuffix))) {
    const folder = join(parent, name);
    const writer = await writerIn(join(folder, writerFile));
    if (writer === undefined) lines.push(`${folder} stays: it does not say which program writes it`);
    else if (writer.machine !== machine) lines.push(`${folder} stays: it was written on ${writer.machine}`);
    else if (runs(writer.process)) lines.push(`${folder} stays: process ${writer.process} may still write it`);
    else {
      const reason = await removeLeftover(folder).catch(errorText);
      lines.push(
        reason === undefined ? `${folder}, left by an interrupted backup, was removed` : `${folder} stays: ${reason}`,
      );
    }
  }
  return lines;
}

/** Removes a folder, or returns the reason why it has to stay. */
async function removeLeftover(folder: string): Promise<string | undefined> {
  const reason = await whyForeign(folder);
  if (reason === undefined) await removeFolder(folder);
  return reason;
}

/** Reads which process writes or uses a backup from a file. Returns undefined if the file cannot be read or parsed. */
export async function writerIn(file: string): Promise<BackupWriter | undefined> {
  return writerSchema.safeParse(parseJson(await readFile(file, 'utf8').catch(() => ''))).data;
}

/** Whether a process runs on this machine. A process of another user counts too. */
export function processRuns(id: number): boolean {
  try {
    process.kill(id, 0);
    return true;
  } catch (error) {
    return errorCode(error) === 'EPERM';
  }
}

/** Checks that a folder has disk space for a backup. Only the size of the databases is known; the WAL needs additional space. */
export async function diskSpaceFor(folder: string, databaseBytes: number): Promise<Outcome<void>> {
  const {bavail, bsize} = await statfs(folder);
  const free = bavail * bsize;
  const needed = backupBytes(databaseBytes);
  if (free >= needed) return good(undefined);
  return bad('configuration', `${folder} has ${size(free)} free, the backup needs about ${size(needed)}`, {
    remedy: `free ${size(needed - free)} more there, or use another directory`,
  });
}

/** The size of a backup with its WAL, if the data cannot be compressed. */
function backupBytes(databaseBytes: number): number {
  return databaseBytes * 1.05 + 128 * 1024 ** 2;
}
