/** A file from a tar archive. `size` is its full size on disk; `data` may lack the beginning of the file. */
export type ArchivedFile = {name: string; size: number; modifiedAt: number; data: Buffer};

const blockBytes = 512;

/**
 * The files of a tar archive, in their order. The start of the archive may be cut off at a multiple of 512 bytes, and then holds the rest of an
 * unnamed file. That rest is left out if other files follow. Otherwise it is returned with an empty name and the size NaN.
 */
export function filesInArchive(archive: Buffer): readonly ArchivedFile[] {
  const files: ArchivedFile[] = [];
  let at = 0;
  while (at + blockBytes <= archive.length && !isHeader(archive, at)) at += blockBytes;
  if (at > 0 && at + blockBytes > archive.length) {
    const data = withoutPadding(archive);
    return data.length === 0 ? [] : [{name: '', size: Number.NaN, modifiedAt: Number.NaN, data}];
  }
  while (at + blockBytes <= archive.length && isHeader(archive, at)) {
    const size = numberAt(archive, at + 124, 12);
    const data = archive.subarray(at + blockBytes, at + blockBytes + size);
    const isFile = [0, 0x30].includes(archive[at + 156] ?? 0);
    if (isFile) {
      const prefix = textAt(archive, at + 345, 155);
      const name = textAt(archive, at, 100);
      const modifiedAt = numberAt(archive, at + 136, 12) * 1000;
      files.push({name: prefix === '' ? name : `${prefix}/${name}`, size, modifiedAt, data});
    }
    at += blockBytes * (1 + Math.ceil(size / blockBytes));
  }
  return files;
}

/** Whether a block is a tar header. It needs both the word `ustar` and a valid checksum, because a log may contain that word. */
function isHeader(archive: Buffer, at: number): boolean {
  if (archive.toString('latin1', at + 257, at + 262) !== 'ustar') return false;
  let sum = 8 * 32;
  for (let index = 0; index < blockBytes; index++) if (index < 148 || index >= 156) sum += archive[at + index] ?? 0;
  return sum === numberAt(archive, at + 148, 8);
}

function textAt(archive: Buffer, at: number, length: number): string {
  return archive.toString('utf8', at, at + length).replace(/\0.*$/s, '');
}

/** Reads a number of a tar header. It has octal digits, or is binary with the first bit set if it is too large for them. */
function numberAt(archive: Buffer, at: number, length: number): number {
  if (((archive[at] ?? 0) & 0x80) !== 0) return archive.readUIntBE(at + length - 6, 6);
  return Number.parseInt(textAt(archive, at, length).trim() || '0', 8);
}

function withoutPadding(archive: Buffer): Buffer {
  let end = archive.length;
  while (end > 0 && archive[end - 1] === 0) end--;
  return archive.subarray(0, end);
}
