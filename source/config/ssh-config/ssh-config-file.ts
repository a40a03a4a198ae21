import path from 'node:path';
import {bad, errorText, good} from '../../outcome/outcome.ts';
import {matchWords} from '../../ssh/config-words.ts';
import {transportOptions} from '../../ssh/transport/transport-options.ts';
import {directives, includedFiles, patternExpression} from './ssh-config-directives.ts';
import {defaultHostKeyAlgorithms, type GivenOptions, type SshOptions, type SshOptionsReader} from './ssh-options.ts';

/** The ssh_config files on a machine without OpenSSH's client. `configFiles` are read in order, and missing files are skipped. */
export type SshConfigFiles = {homeDirectory: string; localUser: string; configFiles?: readonly string[]};

/**
 * Reads ssh_config when `ssh -G` is not available. Supports Host, Include and Match (host, originalhost, user, localuser, all). The first value wins. No
 * command is run: `Match exec` never matches, and names are not canonicalized.
 */
export function sshConfigFileReader(files: SshConfigFiles): SshOptionsReader {
  const sources = files.configFiles ?? [path.join(files.homeDirectory, '.ssh/config'), '/etc/ssh/ssh_config'];
  return (destination, given) => {
    const found = new Found(destination, given, files);
    try {
      for (const source of sources) found.read(source, path.dirname(source), true, 0);
      if (found.beginFinalPass()) for (const source of sources) found.read(source, path.dirname(source), true, 0);
    } catch (error) {
      return Promise.resolve(
        bad('configuration', `ssh_config cannot be read for ${destination}: ${errorText(error)}`, {
          remedy: 'make the file readable, or give address, user and identityFile in the configuration',
        }),
      );
    }
    return Promise.resolve(good(found.options()));
  };
}

/** The host names in the `Host` lines of ssh_config, without patterns, in file order. They are suggested to the user as hosts. */
export function sshAliases(files: SshConfigFiles): string[] {
  const source = files.configFiles?.[0] ?? path.join(files.homeDirectory, '.ssh/config');
  const aliases: string[] = [];
  const seen = new Set<string>();
  const collect = (file: string, depth: number) => {
    if (seen.has(file)) return;
    seen.add(file);
    for (const {keyword, words} of directives(file)) {
      if (keyword === 'host') aliases.push(...words.filter(word => !/[*?!]/.test(word)));
      if (keyword === 'include' && depth < 16) {
        for (const included of includedFiles(words, path.dirname(source), files.homeDirectory))
          collect(included, depth + 1);
      }
    }
  };
  try {
    collect(source, 0);
  } catch {
    // Ignore the error, because the names are only suggestions. The error is reported when a host is resolved.
    return [...new Set(aliases)];
  }
  return [...new Set(aliases)];
}

/** The directives collected for one destination. */
class Found {
  readonly #values = new Map<string, string[]>();
  readonly #identityFiles: string[] = [];
  readonly #destination: string;
  readonly #given: GivenOptions;
  readonly #files: SshConfigFiles;
  /** ssh reads ssh_config a second time if it contains `Match final`. */
  #final: 'unused' | 'wanted' | 'now' = 'unused';

  constructor(destination: string, given: GivenOptions, files: SshConfigFiles) {
    this.#destination = destination;
    this.#given = given;
    this.#files = files;
  }

  /** Reads one ssh_config file. `active` says whether the block that includes this file matches. */
  read(file: string, baseDirectory: string, active: boolean, depth: number): void {
    let matches = active;
    for (const {keyword, words} of directives(file)) {
      if (keyword === 'host') matches = active && patternListMatches(words, this.#destination, 'exactly');
      else if (keyword === 'match') matches = active && this.#matches(matchWords(words));
      else if (!matches) continue;
      else if (keyword === 'include') {
        if (depth >= 16) throw new Error(`Include nests too deep in ${file}`);
        for (const included of includedFiles(words, baseDirectory, this.#files.homeDirectory))
          this.read(included, baseDirectory, true, depth + 1);
      } else this.#take(keyword, words);
    }
  }

  /** Starts the second pass over ssh_config if a `Match final` needs one. Returns whether the files have to be read again. */
  beginFinalPass(): boolean {
    if (this.#final === 'unused') return false;
    this.#final = 'now';
    return true;
  }

  options(): SshOptions {
    const first = (keyword: string) => this.#values.get(keyword)?.[0];
    return {
      hostName: this.#hostName(),
      port: this.#given.port ?? Number(first('port') ?? 22),
      user: this.#user(),
      identityFiles: this.#identityFiles,
      identitiesOnly: /^(yes|true)$/i.test(first('identitiesonly') ?? ''),
      identityAgent: first('identityagent'),
      userKnownHostsFiles: this.#values.get('userknownhostsfile') ?? ['~/.ssh/known_hosts', '~/.ssh/known_hosts2'],
      globalKnownHostsFiles: this.#values.get('globalknownhostsfile') ?? [
        '/etc/ssh/ssh_known_hosts',
        '/etc/ssh/ssh_known_hosts2',
      ],
      hostKeyAlgorithms: algorithms(first('hostkeyalgorithms')),
      hostKeyAlias: first('hostkeyalias'),
      proxyJump: first('proxyjump'),
      way: transportOptions(first),
    };
  }

  #take(keyword: string, words: string[]): void {
    if (keyword === 'identityfile') {
      const [file] = words;
      if (file !== undefined && !this.#identityFiles.includes(file)) this.#identityFiles.push(file);
      return;
    }
    // The second pass over ssh_config cannot change HostName any more.
    if (keyword === 'hostname' && this.#final === 'now') return;
    // ProxyJump and ProxyCommand exclude each other: whichever comes first decides.
    if (keyword === 'proxycommand' && this.#values.has('proxyjump')) return;
    if (keyword === 'proxyjump' && this.#values.has('proxycommand')) return;
    if (!this.#values.has(keyword)) this.#values.set(keyword, words);
  }

  #hostName(): string {
    const configured = this.#values.get('hostname')?.[0] ?? this.#destination;
    return this.#given.address ?? configured.replaceAll(/%[%h]/g, token => (token === '%%' ? '%' : this.#destination));
  }

  #user(): string {
    return this.#given.user ?? this.#values.get('user')?.[0] ?? this.#files.localUser;
  }

  #matches(criteria: readonly string[]): boolean {
    if (this.#final === 'unused' && criteria.some(word => /^!?final$/i.test(word))) this.#final = 'wanted';
    for (let index = 0; index < criteria.length;) {
      const criterion = criteria[index]?.toLowerCase() ?? '';
      const negated = criterion.startsWith('!');
      const name = negated ? criterion.slice(1) : criterion;
      if (name === 'all') {
        index += 1;
        if (negated) return false;
        continue;
      }
      if (name === 'final' || name === 'canonical') {
        index += 1;
        if ((this.#final === 'now') === negated) return false;
        continue;
      }
      const patterns = (criteria[index + 1] ?? '').split(',');
      index += 2;
      const subject = this.#subject(name);
      const letters = name.endsWith('user') ? 'exactly' : 'in any case';
      if (subject === undefined || patternListMatches(patterns, subject, letters) === negated) return false;
    }
    return true;
  }

  /** The value that a `Match` criterion tests. Undefined for an unsupported criterion such as exec, which then never matches. */
  #subject(criterion: string): string | undefined {
    switch (criterion) {
      case 'host':
        return this.#hostName();
      case 'originalhost':
        return this.#destination;
      case 'user':
        return this.#user();
      case 'localuser':
        return this.#files.localUser;
      default:
        return undefined;
    }
  }
}

/** Matches a list of ssh_config patterns. `Match host` ignores case, but `Host` and user names are case-sensitive. */
function patternListMatches(
  patterns: readonly string[],
  text: string,
  letters: 'exactly' | 'in any case' = 'in any case',
): boolean {
  const flags = letters === 'exactly' ? 'su' : 'isu';
  const matching = patterns.filter(pattern => patternExpression(pattern.replace(/^!/, ''), flags).test(text));
  return matching.length > 0 && !matching.some(pattern => pattern.startsWith('!'));
}

/** Parses an algorithm list of ssh_config. A leading `+` appends to the default list, `-` removes from it, and `^` prepends to it. */
function algorithms(value: string | undefined): string[] | undefined {
  if (value === undefined) return undefined;
  const names = value.replace(/^[+^-]/, '').split(',');
  switch (value[0]) {
    case '+':
      return [...defaultHostKeyAlgorithms, ...names.filter(name => !defaultHostKeyAlgorithms.includes(name))];
    case '-':
      return defaultHostKeyAlgorithms.filter(name => !patternListMatches(names, name));
    case '^':
      return [...names, ...defaultHostKeyAlgorithms.filter(name => !names.includes(name))];
    default:
      return names;
  }
}
