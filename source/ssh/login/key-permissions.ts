import {stat} from 'node:fs/promises';

/** ssh leaves out a private key of its own user that others can read; pgaf uses it. The warning, where that is so. */
export async function keyWarning(file: string): Promise<string | undefined> {
  try {
    const {mode, uid} = await stat(file);
    if (uid !== process.getuid?.() || (mode & 0o077) === 0) return undefined;
    return `other users can read ${file}, so ssh ignores this key: chmod 600 ${file}`;
  } catch {
    // The key was read a moment ago: a file that has gone since warns of nothing.
    return undefined;
  }
}
