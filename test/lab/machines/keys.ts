import {chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {must} from '../command.ts';

/** The kinds of host key that each virtual machine shows. */
const hostKeyTypes = ['ed25519', 'ecdsa'] as const;

/** Creates the key that all accounts accept, unless it exists, and returns its public key line. */
export async function userKey(directory: string): Promise<string> {
  const file = join(directory, 'id_ed25519');
  await keyPair(file, 'ed25519', 'pgaf lab');
  return readFileSync(`${file}.pub`, 'utf8').trim();
}

/** Creates the host keys of a machine in a folder, unless they exist, and returns their known_hosts lines. */
export async function hostKeys(directory: string, address: string, port: number): Promise<string[]> {
  mkdirSync(directory, {recursive: true});
  const file = (type: string) => join(directory, `ssh_host_${type}_key`);
  await Promise.all(hostKeyTypes.map(type => keyPair(file(type), type, 'pgaf lab')));
  return hostKeyTypes.map(type => {
    const [kind = '', key = ''] = readFileSync(`${file(type)}.pub`, 'utf8').split(' ');
    return `${port === 22 ? address : `[${address}]:${port}`} ${kind} ${key}`;
  });
}

/** The sshd_config of a machine: Debian's, with the methods that a company's sshd usually has. `from` is the only address it accepts. */
export function sshdConfiguration({port, from}: {port: number; from: string | undefined}): string {
  return [
    `Port ${port}`,
    ...(from === undefined ? [] : [`AllowUsers *@${from}`]),
    ...hostKeyTypes.map(type => `HostKey /etc/ssh/ssh_host_${type}_key`),
    'PermitRootLogin prohibit-password',
    'PasswordAuthentication yes',
    'KbdInteractiveAuthentication yes',
    'UsePAM yes',
    'PrintMotd no',
    'AcceptEnv LANG LC_*',
    'LogLevel VERBOSE',
    'Subsystem sftp /usr/lib/openssh/sftp-server',
    '',
  ].join('\n');
}

/** What Ubuntu's cloud image has otherwise. Its sshd is too old for the penalties. The first value of a setting counts. */
export const cloudSettings =
  'PasswordAuthentication no\nKbdInteractiveAuthentication no\nPerSourcePenalties no\nLogLevel INFO\n';

async function keyPair(file: string, type: string, comment: string): Promise<void> {
  if (existsSync(file) && existsSync(`${file}.pub`)) return;
  writeFileSync(file, '');
  chmodSync(file, 0o600);
  await must(['ssh-keygen', '-q', '-t', type, '-N', '', '-C', comment, '-f', file], {input: 'y\n'});
}
