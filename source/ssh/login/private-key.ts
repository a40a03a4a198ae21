import {readFile, stat} from 'node:fs/promises';
import {legacyHookDecode} from '@exodus/bytes/encoding-lite.js';
import ssh2, {type ParsedKey} from 'ssh2';
import {bad, errorCode, errorText, good, type Outcome} from '../../outcome/outcome.ts';
import {typedWord} from '../../text/quoting.ts';
import {publicKeyIn} from './openssh-key.ts';
import {type SshQuestions, withPromptLock} from './questions.ts';

/** The content of a key file that `IdentityFile` names. */
export type KeyFile =
  | {kind: 'open'; file: string; key: ParsedKey}
  /** A private key that needs a passphrase. `publicKey` is undefined when it cannot be read without the passphrase. */
  | {kind: 'encrypted'; file: string; content: string; publicKey: ParsedKey | undefined}
  /** The file has only the public key. An ssh agent may hold the private key. */
  | {kind: 'public'; file: string; publicKey: ParsedKey}
  | {kind: 'unusable'; file: string; reason: string};

/** The private keys that were decrypted with their passphrase. They serve all hosts until pgaf exits. */
const opened = new Map<string, ParsedKey>();

const attempts = 3;

/** Reads a key file, and the `.pub` file beside it if necessary. It never asks for a passphrase. */
export async function readKeyFile(file: string): Promise<KeyFile> {
  const known = opened.get(file);
  if (known !== undefined) return {kind: 'open', file, key: known};
  const publicKey = await readPublicKey(`${file}.pub`);
  let content: string;
  try {
    content = legacyHookDecode(await readFile(file));
  } catch (error) {
    return publicKey === undefined
      ? {kind: 'unusable', file, reason: reasonOf(error)}
      : {kind: 'public', file, publicKey};
  }
  const key = parse(content);
  if (!(key instanceof Error)) {
    return key.isPrivateKey() ? {kind: 'open', file, key} : {kind: 'public', file, publicKey: key};
  }
  if (!/passphrase/i.test(key.message))
    return {kind: 'unusable', file, reason: `is not a key that pgaf can read (${strayText(content) ?? key.message})`};
  return {kind: 'encrypted', file, content, publicKey: publicHalf(content) ?? publicKey};
}

/** Decrypts a key by asking for its passphrase, at most three times. The opened key then serves all hosts until pgaf exits. */
export function unlock(
  encrypted: {file: string; content: string},
  questions: SshQuestions,
): Promise<Outcome<ParsedKey>> {
  const {file, content} = encrypted;
  return withPromptLock(async () => {
    for (let attempt = 1; attempt <= attempts; attempt++) {
      const known = opened.get(file);
      if (known !== undefined) return good(known);
      const passphrase = await questions.passphrase(file, attempt > 1);
      if (passphrase === undefined) {
        return bad('key-file', `the key ${file} needs its passphrase, and none was given`, {
          remedy: `load it into an agent with \`ssh-add ${typedWord(file)}\`, or try again and type it`,
        });
      }
      const key = parse(content, passphrase);
      if (key instanceof Error) continue;
      opened.set(file, key);
      return good(key);
    }
    return bad('key-file', `wrong passphrase for the key ${file}`, {
      remedy: `check the passphrase with \`ssh-keygen -y -f ${typedWord(file)}\``,
    });
  });
}

async function readPublicKey(file: string): Promise<ParsedKey | undefined> {
  try {
    const key = parse(legacyHookDecode(await readFile(file)));
    return key instanceof Error ? undefined : key;
  } catch {
    // A missing or unreadable .pub file is fine. It would only have saved asking for the passphrase.
    return undefined;
  }
}

/** Reads the public key from an OpenSSH private key file. That needs no passphrase. */
function publicHalf(content: string): ParsedKey | undefined {
  const bytes = publicKeyIn(content);
  const key = bytes === undefined ? undefined : parse(bytes);
  return key instanceof Error ? undefined : key;
}

/** Describes what has spoiled a key that was copied from a chat or a web page, and how to fix it. */
function strayText(text: string): string | undefined {
  if (!/BEGIN [A-Z ]*PRIVATE KEY/.test(text)) return undefined;
  if (/^\s*(```|~~~)/m.test(text)) return 'it has lines that mark a code block: delete them';
  if (/\P{ASCII}/u.test(text)) return 'it has no-break spaces or other characters that are not ASCII: copy it again';
  return /^[ \t]+-----BEGIN /m.test(text) ? 'its lines begin with spaces: delete them' : undefined;
}

/** With a passphrase, ssh2 blocks everything else for about 300 ms, or longer if the key was made with `ssh-keygen -a`. */
function parse(content: Buffer | string, passphrase?: string): ParsedKey | Error {
  const key: ParsedKey | Error | ParsedKey[] = ssh2.utils.parseKey(content, passphrase);
  if (!Array.isArray(key)) return key;
  return key[0] ?? new Error('it is empty');
}

function reasonOf(error: unknown): string {
  if (errorCode(error) === 'ENOENT') return 'does not exist';
  return `cannot be read: ${errorCode(error) === 'EACCES' ? 'permission denied' : errorText(error)}`;
}

/** A warning if other users can read the user's private key. ssh ignores such a key, but pgaf uses it. */
export async function keyWarning(file: string): Promise<string | undefined> {
  try {
    const {mode, uid} = await stat(file);
    if (uid !== process.getuid?.() || (mode & 0o077) === 0) return undefined;
    return `other users can read ${file}, so ssh ignores this key: chmod 600 ${typedWord(file)}`;
  } catch {
    // The key was read a moment ago. If its file has gone since, there is nothing to warn about.
    return undefined;
  }
}
