import {readFile} from 'node:fs/promises';
import {homedir} from 'node:os';
import {join} from 'node:path';
import {type ConnectionOptions, checkServerIdentity} from 'node:tls';
import type {LoginAttempt} from '../../cluster/application/attempts.ts';
import {
  type ConnectionTarget,
  connectionValues,
  hostsAndPorts,
  parseConnectionString,
} from '../../monitor/connection/connection-string.ts';
import {errorText} from '../../outcome/outcome.ts';

const attemptMs = 3000;

/** The only statement that pgaf sends as the application. */
const loginStatement = `select pg_is_in_recovery() as standby, current_setting('transaction_read_only') = 'on' as read_only`;

type Address = {target: ConnectionTarget; values: ReadonlyMap<string, string>};
type Server = {host: string; port: number};
type Answer = Pick<LoginAttempt, 'result' | 'text'>;

/** Logs in from this machine as libpq would: one server after the other, until one fits or refuses the login. */
export async function tryLogin(url: string, signal: AbortSignal): Promise<LoginAttempt> {
  // Remove what drivers add to the scheme, as in `jdbc:postgresql:` or `postgresql+psycopg:`.
  const plain = url.trim().replace(/^(?:jdbc:)?(postgres(?:ql)?)(?:\+\w+)?:/, '$1:');
  const [parsed, values] = [parseConnectionString(plain), connectionValues(plain)];
  const servers = values === undefined ? [] : hostsAndPorts(values);
  if (!parsed.ok || values === undefined || parsed.value.user === undefined || servers.length === 0)
    return {result: 'untried', text: 'its address is not a PostgreSQL URL with a user and a host'};
  const {user: role, database = role} = parsed.value;
  const wanted = `${values.get('target_session_attrs') ?? ''}${values.get('targetServerType') ?? ''}`;
  const wantsPrimary = /read-write|primary|master/.test(wanted);
  const answers: Answer[] = [];
  for (const server of servers) {
    if (signal.aborted) break;
    const answer = await tryServer({target: parsed.value, values}, server, signal);
    answers.push({...answer, text: `${server.host}:${server.port}: ${answer.text}`});
    const isPassedOver = ['standby', 'read-only'].includes(answer.result) && wantsPrimary;
    if (!isPassedOver && answer.result !== 'closed' && answer.result !== 'unreached') break;
  }
  // Report the answer of the server that is most likely the primary.
  const order = [
    'writable',
    'refused',
    'read-only',
    ...(wantsPrimary ? [] : ['standby']),
    'unreached',
    'standby',
    'closed',
  ];
  const [best] = answers.toSorted((one, other) => order.indexOf(one.result) - order.indexOf(other.result));
  return {result: 'unreached', text: 'not tried', ...best, party: {role, database}};
}

/** Logs in to one server. With sslmode `prefer` or `allow`, a refusal by pg_hba.conf or TLS is retried with encryption switched. */
async function tryServer(address: Address, server: Server, signal: AbortSignal): Promise<Answer> {
  const {sslMode = 'prefer'} = address.target;
  const isEncrypted = sslMode !== 'disable' && sslMode !== 'allow';
  const first = await logIn(address, server, isEncrypted, signal);
  const hasOtherWay = (sslMode === 'prefer' || sslMode === 'allow') && /pg_hba\.conf|SSL/.test(first.text);
  return first.result === 'refused' && hasOtherWay ? logIn(address, server, !isEncrypted, signal) : first;
}

async function logIn(
  address: Address,
  {host, port}: Server,
  isEncrypted: boolean,
  signal: AbortSignal,
): Promise<Answer> {
  const {user = '', password, database = user} = address.target;
  const options = address.values.get('options');
  const ssl = isEncrypted && (await tlsOptions(address, host).catch(errorText));
  if (typeof ssl === 'string') return {result: 'untried', text: ssl};
  const {Client} = await import('pg');
  const client = new Client({
    host,
    port,
    user,
    database,
    ssl,
    application_name: 'pgaf',
    // The password is passed as a function, because pg would otherwise look in the local ~/.pgpass.
    password: () => password ?? '',
    ...(options === undefined ? {} : {options}),
    connectionTimeoutMillis: attemptMs,
    query_timeout: attemptMs,
  });
  // Ignore the event, because the pending connect or query rejects with the same error.
  client.on('error', () => undefined);
  const destroy = () => client.connection.stream.destroy();
  signal.addEventListener('abort', destroy);
  // pg ignores `channel_binding`, and would give the password to any server that asks for it.
  if (address.values.get('channel_binding') === 'require')
    client.connection.on('authenticationCleartextPassword', destroy);
  try {
    await client.connect();
    const [row] = (await client.query<{standby: boolean; read_only: boolean}>(loginStatement)).rows;
    void client.end();
    if (row?.standby === true) return {result: 'standby', text: 'it is a standby'};
    return row?.read_only === true
      ? {result: 'read-only', text: 'transaction_read_only is on'}
      : {result: 'writable', text: 'it accepts writes'};
  } catch (error) {
    destroy();
    return failureOf(error);
  } finally {
    signal.removeEventListener('abort', destroy);
  }
}

function failureOf(error: unknown): Answer {
  const code = typeof error === 'object' && error !== null && 'code' in error ? String(error.code) : '';
  const text = errorText(error) || code;
  // 57P03: the server is starting or stopping, and libpq tries the next one.
  if (code === 'ECONNREFUSED' || code === '57P03') return {result: 'closed', text};
  const isAnswer = /^\d[\dA-Z]{4}$/.test(code) || /CERT|TLS|SSL|SIGNATURE/.test(code) || /SSL|SASL|password/.test(text);
  return {result: isAnswer ? 'refused' : 'unreached', text};
}

async function tlsOptions({target: {sslMode, sslRootCert}, values}: Address, host: string): Promise<ConnectionOptions> {
  const [certificate, key] = [values.get('sslcert'), values.get('sslkey')];
  const own =
    certificate === undefined || key === undefined ? {} : {cert: await readFile(certificate), key: await readFile(key)};
  const isChecked = sslMode === 'verify-ca' || sslMode === 'verify-full' || sslRootCert !== undefined;
  if (!isChecked) return {...own, rejectUnauthorized: false};
  const file = sslRootCert ?? join(homedir(), '.postgresql', 'root.crt');
  return {
    ...own,
    ...(file === 'system' ? {} : {ca: await readFile(file)}),
    checkServerIdentity: (_name, shown) => (sslMode === 'verify-full' ? checkServerIdentity(host, shown) : undefined),
  };
}
