/** A file of an archive. `size` is what it has on disk; `data` may lack its beginning. */
export type ArchivedFile = {name: string; size: number; modifiedAt: number; data: Buffer};

const blockBytes = 512;

/**
 * The files of a tar archive, in its order. An archive whose beginning was cut off, at a multiple of 512 bytes, begins with the rest of a file whose
 * name nobody knows: that is left out when other files follow, and has an empty name and no size (NaN) when it is all there is.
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

/** `ustar`, and the sum of its bytes, in which those of the sum itself count as blanks. A log may quote the word. */
function isHeader(archive: Buffer, at: number): boolean {
  if (archive.toString('latin1', at + 257, at + 262) !== 'ustar') return false;
  let sum = 8 * 32;
  for (let index = 0; index < blockBytes; index++) if (index < 148 || index >= 156) sum += archive[at + index] ?? 0;
  return sum === numberAt(archive, at + 148, 8);
}

function textAt(archive: Buffer, at: number, length: number): string {
  return archive.toString('utf8', at, at + length).replace(/\0.*$/s, '');
}

/** Octal digits; numbers that need more of them are binary, with the first bit set. */
function numberAt(archive: Buffer, at: number, length: number): number {
  if (((archive[at] ?? 0) & 0x80) !== 0) return archive.readUIntBE(at + length - 6, 6);
  return Number.parseInt(textAt(archive, at, length).trim() || '0', 8);
}

function withoutPadding(archive: Buffer): Buffer {
  let end = archive.length;
  while (end > 0 && archive[end - 1] === 0) end--;
  return archive.subarray(0, end);
}
