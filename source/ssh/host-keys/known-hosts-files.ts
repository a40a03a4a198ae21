import {execFile} from 'node:child_process';
import {existsSync} from 'node:fs';
import {appendFile, mkdir, open, readFile} from 'node:fs/promises';
import path from 'node:path';
import {promisify} from 'node:util';
import {legacyHookDecode} from '@exodus/bytes/encoding-lite.js';
import {bad, errorText, good, isMissing, type Outcome} from '../../outcome/outcome.ts';
import {type KnownHostLine, knownHostsLine, parseKnownHosts} from './known-hosts.ts';

/** Reads the known_hosts files. A missing file has no keys. An unreadable file makes pgaf refuse every host, because it may revoke a key. */
export async function readKnownHosts(files: readonly string[]): Promise<Outcome<readonly KnownHostLine[]>> {
  const parts: (readonly KnownHostLine[])[] = [];
  for (const file of files) {
    try {
      parts.push(linesOf(file, legacyHookDecode(await readFile(file))));
    } catch (error) {
      if (isMissing(error)) continue;
      return bad('host-key-unknown', `${file} cannot be read, so no host key can be verified`, {
        remedy: `give yourself permission to read it, or name another file as UserKnownHostsFile in ssh_config`,
        detail: errorText(error),
      });
    }
  }
  return good(joined(files.join('\0'), parts));
}

const joinedBefore = new Map<string, {parts: readonly (readonly KnownHostLine[])[]; lines: readonly KnownHostLine[]}>();

/** Joins the lines of all files. It returns the same array while no file has changed, so that cached lookups stay valid. */
function joined(files: string, parts: readonly (readonly KnownHostLine[])[]): readonly KnownHostLine[] {
  const before = joinedBefore.get(files);
  if (before?.parts.length === parts.length && parts.every((part, index) => part === before.parts[index]))
    return before.lines;
  const lines = parts.flat();
  joinedBefore.set(files, {parts, lines});
  return lines;
}

/** The parsed lines of each known_hosts file. Every connection reads the file again, but parses it only if it has changed. */
const parsed = new Map<string, {text: string; lines: readonly KnownHostLine[]}>();

function linesOf(file: string, text: string): readonly KnownHostLine[] {
  const known = parsed.get(file);
  if (known?.text === text) return known.lines;
  const lines = parseKnownHosts(text, file);
  parsed.set(file, {text, lines});
  return lines;
}

/** The file that a newly trusted key is added to: the first that is the user's own. */
export function fileForNewKeys(files: readonly string[]): string | undefined {
  return files.find(isOwn);
}

function isOwn(file: string): boolean {
  return !file.startsWith('/etc/') && file !== '/dev/null';
}

/** Adds a host key to a known_hosts file. Creates the file (0600) and its folder (0700) if they are missing. */
export async function addKnownHost(file: string, name: string, key: Buffer): Promise<Outcome<void>> {
  try {
    await mkdir(path.dirname(file), {recursive: true, mode: 0o700});
    const separator = (await endsInsideLine(file)) ? '\n' : '';
    await appendFile(file, separator + knownHostsLine(name, key), {mode: 0o600});
    return good(undefined);
  } catch (error) {
    return bad('configuration', `the host key could not be added to ${file}`, {detail: errorText(error)});
  }
}

/** Removes the keys of a host from the user's known_hosts files. ssh-keygen keeps the former file as FILE.old. */
export async function removeKnownHost(files: readonly string[], name: string): Promise<Outcome<void>> {
  try {
    for (const file of files.filter(isOwn).filter(existsSync))
      await promisify(execFile)('ssh-keygen', ['-f', file, '-R', name]);
    return good(undefined);
  } catch (error) {
    return bad('configuration', `the host key of ${name} could not be removed`, {detail: errorText(error)});
  }
}

async function endsInsideLine(file: string): Promise<boolean> {
  const handle = await open(file, 'a+', 0o600);
  try {
    const {size} = await handle.stat();
    if (size === 0) return false;
    const {buffer} = await handle.read(Buffer.alloc(1), 0, 1, size - 1);
    return buffer[0] !== 0x0a;
  } finally {
    await handle.close();
  }
}
