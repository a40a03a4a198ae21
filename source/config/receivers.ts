import {readFile} from 'node:fs/promises';
import {resolve} from 'node:path';
import {bad, errorText, good, type Outcome} from '../cluster/problem.ts';
import type {ReceiverEntry} from './schema/notify-schema.ts';

/** The place of a secret: an environment variable, or a file with an absolute path. */
export type Secret = {environment: string} | {file: string};

/** An address in plain text, or the place from which a secret address is read. */
export type Address = string | Secret;

/** Where `pgaf serve` sends its messages. */
export type Receiver =
  | {kind: 'slack' | 'ntfy' | 'webhook'; address: Address; token?: Secret | undefined}
  | {kind: 'pagerduty'; address: string; key: Secret}
  | {kind: 'command'; argv: readonly string[]};

export type Variables = Readonly<Record<string, string | undefined>>;

/** The folders against which a path in the configuration is resolved. */
export type Folders = {directory: string; homeDirectory: string};

const pagerDutyEvents = 'https://events.pagerduty.com/v2/enqueue';

export function receiversOf(entries: readonly ReceiverEntry[], folders: Folders): readonly Receiver[] {
  return entries.flatMap((entry): readonly Receiver[] => {
    const {command, pagerduty, url = pagerDutyEvents} = entry;
    if (command !== undefined) return [{kind: 'command', argv: command}];
    if (pagerduty !== undefined) return [{kind: 'pagerduty', address: url, key: secretOf(pagerduty, folders)}];
    const token = entry.token && secretOf(entry.token, folders);
    return (['slack', 'ntfy', 'webhook'] as const).flatMap(kind =>
      entry[kind] === undefined ? [] : [{kind, address: resolveAddress(entry[kind], folders), token}],
    );
  });
}

export function resolveAddress(address: Address, folders: Folders): Address {
  return typeof address === 'string' ? address : secretOf(address, folders);
}

function secretOf(secret: Secret, {directory, homeDirectory}: Folders): Secret {
  return 'file' in secret
    ? {
        file: resolve(
          directory,
          secret.file.replace(/^~(?=\/|$)/, () => homeDirectory),
        ),
      }
    : secret;
}

/** The secrets that a receiver needs. */
export function secretsOf(receiver: Receiver): readonly Secret[] {
  if (receiver.kind === 'command') return [];
  const all = [receiver.address, receiver.kind === 'pagerduty' ? receiver.key : receiver.token];
  return all.filter(each => typeof each === 'object');
}

/** Names an address without revealing a secret. For a plain address it shows only the origin, because the path is often a key. */
export function placeName(address: Address): string {
  if (typeof address === 'string') return new URL(address).origin;
  return 'file' in address ? `the file ${address.file}` : `the variable ${address.environment}`;
}

/** Reads a secret. It is read at each use, so that a new value in its file needs no restart. */
export async function readSecret(secret: Secret, variables: Variables): Promise<Outcome<string>> {
  try {
    const value = ('file' in secret ? await readFile(secret.file, 'utf8') : variables[secret.environment])?.trim();
    if (!value) return bad('configuration', `${placeName(secret)} is ${'file' in secret ? 'empty' : 'not set'}`);
    // A secret with spaces, control characters or non-ASCII characters would break the header of an HTTP request.
    if (/[^\x21-\x7e]/.test(value))
      return bad('configuration', `${placeName(secret)} has more than one word of ASCII in it`);
    return good(value);
  } catch (error) {
    return bad('configuration', `${placeName(secret)} cannot be read: ${errorText(error)}`);
  }
}

export async function readAddress(address: Address, variables: Variables): Promise<Outcome<URL>> {
  const text = typeof address === 'string' ? good(address) : await readSecret(address, variables);
  if (!text.ok) return text;
  const url = URL.parse(text.value);
  return url !== null && /^https?:$/.test(url.protocol)
    ? good(url)
    : bad('configuration', `${placeName(address)} has no http or https address in it`);
}
