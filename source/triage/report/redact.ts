import {mask, maskAndTell} from '../../cluster/secrets/mask-passwords.ts';
import {escapeMarkdown} from './markdown.ts';

export type TextFile = {path: string; text: string};

type Redacted = {
  files: readonly TextFile[];
  /** How often each rule has found something. Goes on counting what `clean` finds. */
  counts: ReadonlyMap<string, number>;
  /** Takes secrets out of another text: those that the rules find, and those of the files. */
  clean(text: string): string;
};

/** A field of JSON with such a name is a secret, whatever is in it. */
const secretField =
  /(?:password|passwd|passphrase|secret|token|credentials?|cookie|authorization|(?:api|access|private|account)[-_]?key)s?$|^(?:auth|pass|pw|pwd)$/i;

/**
 * Takes the secrets out of files that leave the house. What a rule finds in one file is taken out of all others too, where nothing announces it.
 * In doubt it masks too much. JSON stays JSON.
 */
export function redact(files: readonly TextFile[]): Redacted {
  const counts = new Map<string, number>();
  const secrets = new Set<string>();
  let known: readonly string[] | undefined;
  const count = (rule: string, times = 1) => void counts.set(rule, (counts.get(rule) ?? 0) + times);
  const found = (secret: string, rule: string) => {
    count(rule);
    for (const each of formsOf(secret).filter(isTelling)) {
      if (secrets.has(each)) continue;
      secrets.add(each);
      known = undefined;
    }
  };
  const byRules = (text: string) => maskAndTell(text, found);
  const withoutKnown = (text: string) => {
    // The longest first: one secret may be a part of another.
    known ??= [...secrets].sort((one, other) => other.length - one.length);
    return known.reduce((rest, secret) => {
      if (!rest.includes(secret)) return rest;
      const parts = rest.split(secret);
      count('found elsewhere', parts.length - 1);
      return parts.join(mask);
    }, text);
  };
  const field = (name: string, text: string) => {
    if (!secretField.test(name) || text === '' || text === mask) return text;
    found(text, 'JSON');
    return mask;
  };
  const masked = files.map(file => withTexts(file, byRules, field));
  return {
    files: masked.map(file => withTexts(file, withoutKnown)),
    counts,
    clean: text => withoutKnown(byRules(text)),
  };
}

type Change = (text: string) => string;

/** A text of JSON, after the name of its field if it has one. */
const jsonTexts = /(?:"((?:[^"\\]|\\.)*)"(\s*:\s*))?("(?:[^"\\]|\\.)*")/g;

/** The file with its text changed; of JSON, each text in it by itself. Most of them come again and again. */
function withTexts({path, text}: TextFile, change: Change, field?: (name: string, text: string) => string): TextFile {
  if (!/\.jsonl?$/.test(path)) return {path, text: change(text)};
  const known = new Map<string, string>();
  const changed = text.replace(jsonTexts, (all: string, name: string | undefined, colon: string, quoted: string) => {
    const before = known.get(all);
    if (before !== undefined) return before;
    const plain = unquoted(quoted);
    const after = change(field?.(name ?? '', plain) ?? plain);
    const result = after === plain ? all : `${name === undefined ? '' : `"${name}"${colon}`}${JSON.stringify(after)}`;
    known.set(all, result);
    return result;
  });
  return {path, text: changed};
}

/** What is no JSON, whatever the file is called, is a text all the same. */
function unquoted(quoted: string): string {
  try {
    return String(JSON.parse(quoted));
  } catch {
    return quoted.slice(1, -1);
  }
}

/** The secret without what quotes it, and as other formats write it. */
function formsOf(secret: string): readonly string[] {
  const bare = secret
    .replace(/^(?:e|u&)?['"]+|^\$\w*\$/i, '')
    .replace(/['"\\,;]+$|\$\w*\$$/g, '')
    .trim();
  const words = bare.split(/\s+/);
  // A comment or a header is taken out whole; the secret is one of its words.
  if (words.length > 1) return words.filter(isLikelySecret);
  return [...new Set([bare, decoded(bare), encodeURIComponent(bare), escapeMarkdown(bare)])];
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** A word of a sentence that nobody would say: no time, no name such as pg_node1. */
function isLikelySecret(word: string): boolean {
  if (word.length < 8 || !/\d/.test(word) || !/[a-z]/i.test(word)) return false;
  return !/^[("]*scram-sha-256|^[\d.:/TZ+-]+$|^[a-z_]+\d*$/.test(word);
}

/** A password that is also a word, such as `postgres`, cannot be taken out everywhere. */
function isTelling(secret: string): boolean {
  return !secret.includes(mask) && (secret.length >= 12 || (secret.length >= 5 && /[^a-z_]/.test(secret)));
}
