import {createReadStream} from 'node:fs';
import {stat} from 'node:fs/promises';
import {buffer} from 'node:stream/consumers';
import {legacyHookDecode} from '@exodus/bytes/encoding-lite.js';
import {bad, errorText, good, type Outcome} from '../outcome/outcome.ts';
import {undecodable} from '../text/safe-line.ts';

/** The size limit for a text file. A configuration with 300 hosts has only 60 kB. */
const mostBytes = 1024 * 1024;

/** Reads a text file that a person has written. `shown` is its name in messages. */
export async function readTextFile(file: string, shown: string): Promise<Outcome<string>> {
  try {
    const {size} = await stat(file);
    if (size > mostBytes) return tooLarge(shown, `${(size / mostBytes).toFixed(1)} MB`);
    // A pipe or a device reports no size, so this reads one byte more than the limit.
    const content = await buffer(createReadStream(file, {end: mostBytes}));
    if (content.length > mostBytes) return tooLarge(shown, 'more than 1 MB');
    const text = legacyHookDecode(content).replaceAll(/\r(?!\n)/g, '\n');
    const index = text.search(undecodable);
    if (index === -1) return good(text);
    const lines = text.slice(0, index).split('\n');
    const place = `${shown}:${lines.length}:${[...(lines.at(-1) ?? '')].length + 1}`;
    return bad('configuration', `${place}: there is a character that is not UTF-8`, {remedy: 'save the file as UTF-8'});
  } catch (error) {
    return bad('configuration', `${shown} cannot be read: ${errorText(error)}`, {
      remedy: 'check the path and its permissions',
    });
  }
}

function tooLarge(shown: string, size: string): Outcome<never> {
  return bad('configuration', `${shown} has ${size}, and pgaf reads 1 MB at most`, {
    remedy: 'check that this is the right file',
  });
}
