import {createHash, createHmac, pbkdf2Sync} from 'node:crypto';

/** The passwords of a cluster with password authentication: for autoctl_node on the monitor, and for the replication role on the nodes. */
export type Passwords = {monitorPassword: string; replicationPassword: string};

/** `next`: the new passwords during a rotation. They are stored before their first use, so that an interrupted rotation can resume. */
export type Secrets = Passwords & {next?: NextPasswords};

/** The new passwords during a rotation. Outside a rotation, the application's password is only in the application's own file. */
export type NextPasswords = Passwords & {applicationPassword?: string};

/** The passwords for a new cluster and its application. */
export type FreshSecrets = Passwords & {applicationPassword: string};

/** The file beside the Compose file on each host that holds the cluster's passwords. Only its owner may read it. */
export const secretsFileName = 'secrets.env';

/** Generates passwords from random bytes. They have only letters and digits, because they pass unquoted through files, URIs and environments. */
export function makeSecrets(random: (bytes: number) => Buffer): FreshSecrets {
  const password = () => random(24).toString('base64url').replaceAll(/[-_]/g, '0');
  return {monitorPassword: password(), replicationPassword: password(), applicationPassword: password()};
}

/** The text of secrets.env, in the format of Compose's `env_file`. */
export function secretsFile({next, ...secrets}: Secrets): string {
  if (next === undefined) return linesOf(secrets, 'PGAF');
  const application =
    next.applicationPassword === undefined ? '' : `PGAF_NEXT_APPLICATION_PASSWORD=${next.applicationPassword}\n`;
  return `${linesOf(secrets, 'PGAF')}${linesOf(next, 'PGAF_NEXT')}${application}`;
}

function linesOf({monitorPassword, replicationPassword}: Passwords, prefix: string): string {
  return `${prefix}_MONITOR_PASSWORD=${monitorPassword}\n${prefix}_REPLICATION_PASSWORD=${replicationPassword}\n`;
}

/** Parses secrets.env. Returns undefined if a password is missing. */
export function parseSecrets(text: string): Secrets | undefined {
  const secrets = passwordsIn(text, 'PGAF');
  const next = passwordsIn(text, 'PGAF_NEXT');
  if (secrets === undefined || next === undefined) return secrets;
  const applicationPassword = valueIn(text, 'PGAF_NEXT_APPLICATION_PASSWORD');
  return {...secrets, next: applicationPassword === undefined ? next : {...next, applicationPassword}};
}

function passwordsIn(text: string, prefix: string): Passwords | undefined {
  const monitorPassword = valueIn(text, `${prefix}_MONITOR_PASSWORD`);
  const replicationPassword = valueIn(text, `${prefix}_REPLICATION_PASSWORD`);
  return monitorPassword === undefined || replicationPassword === undefined
    ? undefined
    : {monitorPassword, replicationPassword};
}

function valueIn(text: string, name: string): string | undefined {
  return new RegExp(`^${name}=([A-Za-z0-9]{16,})$`, 'm').exec(text)?.[1];
}

/**
 * The cluster's passwords, from the secrets.env of all hosts; undefined if no host has them. The last step of a rotation removes `next`, host by
 * host. Once one host has done that, the new passwords count for all.
 */
export function keptSecrets(kept: readonly (Secrets | undefined)[]): Secrets | undefined {
  const all = kept.filter(each => each !== undefined);
  const rotating = all.find(each => each.next !== undefined);
  const next = rotating?.next;
  if (next === undefined) return all[0];
  return all.find(each => each.next === undefined && samePasswords(each, next)) ?? rotating;
}

export function sameSecrets(one: Secrets, other: Secrets): boolean {
  return secretsFile(one) === secretsFile(other);
}

function samePasswords(one: Passwords, other: Passwords): boolean {
  return linesOf(one, 'PGAF') === linesOf(other, 'PGAF');
}

const usualIterations = 4096;

/**
 * The SCRAM verifier that PostgreSQL stores instead of a password (RFC 5803; scram-common.c). Sending the verifier keeps the password away from the
 * server and its logs. Only for plain ASCII passwords, which need no SASLprep.
 */
export function scramVerifier(password: string, salt: Buffer, iterations = usualIterations): string {
  const salted = pbkdf2Sync(password, salt, iterations, 32, 'sha256');
  const key = (name: string) => createHmac('sha256', salted).update(name).digest();
  const storedKey = createHash('sha256').update(key('Client Key')).digest('base64');
  return `SCRAM-SHA-256$${iterations}:${salt.toString('base64')}$${storedKey}:${key('Server Key').toString('base64')}`;
}

/**
 * The verifier of a password in secrets.env. pg_autoctl logs in several times a second, and the iterations would take a third of its CPU time. They
 * only slow down guessing, which is hopeless for a generated password of 190 bits.
 */
export function internalVerifier(password: string, salt: Buffer): string {
  const isGenerated = /^[A-Za-z0-9]{32}$/.test(password) && [/[a-z]/, /[A-Z]/].every(kind => kind.test(password));
  return scramVerifier(password, salt, isGenerated ? 1 : usualIterations);
}
