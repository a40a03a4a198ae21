import {readdirSync, readFileSync} from 'node:fs';
import path from 'node:path';
import {configWords} from '../../ssh/config-words.ts';
import {decodeLeniently} from '../../text/decode-text.ts';

/** A line of ssh_config. */
type Directive = {keyword: string; words: string[]};

/** Reads the directives of an ssh_config file, in order. A missing file has none. Throws if the file cannot be read. */
export function directives(file: string): Directive[] {
  let text: string;
  try {
    text = decodeLeniently(readFileSync(file));
  } catch (error) {
    if (error instanceof Error && 'code' in error && /^(ENOENT|ENOTDIR|EISDIR)$/.test(String(error.code))) return [];
    throw error;
  }
  return text.split(/\r?\n/).flatMap(line => {
    const match = /^\s*([A-Za-z0-9]+)(?:\s*=\s*|\s+)(.*)$/.exec(line);
    if (match === null) return [];
    const [, name = '', rest = ''] = match;
    const keyword = name.toLowerCase();
    return [{keyword, words: keyword === 'proxycommand' ? [rest] : configWords(rest)}];
  });
}

/** The files that an `Include` line names. */
export function includedFiles(patterns: readonly string[], baseDirectory: string, homeDirectory: string): string[] {
  return patterns.flatMap(pattern => {
    const expanded = pattern.replace(/^~(?=\/|$)/, homeDirectory);
    return glob(path.isAbsolute(expanded) ? expanded : path.join(baseDirectory, expanded));
  });
}

/** Expands wildcards in any part of a path. The results are sorted as by glob(3). */
function glob(pattern: string): string[] {
  const {root} = path.parse(pattern);
  let found = [root];
  for (const part of pattern.slice(root.length).split('/')) {
    if (!/[*?]/.test(part)) {
      found = found.map(directory => path.join(directory, part));
      continue;
    }
    const expression = patternExpression(part);
    found = found.flatMap(directory =>
      entries(directory)
        .filter(name => expression.test(name) && (!name.startsWith('.') || part.startsWith('.')))
        .toSorted((a, b) => (a < b ? -1 : 1))
        .map(name => path.join(directory, name)),
    );
  }
  return found;
}

function entries(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    // As in glob(3), a directory that cannot be listed matches nothing.
    return [];
  }
}

/** Converts a pattern with `*` and `?`, from ssh_config or for a file name, into a regular expression. */
export function patternExpression(pattern: string, flags = 'su'): RegExp {
  const source = pattern.replaceAll(/[^A-Za-z0-9]/g, character =>
    character === '*' ? '.*' : character === '?' ? '.' : `\\u{${(character.codePointAt(0) ?? 0).toString(16)}}`,
  );
  return new RegExp(`^${source}$`, flags);
}
