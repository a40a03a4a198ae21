const magic = 'openssh-key-v1\0';

/** The public key of an OpenSSH private key file, in wire form. It is readable without the passphrase. Undefined for another format. */
export function publicKeyIn(content: string): Buffer | undefined {
  const body = /-----BEGIN OPENSSH PRIVATE KEY-----([\s\S]+?)-----END/.exec(content)?.[1];
  const data = Buffer.from(body ?? '', 'base64');
  if (data.toString('latin1', 0, magic.length) !== magic) return undefined;
  const fields = new FieldReader(data, magic.length);
  for (const _skipped of ['cipher', 'derivation', 'its options']) fields.string();
  const keyCount = fields.number();
  return keyCount === 1 ? fields.string() : undefined;
}

/** Reads SSH's wire format: 32-bit numbers, and strings with a length prefix. A read past the end returns an empty value. */
export class FieldReader {
  readonly #data: Buffer;
  #at: number;

  constructor(data: Buffer, at = 0) {
    this.#data = data;
    this.#at = at;
  }

  number(): number {
    this.#at += 4;
    return this.#at > this.#data.length ? 0 : this.#data.readUInt32BE(this.#at - 4);
  }

  string(): Buffer {
    const length = this.number();
    const start = this.#at;
    this.#at += length;
    return this.#data.subarray(start, this.#at);
  }

  byte(): number {
    return this.#data[this.#at++] ?? 0;
  }

  rest(): Buffer {
    return this.#data.subarray(this.#at);
  }
}
