import {spawn} from 'node:child_process';
import {existsSync, statSync} from 'node:fs';
import path from 'node:path';
import type {Readable} from 'node:stream';
import {bad, good, type Outcome, type Problem} from '../../outcome/outcome.ts';
import {withoutSilentDns} from '../../ssh/transport/silent-dns.ts';
import {transportOptions} from '../../ssh/transport/transport-options.ts';
import {exactDuration} from '../../text/duration.ts';
import type {GivenOptions, SshOptions, SshOptionsReader} from './ssh-options.ts';

/** OpenSSH's client on this machine. */
export type SshClient = {
  localUser: string;
  /** The home directory of the account. ssh ignores HOME, and uses this. */
  accountHome: string;
  /** Acts like `ssh -F`: it replaces the user's and the system's ssh_config. */
  sshConfigFile?: string | undefined;
  sshCommand?: string | undefined;
  sshDeadlineMs?: number;
};

/** Returns a reader that runs `ssh -G`, which handles Include, Match and tokens exactly. As with ssh itself, a `Match exec` is run. */
export async function optionsReader(client: SshClient): Promise<SshOptionsReader> {
  const defaults = await ask({...client, sshConfigFile: 'none'}, 'localhost', {});
  if (!defaults.ok) return async (destination, given) => withoutClient(client, destination, given, defaults.problem);
  const unconfigured = readLines(defaults.value);
  return async (destination, given) => {
    const answer = await withoutSilentDns(more => ask(client, destination, given, more));
    if (!answer.ok) return answer;
    return good(optionsOf(readLines(answer.value), unconfigured));
  };
}

/** ssh's defaults, for a machine without its client, such as a watcher. The user's ssh_config is never ignored: it may name a jump host or revoked keys. */
function withoutClient(client: SshClient, destination: string, given: GivenOptions, why: Problem): Outcome<SshOptions> {
  const file = client.sshConfigFile ?? path.join(client.accountHome, '.ssh/config');
  if (existsSync(file) && statSync(file).size > 0)
    return bad('configuration', `${file} can only be read by ssh: ${why.message}`, {
      remedy: "install OpenSSH's client, such as the package openssh-client",
    });
  return good({
    ...optionsOf(new Map(), new Map()),
    hostName: given.address ?? destination,
    port: given.port ?? 22,
    user: given.user ?? client.localUser,
    userKnownHostsFiles: ['~/.ssh/known_hosts', '~/.ssh/known_hosts2'],
    globalKnownHostsFiles: ['/etc/ssh/ssh_known_hosts', '/etc/ssh/ssh_known_hosts2'],
  });
}

function ask(
  client: SshClient,
  destination: string,
  given: GivenOptions,
  more: readonly string[] = [],
): Promise<Outcome<string>> {
  const argv = ['-G', ...more, ...(client.sshConfigFile === undefined ? [] : ['-F', client.sshConfigFile])];
  if (given.user !== undefined) argv.push('-l', given.user);
  if (given.port !== undefined) argv.push('-p', String(given.port));
  if (given.address !== undefined) argv.push('-o', `HostName=${given.address.replaceAll('%', '%%')}`);
  argv.push('--', destination);
  const deadlineMs = client.sshDeadlineMs ?? 5000;
  const {promise, resolve} = Promise.withResolvers<Outcome<string>>();
  // ssh runs in its own process group without a terminal, so a `Match exec` command cannot prompt, and is killed together with ssh.
  const child = spawn(client.sshCommand ?? 'ssh', argv, {stdio: ['ignore', 'pipe', 'pipe'], detached: true});
  const [output, words] = [collect(child.stdout), collect(child.stderr)];
  const deadline = setTimeout(() => {
    if (child.pid !== undefined && child.exitCode === null) process.kill(-child.pid, 'SIGKILL');
    child.stdout.destroy();
    child.stderr.destroy();
    resolve(
      bad('configuration', `\`ssh -G ${destination}\` did not answer within ${exactDuration(deadlineMs / 1000)}`, {
        remedy: 'look for a `Match exec` in ~/.ssh/config that waits for something',
      }),
    );
  }, deadlineMs);
  child.on('error', error => resolve(bad('configuration', `ssh cannot be run: ${error.message}`)));
  child.on('close', exitCode => resolve(exitCode === 0 ? good(output()) : refused(destination, words().trim())));
  return promise.finally(() => clearTimeout(deadline));
}

function collect(stream: Readable): () => string {
  const chunks: string[] = [];
  stream.setEncoding('utf8').on('data', (chunk: string) => chunks.push(chunk));
  return () => chunks.join('');
}

/** Fragments of ssh's error messages, each with its cause and fix. ssh prints non-ASCII bytes as octal numbers. */
const strangeWords = [
  ['```', 'that line marks a code block in a chat or on a web page: delete it at both ends of the text'],
  ['~~~', 'that line marks a code block in a chat or on a web page: delete it at both ends of the text'],
  ['\\377\\376', 'the file is saved as UTF-16, which ssh cannot read: save it as UTF-8'],
  ['\\376\\377', 'the file is saved as UTF-16, which ssh cannot read: save it as UTF-8'],
  ['\\357\\273\\277', 'the file begins with a byte-order mark, which ssh cannot read: save it as UTF-8 without one'],
  ['\\302\\240', 'that line has a no-break space: replace it with an ordinary space'],
  ['\\342\\200', 'that line has a typographic quote or an invisible character: replace it with an ordinary one'],
] as const;

function refused(destination: string, words: string): Outcome<string> {
  const firstLine = words.split('\n')[0];
  const strange = strangeWords.find(([part]) => words.includes(part));
  return bad('configuration', `ssh_config cannot be read for ${destination}: ${firstLine || 'ssh -G failed'}`, {
    remedy: strange?.[1] ?? `correct what \`ssh -G ${destination}\` complains about`,
    ...(words === '' ? {} : {detail: words}),
  });
}

type Lines = ReadonlyMap<string, readonly string[]>;

/** Parses the `keyword value` lines of `ssh -G`. A keyword may occur several times. */
function readLines(text: string): Lines {
  const lines = new Map<string, string[]>();
  for (const line of text.split('\n')) {
    const space = line.indexOf(' ');
    if (space < 0) continue;
    const keyword = line.slice(0, space).toLowerCase();
    lines.getOrInsert(keyword, []).push(line.slice(space + 1));
  }
  return lines;
}

function optionsOf(lines: Lines, unconfigured: Lines): SshOptions {
  const first = (keyword: string) => lines.get(keyword)?.[0];
  /** `ssh -G` also prints defaults. A value counts as configured only if it differs from the output without any configuration. */
  const configured = (keyword: string) => {
    const values = lines.get(keyword);
    return values?.join('\n') === unconfigured.get(keyword)?.join('\n') ? undefined : values;
  };
  return {
    hostName: first('hostname') ?? '',
    port: Number(first('port') ?? 22),
    user: first('user') ?? '',
    identityFiles: [...(configured('identityfile') ?? [])],
    identitiesOnly: first('identitiesonly') === 'yes',
    identityAgent: first('identityagent'),
    userKnownHostsFiles: separatePaths(first('userknownhostsfile') ?? ''),
    globalKnownHostsFiles: separatePaths(first('globalknownhostsfile') ?? ''),
    hostKeyAlgorithms: configured('hostkeyalgorithms')?.[0]?.split(','),
    hostKeyAlias: first('hostkeyalias'),
    proxyJump: first('proxyjump'),
    way: transportOptions(first),
  };
}

/** Splits a line of unquoted paths from `ssh -G`. A space separates two paths only if `/`, `~`, `%` or `$` follows it. */
function separatePaths(text: string): string[] {
  const paths = text.split(/ (?=[/~%$])/).filter(each => each !== '');
  return paths.length === 1 && !/^[/~%$]/.test(text) ? text.split(' ') : paths;
}
