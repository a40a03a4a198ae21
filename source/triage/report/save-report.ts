import {writeFile} from 'node:fs/promises';
import {homedir} from 'node:os';
import {bad, errorCode, errorText, good, type Outcome} from '../../outcome/outcome.ts';

/** Writes a report into a new file. Only its owner can read it, and nothing is overwritten. */
export async function saveReport(file: string, content: string | Uint8Array): Promise<Outcome<undefined>> {
  try {
    await writeFile(file.replace(/^~(?=\/)/, homedir()), content, {flag: 'wx', mode: 0o600});
    return good(undefined);
  } catch (error) {
    const isThere = errorCode(error) === 'EEXIST';
    return isThere
      ? bad('configuration', `${file} exists already`, {remedy: 'name another file'})
      : bad('configuration', `${file} cannot be written: ${errorText(error)}`);
  }
}
