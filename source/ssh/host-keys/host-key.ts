import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {type HostSettings, hostLabel} from '../host-settings.ts';
import {type SshQuestions, withPromptLock} from '../login/questions.ts';
import {shownCommand} from '../quote.ts';
import {
  fingerprint,
  type HostKeyVerdict,
  judgeHostKey,
  keyTypeOf,
  knownHostsName,
  knownKeyTypes,
} from './known-hosts.ts';
import {addKnownHost, fileForNewKeys, readKnownHosts} from './known-hosts-files.ts';
import {isRevoked} from './revoked-keys.ts';

/** Host keys that the user has trusted but that could not be saved in a file, by their known_hosts name. */
const trustedForNow = new Map<string, Buffer>();

/** The host key algorithms in OpenSSH's order, without those that pgaf cannot verify. */
const usualAlgorithms = [
  'ssh-ed25519',
  'ecdsa-sha2-nistp256',
  'ecdsa-sha2-nistp384',
  'ecdsa-sha2-nistp521',
  'rsa-sha2-512',
  'rsa-sha2-256',
] as const;
export const supportedAlgorithms = [...usualAlgorithms, 'ssh-rsa', 'ssh-dss'] as const;
type HostKeyAlgorithm = (typeof supportedAlgorithms)[number];

/** The host key algorithms to request. Those with a key in known_hosts come first, or the server might send a key that looks unknown. */
export async function preferredAlgorithms(settings: HostSettings): Promise<Outcome<HostKeyAlgorithm[]>> {
  const known = await readKnownHosts(settings.knownHostsFiles);
  if (!known.ok) return known;
  const wanted: readonly string[] = settings.hostKeyAlgorithms ?? usualAlgorithms;
  const allowed = supportedAlgorithms
    .filter(algorithm => wanted.includes(algorithm))
    .sort((a, b) => wanted.indexOf(a) - wanted.indexOf(b));
  if (allowed.length === 0) {
    return bad(
      'algorithms',
      `pgaf cannot verify any of the host key algorithms that are allowed for ${settings.name}`,
      {
        remedy: `allow one of ${supportedAlgorithms.join(', ')} in HostKeyAlgorithms`,
      },
    );
  }
  const name = nameOf(settings);
  const byAddress = knownKeyTypes(known.value, name);
  const types = byAddress.length > 0 ? byAddress : knownKeyTypes(known.value, typedNameOf(settings));
  // For a host on another port, known_hosts may have only the key that was stored for port 22.
  const usual =
    types.length === 0 && settings.hostKeyAlias === undefined
      ? knownKeyTypes(known.value, knownHostsName(settings.address, 22, undefined))
      : types;
  const isKnown = (algorithm: string) => usual.includes(algorithm.startsWith('rsa-sha2-') ? 'ssh-rsa' : algorithm);
  return good([...allowed.filter(isKnown), ...allowed.filter(algorithm => !isKnown(algorithm))]);
}

/** An accepted host key. `unsafe` holds a warning if the key passed only because StrictHostKeyChecking is off. As in ssh, such a host gets no password. */
type AcceptedKey = {unsafe?: string};

/**
 * Verifies a host key (in wire form) against known_hosts, or asks the user and then adds the key there. A changed or revoked key is refused without a
 * question. StrictHostKeyChecking changes these rules as it does for ssh.
 */
export async function verifyHostKey(
  settings: HostSettings,
  key: Buffer,
  questions: SshQuestions,
): Promise<Outcome<AcceptedKey>> {
  const revoked = await refuseRevoked(settings, key);
  if (!revoked.ok) return revoked;
  const verdict = await judge(settings, key);
  if (!verdict.ok) return verdict;
  const decided = await followPolicy(settings, key, verdict.value);
  if (decided !== undefined) return decided;
  if (verdict.value.kind !== 'unknown') return settle(settings, key, verdict.value);
  return withPromptLock(async () => {
    // Check again, because the user may have trusted the key while this question waited in the queue.
    const now = await judge(settings, key);
    if (!now.ok) return now;
    if (now.value.kind !== 'unknown') return settle(settings, key, now.value);
    return askToTrust(settings, key, now.value.others, questions);
  });
}

async function judge(settings: HostSettings, key: Buffer): Promise<Outcome<HostKeyVerdict>> {
  const lines = await readKnownHosts(settings.knownHostsFiles);
  if (!lines.ok) return lines;
  const verdict = judgeHostKey(lines.value, nameOf(settings), key);
  if (verdict.kind !== 'unknown') return good(verdict);
  const trusted =
    trustedForNow.get(nameOf(settings))?.equals(key) === true ||
    judgeHostKey(lines.value, typedNameOf(settings), key).kind === 'known';
  return good(trusted ? {kind: 'known'} : verdict);
}

async function askToTrust(
  settings: HostSettings,
  key: Buffer,
  others: readonly string[],
  questions: SshQuestions,
): Promise<Outcome<AcceptedKey>> {
  const file = fileForNewKeys(settings.knownHostsFiles);
  const host = hostLabel(settings);
  const question = {host, keyType: keyTypeOf(key), fingerprint: fingerprint(key), otherKnownKeys: others, file};
  if (!(await questions.trustHostKey(question))) {
    return bad('host-key-unknown', `the host key of ${host} is not known: ${keyTypeOf(key)} ${fingerprint(key)}`, {
      remedy: `compare it with \`ssh-keygen -lf /etc/ssh/ssh_host_${shortType(key)}_key.pub\` on that machine, then trust it here or with \`${sshCommand(settings)}\``,
    });
  }
  await remember(settings, key);
  return good({});
}

async function remember(settings: HostSettings, key: Buffer): Promise<void> {
  const file = fileForNewKeys(settings.knownHostsFiles);
  const added = file === undefined ? undefined : await addKnownHost(file, nameOf(settings), key);
  if (added?.ok !== true) trustedForNow.set(nameOf(settings), key);
}

async function refuseRevoked(settings: HostSettings, key: Buffer): Promise<Outcome<void>> {
  const {revokedHostKeysFile: file} = settings;
  if (file === undefined) return good(undefined);
  const revoked = await isRevoked(file, key);
  if (!revoked.ok) return revoked;
  if (!revoked.value) return good(undefined);
  const host = hostLabel(settings);
  return bad('host-key-revoked', `the host key of ${host} is revoked: ${keyTypeOf(key)} ${fingerprint(key)}`, {
    remedy: `somebody may have stolen it: give the machine a new host key; it is revoked in ${file}`,
  });
}

/** Accepts or refuses a key as StrictHostKeyChecking demands. Returns undefined if that setting does not decide. */
async function followPolicy(
  settings: HostSettings,
  key: Buffer,
  verdict: HostKeyVerdict,
): Promise<Outcome<AcceptedKey> | undefined> {
  const policy = settings.strictHostKeyChecking;
  if (policy === undefined || verdict.kind === 'known') return undefined;
  const isNew = verdict.kind === 'unknown' || verdict.kind === 'certificate';
  if (policy === 'yes') return verdict.kind === 'unknown' ? refuseUnknown(settings, key) : undefined;
  if (isNew) {
    await remember(settings, key);
    return good({});
  }
  if (policy === 'accept-new') return undefined;
  const how = verdict.kind === 'changed' ? 'has changed' : 'is revoked';
  return good({unsafe: `its host key ${how}, and StrictHostKeyChecking is off: no password is sent to it`});
}

function refuseUnknown(settings: HostSettings, key: Buffer): Outcome<AcceptedKey> {
  const host = hostLabel(settings);
  return bad('host-key-unknown', `the host key of ${host} is not known: ${keyTypeOf(key)} ${fingerprint(key)}`, {
    remedy: `ssh_config has StrictHostKeyChecking yes: add the key to ${settings.knownHostsFiles[0] ?? 'known_hosts'} with \`ssh-keyscan\`, after comparing it`,
  });
}

function settle(
  settings: HostSettings,
  key: Buffer,
  verdict: Exclude<HostKeyVerdict, {kind: 'unknown'}>,
): Outcome<AcceptedKey> {
  const host = hostLabel(settings);
  switch (verdict.kind) {
    case 'known':
      return good({});
    case 'revoked':
      return bad('host-key-revoked', `the host key of ${host} is revoked: ${keyTypeOf(key)} ${fingerprint(key)}`, {
        remedy: `somebody may have stolen it: give the machine a new host key; it is revoked at ${verdict.known.file}:${verdict.known.line}`,
      });
    case 'certificate':
      return bad(
        'host-certificate',
        `known_hosts has only a certificate authority for ${host}, and pgaf cannot verify host certificates`,
        {
          remedy: `add its plain key: \`ssh-keyscan -p ${settings.port} ${settings.address}\`, after you compared it with the machine's own; the authority is at ${verdict.known.file}:${verdict.known.line}`,
          detail: `it offered ${keyTypeOf(key)} ${fingerprint(key)}`,
        },
      );
    case 'changed':
      return bad(
        'host-key-changed',
        `the host key of ${host} has changed: known ${fingerprint(verdict.known.key)}, offered ${fingerprint(key)} (${keyTypeOf(key)})`,
        {
          brief: `host key changed: known ${shortFingerprint(verdict.known.key)}, offered ${shortFingerprint(key).replace('SHA256:', '')}`,
          remedy: `if the machine was reinstalled, remove ${verdict.known.file}:${verdict.known.line} with \`${shownCommand(['ssh-keygen', '-f', verdict.known.file, '-R', nameOf(settings)])}\`; if not, somebody may intercept the connection: do not connect`,
          detail: `${verdict.known.file}:${verdict.known.line} holds ${verdict.known.keyType} ${fingerprint(verdict.known.key)}\nthe server offered ${keyTypeOf(key)} ${fingerprint(key)}`,
        },
      );
  }
}

/** The start of a key's fingerprint. It is long enough to tell two keys apart, and to find the key in the output of ssh-keygen. */
function shortFingerprint(key: Buffer): string {
  return `${fingerprint(key).slice(0, 'SHA256:'.length + 8)}…`;
}

function nameOf(settings: HostSettings): string {
  return knownHostsName(settings.address, settings.port, settings.hostKeyAlias);
}

/** The known_hosts name that `ssh NAME` would use. The key may be stored under that name even if the configuration has an address. */
function typedNameOf({name, port, hostKeyAlias}: HostSettings): string {
  return knownHostsName(name, port, hostKeyAlias);
}

function shortType(key: Buffer): string {
  const type = keyTypeOf(key);
  if (type.startsWith('ecdsa-')) return 'ecdsa';
  return type === 'ssh-dss' ? 'dsa' : type.replace('ssh-', '');
}

function sshCommand(settings: HostSettings): string {
  const file = fileForNewKeys(settings.knownHostsFiles);
  // The configuration may name a file that ssh would not write to.
  const place = file === undefined || file.endsWith('/.ssh/known_hosts') ? [] : ['-o', `UserKnownHostsFile=${file}`];
  const port = settings.port === 22 ? [] : ['-p', String(settings.port)];
  return shownCommand(['ssh', ...place, ...(settings.sshWords ?? [...port, `${settings.user}@${settings.address}`])]);
}
