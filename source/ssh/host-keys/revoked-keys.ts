import {createHash} from 'node:crypto';
import {readFile} from 'node:fs/promises';
import {legacyHookDecode} from '@exodus/bytes/encoding-lite.js';
import {bad, errorText, good, type Outcome} from '../../outcome/outcome.ts';
import {FieldReader} from '../login/openssh-key.ts';
import {keyTypeOf} from './known-hosts.ts';

/** Whether the file of RevokedHostKeys lists a key (in wire form). As for ssh, a file that cannot be read refuses every host. */
export async function isRevoked(file: string, key: Buffer): Promise<Outcome<boolean>> {
  try {
    const content = await readFile(file);
    return good(content.subarray(0, magic.length).equals(magic) ? listed(content, key) : inText(content, key));
  } catch (error) {
    return bad('host-key-unknown', `${file} has the revoked host keys and cannot be read, so no host is trusted`, {
      remedy: 'make it readable for you, or correct RevokedHostKeys in ssh_config',
      detail: errorText(error),
    });
  }
}

const magic = Buffer.from('SSHKRL\n\0');
/** The size of a key revocation list's fixed header: magic, format version, list version, time and flags. */
const headerBytes = 8 + 4 + 8 + 8 + 8;

/** Kinds of sections in a key revocation list, as `ssh-keygen -k` writes it. */
const explicitKeys = 2;
const sha1Fingerprints = 3;
const sha256Fingerprints = 5;

function listed(content: Buffer, key: Buffer): boolean {
  const hash = (algorithm: string) => createHash(algorithm).update(key).digest();
  const wanted = new Map([
    [explicitKeys, key],
    [sha1Fingerprints, hash('sha1')],
    [sha256Fingerprints, hash('sha256')],
  ]);
  const fields = new FieldReader(content, headerBytes);
  // Skip the reserved field and the comment of the header.
  fields.string();
  fields.string();
  while (fields.rest().length > 0) {
    const kind = fields.byte();
    const section = new FieldReader(fields.string());
    const entry = wanted.get(kind);
    while (entry !== undefined && section.rest().length > 0) if (section.string().equals(entry)) return true;
  }
  return false;
}

/** Whether a text file with one public key per line lists the key. */
function inText(content: Buffer, key: Buffer): boolean {
  return legacyHookDecode(content)
    .split(/[\r\n]/)
    .filter(line => !line.trimStart().startsWith('#'))
    .some(line => {
      const words = line.trim().split(/\s+/);
      const encoded = words[words.indexOf(keyTypeOf(key)) + 1] ?? '';
      return words.includes(keyTypeOf(key)) && Buffer.from(encoded, 'base64').equals(key);
    });
}
