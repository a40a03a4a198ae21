import type {ServerNotice} from '../monitor-functions/answer.ts';
import {printed, type SqlFailure, type SqlTable, type SqlType} from '../sql/table.ts';

/** One message of a client: its type ('' for the startup packet) and its body, without the length. */
type ClientMessage = {type: string; body: Buffer};

/** The size limit for a client's message. A client that announces a longer message is not speaking PostgreSQL's protocol. */
const longest = 16 * 1024 * 1024;

/** Cuts a stream of bytes into the client's messages (PostgreSQL's protocol 3.0: type, length that counts itself, body). */
export class ClientReader {
  #buffer: Buffer = Buffer.alloc(0);
  #started: boolean = false;

  /** Adds received bytes, and returns the complete messages; undefined when the bytes are not PostgreSQL's protocol. */
  push(chunk: Buffer): ClientMessage[] | undefined {
    this.#buffer = this.#buffer.length === 0 ? chunk : Buffer.concat([this.#buffer, chunk]);
    const messages: ClientMessage[] = [];
    for (;;) {
      const header = this.#started ? 1 : 0;
      if (this.#buffer.length < header + 4) return messages;
      const length = this.#buffer.readInt32BE(header);
      if (length < 4 || length > longest) return undefined;
      if (this.#buffer.length < header + length) return messages;
      const type = this.#started ? String.fromCharCode(this.#buffer[0] ?? 0) : '';
      const body = this.#buffer.subarray(header + 4, header + length);
      this.#buffer = this.#buffer.subarray(header + length);
      // A request for TLS, GSS or cancellation looks like a startup packet, so wait for the one with protocol version 3.
      if (!this.#started && body.length >= 4 && body.readInt32BE(0) >>> 16 === 3) this.#started = true;
      messages.push({type, body});
    }
  }
}

/** Reads the fields of a message body in order. Throws RangeError when reading past the end. */
export class BodyReader {
  readonly #body: Buffer;
  #at: number = 0;

  constructor(body: Buffer) {
    this.#body = body;
  }

  int16(): number {
    this.#at += 2;
    return this.#body.readInt16BE(this.#at - 2);
  }

  int32(): number {
    this.#at += 4;
    return this.#body.readInt32BE(this.#at - 4);
  }

  text(): string {
    const end = this.#body.indexOf(0, this.#at);
    if (end < 0) throw new RangeError('a text without its end');
    const text = this.#body.toString('utf8', this.#at, end);
    this.#at = end + 1;
    return text;
  }

  /** Reads a value that is prefixed with its length. Returns null for the length -1. */
  value(): string | null {
    const length = this.int32();
    if (length < 0) return null;
    this.#at += length;
    return this.#body.toString('utf8', this.#at - length, this.#at);
  }
}

/** Builds a server message from its type, its length and its parts. Each text part ends with a zero byte. */
export function message(type: string, ...parts: readonly (string | Buffer)[]): Buffer {
  const body = Buffer.concat(parts.map(part => (typeof part === 'string' ? Buffer.from(`${part}\0`) : part)));
  return Buffer.concat([Buffer.from(type), int32(body.length + 4), body]);
}

function int16(value: number): Buffer {
  const buffer = Buffer.alloc(2);
  buffer.writeInt16BE(value);
  return buffer;
}

export function int32(value: number): Buffer {
  const buffer = Buffer.alloc(4);
  buffer.writeInt32BE(value);
  return buffer;
}

/** Builds an ErrorResponse message. After `FATAL` the connection ends. */
export function errorMessage({error}: SqlFailure, severity: 'ERROR' | 'FATAL' = 'ERROR'): Buffer {
  return message(
    'E',
    fields({S: severity, V: severity, C: error.code, M: error.message, D: error.detail, H: error.hint}),
  );
}

/** Builds a NoticeResponse message of PostgreSQL's wire protocol. */
export function noticeMessage({severity, message: text, detail, hint}: ServerNotice): Buffer {
  const code = severity === 'WARNING' ? '01000' : '00000';
  return message('N', fields({S: severity, V: severity, C: code, M: text, D: detail, H: hint}));
}

/** Builds the RowDescription message for a result table. */
export function rowDescription(table: SqlTable): Buffer {
  const columns = Object.entries(table.columns).flatMap(([name, type]) => [
    Buffer.from(`${name}\0`),
    int32(0),
    int16(0),
    int32(typeIds[type]),
    int16(-1),
    int32(-1),
    int16(0),
  ]);
  return message('T', int16(Object.keys(table.columns).length), ...columns);
}

/** Builds a DataRow message for every row, with all values in text format. */
export function dataRows(table: SqlTable): Buffer[] {
  return table.rows.map(row => {
    const values = row.map(value => {
      const bytes = Buffer.from(printed(value));
      return Buffer.concat([int32(bytes.length), bytes]);
    });
    return message('D', int16(values.length), ...values);
  });
}

function fields(values: Readonly<Record<string, string | undefined>>): Buffer {
  const parts = Object.entries(values).map(([key, value]) => (value === undefined ? '' : `${key}${value}\0`));
  return Buffer.from(`${parts.join('')}\0`);
}

/** The OIDs of the types in pg_type. */
const typeIds: Record<SqlType, number> = {bool: 16, text: 25, json: 114, float8: 701};
