import {appendFile, mkdtempDisposable} from 'node:fs/promises';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import type {LogChunk} from '../../console/log/log-texts.ts';
import {bad, errorText, good, type Outcome} from '../../outcome/outcome.ts';
import type {Terminal} from '../../terminal/terminal.ts';
import {runOnTerminal} from './run-on-terminal.ts';

/** Shows a text in the user's pager, which has the terminal until it exits. The temporary file is private, and is deleted afterwards. */
export async function openPager(
  pieces: Iterable<LogChunk>,
  terminal: Pick<Terminal, 'suspend' | 'resume'>,
  environment: Readonly<Record<string, string | undefined>>,
): Promise<Outcome<void>> {
  const pager = environment.PAGER?.trim() || 'less';
  try {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'pgaf-'));
    const file = join(folder.path, 'log');
    for (const {text} of pieces) await appendFile(file, text, {mode: 0o600});
    const status = await runOnTerminal(terminal, pager, [file]);
    return status === 127 ? bad('configuration', `there is no ${pager} on this machine: set PAGER`) : good(undefined);
  } catch (error) {
    return bad('configuration', `the pager could not be opened: ${errorText(error)}`);
  }
}
