/**
 * Starts the bundle with the code that V8 has compiled in earlier runs. Node's own compile cache is written before a module runs, so it lacks every
 * function, and compiling those is a third of the console's start.
 *
 * The cache is a checksum of four bytes, a line with the purposes whose code it has, and V8's data.
 */
import type {Script} from 'node:vm';

// An import would also load what these modules load only on demand.
const {mkdirSync, readFileSync, renameSync, rmSync, writeFileSync} = process.getBuiltinModule('node:fs');
const {homedir} = process.getBuiltinModule('node:os');
const {cachedDataVersionTag} = process.getBuiltinModule('node:v8');
const vm = process.getBuiltinModule('node:vm');
const {crc32} = process.getBuiltinModule('node:zlib');

type CodeCache = {purposes: readonly string[]; data: Buffer};

const checksumBytes = 4;
/** A longer run saves its code after this time, before V8 discards the functions that only the start needs. */
const startMs = 10_000;

const {dirname} = import.meta;
const filename = `${dirname}/program.js`;
const folder = cacheFolder();
// The tag differs with V8's version and options.
const file = `${folder}/code-${cachedDataVersionTag()}-${process.getuid?.() ?? 0}`;
const {bundle, sourceChecksum, saved} = compile();
const unsaved = new Set<string>();

keepCode('any');
process.on('exit', writeCache);
setTimeout(writeCache, startMs).unref();
await bundle.runInThisContext()({url: new URL('program.js', import.meta.url).href, filename, dirname}, keepCode);

/** Compiles the bundle. `saved` are the purposes whose code came from the cache. */
function compile(): {bundle: Script; sourceChecksum: number; saved: readonly string[]} {
  const source = readFileSync(filename);
  const checksum = crc32(source);
  const cache = readCache(checksum);
  const compiled = new vm.Script(source.toString(), {filename, cachedData: cache?.data});
  const isUsed = cache !== undefined && compiled.cachedDataRejected === false;
  return {bundle: compiled, sourceChecksum: checksum, saved: isUsed ? cache.purposes : []};
}

function keepCode(purpose: string): void {
  if (!saved.includes(purpose)) unsaved.add(purpose);
}

/** Node's default is the temporary folder, which other users share. */
function cacheFolder(): string {
  const {NODE_COMPILE_CACHE: ofNode = '', XDG_CACHE_HOME: given = ''} = process.env;
  if (ofNode !== '') return ofNode;
  return `${given.startsWith('/') ? given : `${homedir()}/.cache`}/pgaf/compiled`;
}

/** V8 checks only the length of the source, and crashes on damaged data. So the checksum covers both. */
function readCache(ofSource: number): CodeCache | undefined {
  try {
    const whole = readFileSync(file);
    const content = whole.subarray(checksumBytes);
    if (whole.readUInt32BE() !== crc32(content, ofSource)) return undefined;
    const lineEnd = content.indexOf('\n');
    return {purposes: content.toString('utf8', 0, lineEnd).split(' '), data: content.subarray(lineEnd + 1)};
  } catch {
    return undefined;
  }
}

function writeCache(): void {
  if (unsaved.size === 0) return;
  const line = `${[...saved, ...unsaved].join(' ')}\n`;
  unsaved.clear();
  const unfinished = `${file}.${process.pid}`;
  try {
    mkdirSync(folder, {recursive: true, mode: 0o700});
    try {
      const whole = Buffer.concat([Buffer.alloc(checksumBytes), Buffer.from(line), bundle.createCachedData()]);
      whole.writeUInt32BE(crc32(whole.subarray(checksumBytes), sourceChecksum));
      writeFileSync(unfinished, whole, {mode: 0o600});
      renameSync(unfinished, file);
    } finally {
      rmSync(unfinished, {force: true});
    }
  } catch {
    // With a full disk or a read-only home, pgaf only starts more slowly.
  }
}
