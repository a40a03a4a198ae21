import {safeLine} from '../../text/safe-line.ts';

type Layer = {bytes: number; totalBytes: number; waits: boolean};

/** Parses what `docker pull` writes to a terminal. The text may arrive in pieces of any size. */
export function followPull(): {
  hear(text: string): void;
  /** The bytes downloaded so far. The total is unknown until every layer has begun. */
  progress(): {bytes: number; totalBytes?: number};
  /** The last line that is not about a layer. After a failure, that line gives the reason. */
  lastWords(): string;
} {
  const layers = new Map<string, Layer>();
  let unfinished = '';
  let words = '';
  const hearLine = (line: string) => {
    const [, id = '', status = ''] = /^([0-9a-f]{12}): (.*)$/.exec(line) ?? [];
    if (id === '') {
      if (line !== '') words = line;
      return;
    }
    const before = layers.get(id) ?? {bytes: 0, totalBytes: 0, waits: true};
    layers.set(id, layerAfter(before, status));
  };
  return {
    hear(text) {
      const lines = (unfinished + text).split(/[\r\n]+/);
      unfinished = lines.pop() ?? '';
      for (const line of lines) hearLine(safeLine(line).trim());
    },
    progress() {
      const all = [...layers.values()];
      const sum = (of: (layer: Layer) => number) => all.reduce((total, layer) => total + of(layer), 0);
      const bytes = sum(layer => layer.bytes);
      return all.some(layer => layer.waits) ? {bytes} : {bytes, totalBytes: sum(layer => layer.totalBytes)};
    },
    lastWords: () => safeLine(unfinished).trim() || words,
  };
}

function layerAfter(before: Layer, status: string): Layer {
  const [, came = '', whole = ''] = /^Downloading\b.*?([\d.]+[kMGT]?B)\/([\d.]+[kMGT]?B)/.exec(status) ?? [];
  if (came !== '') return {bytes: bytesOf(came), totalBytes: bytesOf(whole), waits: false};
  // A layer that was too small to show any download progress counts as 0 bytes.
  const isThere = /^(Verifying Checksum|Download complete|Extracting|Pull complete|Already exists)/.test(status);
  return isThere ? {...before, bytes: before.totalBytes, waits: false} : before;
}

const units = ['B', 'kB', 'MB', 'GB', 'TB'];

/** Parses a size such as `12.5MB`. Docker's units are powers of 1000. */
function bytesOf(text: string): number {
  const [, number = '', unit = ''] = /^([\d.]+)(\w+)$/.exec(text) ?? [];
  return Number(number) * 1000 ** units.indexOf(unit);
}
