import {closeSync, fsyncSync, mkdirSync, openSync, readFileSync, renameSync, rmSync, writeFileSync} from 'node:fs';
import {homedir} from 'node:os';
import {dirname, isAbsolute, join} from 'node:path';
import {errorText} from '../outcome/outcome.ts';

type Variables = Readonly<Record<string, string | undefined>>;

/** The folder for the audit log and the recordings: `$XDG_STATE_HOME/pgaf`, by default in ~/.local/state. */
export function stateFolder(environment: Variables): string {
  return ownFolder(environment.XDG_STATE_HOME, '.local/state');
}

/** The XDG specification says to ignore a relative path. */
function ownFolder(given: string | undefined, inHome: string): string {
  return join(given !== undefined && isAbsolute(given) ? given : join(homedir(), inHome), 'pgaf');
}

/** The text of a small file that may be absent. Empty if it cannot be read. */
export function textOfFile(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}

/**
 * Writes a small file, by default one that only its owner can read. It renames a temporary file, so that an interruption leaves no half file.
 * Returns the reason if it fails. It does not wait for the disk, which would stall a console or a watcher.
 */
export function replaceFile(file: string, text: string, mode = 0o600): string | undefined {
  return replace(file, text, mode, false);
}

/** The same for a file that has to survive a power failure. */
export function replaceFileDurably(file: string, text: string, mode = 0o600): string | undefined {
  return replace(file, text, mode, true);
}

function replace(file: string, text: string, mode: number, flush: boolean): string | undefined {
  const partial = `${file}.${process.pid}.partial`;
  try {
    mkdirSync(dirname(file), {recursive: true, mode: 0o700});
    // The flag `wx` does not follow a symbolic link that somebody has put at the temporary path.
    writeFileSync(partial, text, {mode, flag: 'wx', flush});
    renameSync(partial, file);
    if (flush) syncFolder(dirname(file));
    return undefined;
  } catch (error) {
    try {
      rmSync(partial);
    } catch {
      // The temporary file was never created.
    }
    return errorText(error);
  }
}

/** Makes the names in a folder durable. */
export function syncFolder(folder: string): void {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(folder, 'r');
    fsyncSync(descriptor);
  } catch {
    // Some file systems, such as SMB, cannot sync a folder.
  }
  if (descriptor !== undefined) closeSync(descriptor);
}
