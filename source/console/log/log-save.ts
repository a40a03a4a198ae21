import {open} from 'node:fs/promises';
import {homedir} from 'node:os';
import {bad, errorText, good} from '../../cluster/problem.ts';
import type {PromptAnswer} from '../prompt/prompt.ts';
import type {LogPiece} from './log-texts.ts';

/** Writes a log into a new file that only its owner can read; nothing is overwritten. `tell` hears how much of it is written, in per cent. */
export async function saveLog(
  path: string,
  pieces: Iterable<LogPiece>,
  tell: (percent: number) => void = () => undefined,
): Promise<PromptAnswer> {
  try {
    const file = await open(path.replace(/^~(?=\/)/, homedir()), 'wx', 0o600);
    let told = 0;
    try {
      for (const {text, done} of pieces) {
        await file.appendFile(text);
        const percent = Math.floor(done * 10) * 10;
        if (percent > told && percent < 100) tell(percent);
        told = percent;
      }
    } finally {
      await file.close();
    }
    return good({text: `saved to ${path}`});
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'EEXIST')
      return bad('configuration', `${path} exists already`, {remedy: 'name another file'});
    return bad('configuration', `${path} could not be written: ${errorText(error)}`);
  }
}
