import {serviceMistake} from '../../config/address.ts';
import type {ArchiveLocation} from '../../config/schema/archive-schema.ts';
import {archiveVariables, passphraseVariable} from '../../config/schema/archive-schema.ts';
import type {Questionnaire} from '../questions.ts';

export async function askForArchive(ask: Questionnaire, before?: ArchiveLocation): Promise<ArchiveLocation> {
  const name = (label: string, usual = '') =>
    ask.text(label, usual, answer => (/^[\w.-]+$/.test(answer) ? undefined : 'expected letters, digits, . - and _'));
  const bucket = await name('  Name of a bucket that exists', before?.s3?.bucket);
  const region = await name('  Its region', before?.s3?.region ?? 'us-east-1');
  const usual = before?.s3?.endpoint ?? `https://s3.${region}.amazonaws.com`;
  const endpoint = await ask.text('  URL of the service', usual, serviceMistake);
  const {key, secret} = archiveVariables;
  const isEncrypted = await ask.yes('  Encrypt it with a passphrase?', before?.s3?.passphrase !== undefined);
  const cipher = isEncrypted && {passphrase: {environment: passphraseVariable}};
  return {s3: {endpoint, region, bucket, key: {environment: key}, secret: {environment: secret}, ...cipher}};
}

/** What the user has to do for a bucket before the bootstrap, and what a restore on a new machine needs. */
export function archiveAdvice({s3}: ArchiveLocation): readonly string[] {
  const isEncrypted = s3?.passphrase !== undefined;
  return [
    `Before that, put the access key into ${Object.values(archiveVariables).join(' and ')}.`,
    ...(isEncrypted ? [`Put a passphrase into ${passphraseVariable}, such as one from \`openssl rand -hex 32\`.`] : []),
    `Store ${isEncrypted ? 'the key, the passphrase' : 'the key'} and this file in a password manager: they alone restore the cluster.`,
  ];
}
