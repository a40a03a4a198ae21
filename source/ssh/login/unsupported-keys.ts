import {existsSync} from 'node:fs';
import {readFile} from 'node:fs/promises';
import {connect} from 'node:net';
import {keyTypeOf} from '../host-keys/known-hosts.ts';
import type {HostSettings} from '../host-settings.ts';
import {FieldReader, publicKeyIn} from './openssh-key.ts';

/** Describes, in one phrase each, the keys that ssh would offer but the SSH library cannot: certificates, and keys on a security token. */
export async function unsupportedKeys(settings: HostSettings): Promise<string[]> {
  const files = await Promise.all(settings.identityFiles.map(inFile));
  const ofAgent = settings.agentSocket === undefined ? [] : await agentKeys(settings.agentSocket);
  const {certificateFile, pkcs11Provider} = settings;
  const configured = [
    ...(certificateFile !== undefined && existsSync(certificateFile) ? [`the certificate ${certificateFile}`] : []),
    ...(pkcs11Provider === undefined ? [] : [`the keys of ${pkcs11Provider}`]),
  ];
  return [...new Set([...configured, ...files.flat(), ...ofAgent])];
}

async function inFile(file: string): Promise<string[]> {
  const certificate = `${file}-cert.pub`;
  const found = existsSync(certificate) ? [`the certificate ${certificate}`] : [];
  try {
    const key = publicKeyIn(await readFile(file, 'utf8'));
    if (key !== undefined && keyTypeOf(key).startsWith('sk-')) found.push(`the security key ${file}`);
  } catch {
    // A missing or unreadable key file is skipped, as ssh does.
  }
  return found;
}

const listRequest = Buffer.from([0, 0, 0, 1, 11]);
const listAnswer = 12;
const agentDeadlineMs = 1000;

/** Lists the agent's certificates and security keys. It asks the agent directly, because the SSH library drops the key types it does not know. */
function agentKeys(socketPath: string): Promise<string[]> {
  return new Promise(resolve => {
    const socket = connect(socketPath, () => socket.write(listRequest));
    let answer = Buffer.alloc(0);
    const finish = () => {
      socket.destroy();
      resolve(describe(answer));
    };
    socket.setTimeout(agentDeadlineMs, finish);
    socket.on('error', finish).on('close', finish);
    socket.on('data', (chunk: Buffer) => {
      answer = Buffer.concat([answer, chunk]);
      if (answer.length >= 4 && answer.length >= 4 + answer.readUInt32BE(0)) finish();
    });
  });
}

function describe(answer: Buffer): string[] {
  const fields = new FieldReader(answer, 4);
  if (fields.byte() !== listAnswer) return [];
  const found: string[] = [];
  for (let count = fields.number(); count > 0 && fields.rest().length > 0; count--) {
    const type = keyTypeOf(fields.string());
    const comment = fields.string().toString();
    if (type.includes('-cert-')) found.push(`the certificate ${comment} of the agent`);
    else if (type.startsWith('sk-')) found.push(`the security key ${comment} of the agent`);
  }
  return found;
}
