import {mkdirSync, renameSync, rmSync, writeFileSync} from 'node:fs';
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

/**
 * Writes a small file, by default one that only its owner can read. It renames a temporary file, so that an interruption leaves no half file.
 * Returns the reason if it fails.
 */
export function replaceFile(file: string, text: string, mode = 0o600): string | undefined {
  const partial = `${file}.${process.pid}.partial`;
  try {
    mkdirSync(dirname(file), {recursive: true, mode: 0o700});
    // The flag `wx` does not follow a symbolic link that somebody has put at the temporary path.
    writeFileSync(partial, text, {mode, flag: 'wx'});
    renameSync(partial, file);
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
