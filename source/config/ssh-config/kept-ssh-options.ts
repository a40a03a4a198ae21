import {statSync} from 'node:fs';
import {open} from 'node:fs/promises';
import path from 'node:path';
import {good} from '../../cluster/problem.ts';
import {digest} from '../kept-configuration.ts';
import {replaceFile} from '../own-files.ts';
import {type SshConfigFiles, sshConfigFileReader, sshConfigState} from './ssh-config-file.ts';
import type {SshOptions, SshOptionsReader} from './ssh-options.ts';

/** What `ssh -G` has answered before. `startClient` gives undefined where ssh cannot be run: then ssh_config is read without it. */
export type KeptSshOptions = (
  config: SshConfigFiles,
  startClient: () => Promise<SshOptionsReader | undefined>,
) => SshOptionsReader;

/** The cache is written after this delay, so that answers which arrive together cause one write. */
const writeMs = 100;

/**
 * Keeps what `ssh -G` says in a folder of the person's own, for as long as ssh_config and the client are the same: each question is a process,
 * which with 50 clusters takes a third of the start. `program` names the build; `searchPath` is PATH.
 */
export function keptSshOptions(folder: string, program: string, searchPath: string | undefined): KeptSshOptions {
  return (config, startClient) => {
    const file = path.join(folder, 'ssh-options.json');
    const client = clientIn(searchPath);
    const state = sshConfigState(config);
    let started: Promise<SshOptionsReader | undefined> | undefined;
    const ask: SshOptionsReader = async (destination, given) => {
      started ??= startClient();
      return ((await started) ?? sshConfigFileReader(config))(destination, given);
    };
    if (client === undefined || state === undefined) return ask;
    const stamp = digest(program, client, config.localUser, config.homeDirectory, state);
    const known = readKept(file, stamp);
    let isWriting = false;
    return async (destination, {address, port, user}) => {
      const answers = await known;
      const question = JSON.stringify([destination, address, port, user]);
      const before = answers.get(question);
      if (before !== undefined) return good(before);
      const answer = await ask(destination, {address, port, user});
      // On a busy machine ssh may be too slow for once, and it knows more.
      if (!answer.ok || (await started) === undefined) return answer;
      answers.set(question, answer.value);
      if (isWriting) return answer;
      isWriting = true;
      setTimeout(() => {
        isWriting = false;
        const body = JSON.stringify([...answers]);
        // If this fails, the next start is slower, and nothing else.
        replaceFile(file, `${digest(stamp, body)}\n${body}\n`);
      }, writeMs);
      return answer;
    };
  };
}

/** Which `ssh` runs: another version may have other defaults. undefined: there is none. */
function clientIn(searchPath: string | undefined): string | undefined {
  for (const folder of searchPath?.split(path.delimiter) ?? []) {
    const found = statSync(path.join(folder, 'ssh'), {throwIfNoEntry: false});
    if (found?.isFile() === true) return [folder, found.size, found.mtimeMs, found.ino].join(' ');
  }
  return undefined;
}

async function readKept(file: string, stamp: string): Promise<Map<string, SshOptions>> {
  try {
    const [sum = '', body = ''] = (await readOwnFile(file)).split('\n');
    const answers: [string, SshOptions][] = sum === digest(stamp, body) ? JSON.parse(body) : [];
    return new Map(answers);
  } catch {
    // The cache is missing or unreadable, so pgaf asks ssh.
    return new Map();
  }
}

/** As ssh does with its configuration: what somebody else can write may name another host, or a program to run (ProxyCommand). */
async function readOwnFile(file: string): Promise<string> {
  const handle = await open(file);
  try {
    const {uid, mode} = await handle.stat();
    return uid === process.getuid?.() && (mode & 0o022) === 0 ? await handle.readFile('utf8') : '';
  } finally {
    await handle.close();
  }
}
