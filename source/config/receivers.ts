import {readFile} from 'node:fs/promises';
import {basename, resolve} from 'node:path';
import {endsLikeKey, isLikeKey, shownVariable} from '../cluster/secrets/pasted-key.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import type {ReceiverEntry} from './schema/notify-schema.ts';
import {type ChatService, services} from './services.ts';
import {textOfFile} from './state-files.ts';

/** The place of a secret: an environment variable, or a file with an absolute path. */
export type SecretLocation = {environment: string} | {file: string};

/** An address in plain text, or the place from which a secret address is read. */
export type ReceiverAddress = string | SecretLocation;

/** Where `pgaf serve` sends its alerts. */
export type AlertReceiver =
  | {kind: ChatService; address: ReceiverAddress; token?: SecretLocation | undefined}
  | {kind: 'pagerduty'; address: string; key: SecretLocation}
  | {kind: 'command'; argv: readonly string[]};

export type EnvironmentVariables = Readonly<Record<string, string | undefined>>;

/** The folders against which a path in the configuration is resolved. */
export type BaseDirectories = {directory: string; homeDirectory: string};

const pagerDutyEvents = 'https://events.pagerduty.com/v2/enqueue';

export function receiversOf(entries: readonly ReceiverEntry[], folders: BaseDirectories): readonly AlertReceiver[] {
  return entries.flatMap((entry): readonly AlertReceiver[] => {
    const {command, pagerduty, url = pagerDutyEvents} = entry;
    if (command !== undefined) return [{kind: 'command', argv: resolveCommand(command, folders)}];
    if (pagerduty !== undefined) return [{kind: 'pagerduty', address: url, key: secretOf(pagerduty, folders)}];
    const token = entry.token && secretOf(entry.token, folders);
    return services.flatMap(kind =>
      entry[kind] === undefined ? [] : [{kind, address: resolveAddress(entry[kind], folders), token}],
    );
  });
}

export function resolveAddress(address: ReceiverAddress, folders: BaseDirectories): ReceiverAddress {
  return typeof address === 'string' ? address : secretOf(address, folders);
}

/** Makes the paths in a command absolute: its program, and each word that begins with `~/`, `./` or `../`. The script after `-c` is left to its shell. */
export function resolveCommand(argv: readonly string[], folders: BaseDirectories): readonly string[] {
  return argv.map((word, place) => {
    const isPath =
      place === 0 ? /^[^/]+\//.test(word) : /^(~|\.\.?)\//.test(word) && !/^-\w*c$/.test(argv[place - 1] ?? '');
    return isPath ? resolvePath(word, folders) : word;
  });
}

export function secretOf(secret: SecretLocation, folders: BaseDirectories): SecretLocation {
  return 'file' in secret ? {file: resolvePath(secret.file, folders)} : secret;
}

function resolvePath(path: string, {directory, homeDirectory}: BaseDirectories): string {
  return resolve(
    directory,
    path.replace(/^~(?=\/|$)/, () => homeDirectory),
  );
}

/** The secrets that a receiver needs. */
export function secretsOf(receiver: AlertReceiver): readonly SecretLocation[] {
  if (receiver.kind === 'command') return [];
  const all = [receiver.address, receiver.kind === 'pagerduty' ? receiver.key : receiver.token];
  return all.filter(each => typeof each === 'object');
}

/** Names an address without revealing a secret. For a plain address it shows only the origin, because the path is often a key. */
export function placeName(address: ReceiverAddress): string {
  if (typeof address === 'string') return new URL(address).origin;
  if ('file' in address) return isPasted(address) ? 'the file that `file` names' : `the file ${address.file}`;
  return `the variable ${shownVariable(address.environment)}`;
}

/** Whether the place of a secret looks like the secret itself. */
export function isPasted(secret: SecretLocation): boolean {
  return 'file' in secret
    ? /\/https?:\//i.test(secret.file) || isLikeKey(basename(secret.file)) || endsLikeKey(secret.file)
    : isLikeKey(secret.environment);
}

/** Names a receiver without its secrets. */
export function receiverName(receiver: AlertReceiver): string {
  // Somebody may have written a whole command line as one word.
  if (receiver.kind === 'command') return `the command ${receiver.argv[0]?.replace(/\s.*/s, ' …')}`;
  const place = receiver.kind === 'pagerduty' ? receiver.key : receiver.address;
  if (typeof place === 'string' || !('file' in place) || !watcherSecret.test(place.file))
    return `${receiver.kind} (${placeName(place)})`;
  const url = URL.parse(textOfFile(place.file));
  // Some services have the token in a subdomain. The last label of an IP address begins with a digit.
  const server = url?.host.replace(/^.+(?=\.[^.]+\.[a-z][^.]*$)/i, '*');
  return server ? `${receiver.kind} (${url?.protocol}//${server})` : receiver.kind;
}

/** A watcher has its secrets in numbered files, whose names tell the user nothing. */
const watcherSecret = /\/secret-\d+$/;

/** Reads a secret. It is read at each use, so that a new value in its file needs no restart. */
export async function readSecret(secret: SecretLocation, variables: EnvironmentVariables): Promise<Outcome<string>> {
  try {
    const value = ('file' in secret ? await readFile(secret.file, 'utf8') : variables[secret.environment])?.trim();
    if (!value) return unreadable(secret, 'file' in secret ? 'is empty' : 'is not set');
    if (/^["'<`]|["'>`]$/.test(value))
      return bad('configuration', `${placeName(secret)} has quotes or brackets around its value: remove them`);
    // A secret with spaces, control characters or non-ASCII characters would break the header of an HTTP request.
    if (/[^\x21-\x7e]/.test(value))
      return bad('configuration', `${placeName(secret)} has a space or a character that is not ASCII in its value`);
    return good(value);
  } catch (error) {
    // The text of the error has the path in it.
    return unreadable(secret, `cannot be read: ${error instanceof Error && 'code' in error ? error.code : 'EINVAL'}`);
  }
}

function unreadable(secret: SecretLocation, fault: string): Outcome<never> {
  const advice = `. Its name looks like the secret itself: put the secret into a ${'file' in secret ? 'file' : 'variable'}, and write only the name of that here`;
  return bad('configuration', `${placeName(secret)} ${fault}${isPasted(secret) ? advice : ''}`);
}

export async function readAddress(
  address: ReceiverAddress,
  variables: EnvironmentVariables,
  scheme: 'http' | 'smtp' = 'http',
): Promise<Outcome<URL>> {
  const text = typeof address === 'string' ? good(address) : await readSecret(address, variables);
  if (!text.ok) return text;
  const url = URL.parse(text.value);
  return url !== null && [`${scheme}:`, `${scheme}s:`].includes(url.protocol)
    ? good(url)
    : bad('configuration', `${placeName(address)} has no ${scheme} or ${scheme}s URL in it`);
}

/** A bootstrap lists in this variable the positions of the receivers that `serve --test` leaves out, such as `0,2`. */
export const testedReceiversVariable = 'PGAF_TESTED_RECEIVERS';
