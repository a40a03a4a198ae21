import {existsSync} from 'node:fs';
import path from 'node:path';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {supportedAlgorithms} from '../../ssh/host-keys/host-key.ts';
import type {HostSettings} from '../../ssh/host-settings.ts';
import {transportSettings} from '../../ssh/transport/transport-options.ts';
import {parseHop, splitChain} from './jump-chain.ts';
import type {GivenOptions, SshOptions, SshOptionsReader} from './ssh-options.ts';
import {expandPath, type TokenValues} from './ssh-tokens.ts';

/** A host's settings from pgaf's configuration. They override ssh_config. Paths may be relative to `directory` or begin with `~`. */
export type GivenHost = GivenOptions & {
  identityFiles?: readonly string[] | undefined;
  identitiesOnly?: boolean | undefined;
  knownHostsFiles?: readonly string[] | undefined;
  /** The jump hosts, nearest first, each as `[user@]host[:port]`. `['none']` means a direct connection. */
  jump?: readonly string[] | undefined;
};

/** The facts about this machine that are needed to resolve a host. */
export type ResolutionContext = {
  readOptions: SshOptionsReader;
  /** Looks up a host of the same cluster. A jump host with such a name is reached with its settings from pgaf's configuration. */
  givenOf?: ((name: string) => GivenHost | undefined) | undefined;
  /** The folder against which relative paths in pgaf's configuration are resolved. */
  directory: string;
  /** The value of HOME, which replaces `~` in pgaf's configuration. */
  homeDirectory: string;
  /** The home directory of the user's account. ssh ignores HOME, and uses this for `~`. */
  accountHome: string;
  localUser: string;
  environment: Readonly<Record<string, string | undefined>>;
};

const longestChain = 8;

/** Resolves the SSH settings of a host and of its jump hosts. pgaf's configuration overrides ssh_config. */
export async function resolveHost(
  name: string,
  given: GivenHost,
  context: ResolutionContext,
): Promise<Outcome<HostSettings>> {
  return resolve(name, given, context, 0);
}

async function resolve(
  name: string,
  given: GivenHost,
  context: ResolutionContext,
  depth: number,
): Promise<Outcome<HostSettings>> {
  if (depth > longestChain) {
    return bad('configuration', `the jump hosts of ${name} form a loop, or there are more than ${longestChain}`, {
      remedy: 'look for a ProxyJump in a `Host *` block of ssh_config that applies to the jump host itself',
    });
  }
  const options = await context.readOptions(name, given);
  if (!options.ok) return options;
  const jump = await resolveChain(name, given, options.value, context, depth);
  if (!jump.ok) return jump;
  const tokens = tokenValues(name, options.value, context);
  const identityFiles = identityFilesOf(given, options.value, context, tokens);
  if (!identityFiles.ok) return identityFiles;
  const knownHostsFiles = knownHostsFilesOf(given, options.value, context, tokens);
  if (!knownHostsFiles.ok) return knownHostsFiles;
  const agentSocket = agentSocketOf(options.value, context, tokens);
  if (!agentSocket.ok) return agentSocket;
  const hostKeyAlgorithms = hostKeyAlgorithmsOf(options.value);
  const typed = typedBy(given, identityFiles.value, jump.value, context);
  return good({
    name,
    address: options.value.hostName,
    port: options.value.port,
    user: options.value.user,
    identityFiles: identityFiles.value,
    identitiesOnly: given.identitiesOnly ?? options.value.identitiesOnly,
    agentSocket: agentSocket.value,
    knownHostsFiles: knownHostsFiles.value,
    ...(hostKeyAlgorithms === undefined ? {} : {hostKeyAlgorithms}),
    ...(options.value.hostKeyAlias === undefined ? {} : {hostKeyAlias: options.value.hostKeyAlias}),
    jump: jump.value,
    ...transportSettings(options.value.way, name, typed, jump.value.length > 0, text => expandPath(text, tokens)),
  });
}

/**
 * Resolves jump hosts as `ssh -J a,b` does: b is reached through a, whatever ssh_config says about b, and only the ProxyJump of a is followed. Returns a
 * flat list, nearest first.
 */
async function resolveChain(
  name: string,
  given: GivenHost,
  options: SshOptions,
  context: ResolutionContext,
  depth: number,
): Promise<Outcome<HostSettings[]>> {
  const hops = (given.jump ?? [options.proxyJump ?? 'none']).flatMap(splitChain);
  const chain: HostSettings[] = [];
  for (const [index, text] of hops.entries()) {
    const hop = parseHop(text);
    if (hop === undefined) {
      return bad('configuration', `the jump host \`${text}\` of ${name} is not valid`, {
        remedy: 'write it as [user@]host[:port]',
      });
    }
    const configured = context.givenOf?.(hop.destination) ?? {};
    const hopGiven: GivenHost = {
      ...configured,
      user: hop.user ?? configured.user,
      port: hop.port ?? configured.port,
      jump: index === 0 ? configured.jump : ['none'],
    };
    const settings = await resolve(hop.destination, hopGiven, context, depth + 1);
    if (!settings.ok) return settings;
    chain.push(...settings.value.jump, {...settings.value, jump: []});
  }
  return good(chain);
}

/** The host's options for an ssh command that a person can paste: key paths are absolute, and pgaf's own jump hosts become addresses. */
function typedBy(
  given: GivenHost,
  identityFiles: readonly string[],
  chain: readonly HostSettings[],
  context: ResolutionContext,
): GivenHost {
  const hopOf = (text: string) => {
    const name = parseHop(text)?.destination ?? '';
    const hop = chain.findLast(each => each.name === name);
    if (hop === undefined || context.givenOf?.(name)?.address === undefined) return text;
    return `${hop.user}@${hop.address.includes(':') ? `[${hop.address}]` : hop.address}:${hop.port}`;
  };
  return {
    ...given,
    ...(given.identityFiles === undefined ? {} : {identityFiles}),
    ...(given.jump === undefined ? {} : {jump: given.jump.flatMap(each => each.split(',').map(hopOf))}),
  };
}

function tokenValues(name: string, options: SshOptions, context: ResolutionContext): TokenValues {
  return {
    hostName: options.hostName,
    destination: name,
    port: options.port,
    user: options.user,
    localUser: context.localUser,
    homeDirectory: context.accountHome,
    hostKeyAlias: options.hostKeyAlias ?? name,
    environment: context.environment,
  };
}

function identityFilesOf(
  given: GivenHost,
  options: SshOptions,
  context: ResolutionContext,
  tokens: TokenValues,
): Outcome<string[]> {
  if (given.identityFiles !== undefined) return good(given.identityFiles.map(file => ownPath(file, context)));
  const configured = options.identityFiles.filter(file => file.toLowerCase() !== 'none');
  if (configured.length > 0) return expandAll(configured, tokens);
  if (options.identityFiles.length > 0) return good([]);
  return good(
    ['id_ed25519', 'id_ecdsa', 'id_rsa', 'id_ed25519_sk', 'id_ecdsa_sk']
      .map(file => path.join(context.accountHome, '.ssh', file))
      .filter(file => existsSync(file)),
  );
}

function knownHostsFilesOf(
  given: GivenHost,
  options: SshOptions,
  context: ResolutionContext,
  tokens: TokenValues,
): Outcome<string[]> {
  if (given.knownHostsFiles !== undefined) return good(given.knownHostsFiles.map(file => ownPath(file, context)));
  const configured = [...options.userKnownHostsFiles, ...options.globalKnownHostsFiles];
  return expandAll(
    configured.filter(file => file.toLowerCase() !== 'none'),
    tokens,
  );
}

function agentSocketOf(
  options: SshOptions,
  context: ResolutionContext,
  tokens: TokenValues,
): Outcome<string | undefined> {
  const configured = options.identityAgent ?? 'SSH_AUTH_SOCK';
  if (configured.toLowerCase() === 'none') return good(undefined);
  const variable = configured === 'SSH_AUTH_SOCK' ? configured : /^\$([A-Za-z_][A-Za-z0-9_]*)$/.exec(configured)?.[1];
  if (variable === undefined) return expandPath(configured, tokens);
  const socket = context.environment[variable];
  return good(socket === '' ? undefined : socket);
}

/** The configured host key algorithms that pgaf can verify. Certificates and security keys are dropped silently, unless nothing else remains. */
function hostKeyAlgorithmsOf({hostKeyAlgorithms}: SshOptions): string[] | undefined {
  const supported = hostKeyAlgorithms?.filter(algorithm => supportedAlgorithms.some(each => each === algorithm));
  // If pgaf supports none of the algorithms, keep the list, so that the ssh program verifies the host instead.
  return supported?.length === 0 ? hostKeyAlgorithms : supported;
}

function expandAll(paths: readonly string[], tokens: TokenValues): Outcome<string[]> {
  const expanded: string[] = [];
  for (const text of paths) {
    const outcome = expandPath(text, tokens);
    if (!outcome.ok) return outcome;
    expanded.push(path.resolve(outcome.value));
  }
  return good(expanded);
}

function ownPath(file: string, context: ResolutionContext): string {
  return path.resolve(context.directory, file.replace(/^~(?=\/|$)/, context.homeDirectory));
}
