import type {Readable} from 'node:stream';

/** Keeps reading a stream, usually standard error. The returned function gives its last 4000 characters. */
export function keepErrorTail(stream: Readable): () => string {
  let text = '';
  stream.on('data', chunk => {
    text = (text + String(chunk)).slice(-4000);
  });
  return () => text.trim();
}
