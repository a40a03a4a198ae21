import {bad, good, type Outcome} from '../../outcome/outcome.ts';

const sslModes = ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'] as const;
export type SslMode = (typeof sslModes)[number];

/** The address of a PostgreSQL server and the login for it. It holds a password, so it must never appear in a log or a message. */
export type ConnectionTarget = {
  host: string | undefined;
  port: number | undefined;
  user: string | undefined;
  password: string | undefined;
  database: string | undefined;
  sslMode: SslMode | undefined;
  /** The path of the CA certificate on the machine that the connection string comes from, not on this machine. */
  sslRootCert: string | undefined;
};

/** Formats an address for a URI, which puts an IPv6 address in brackets. */
export function uriHost(address: string): string {
  return address.includes(':') ? `[${address.replaceAll('%', '%25')}]` : address;
}

/** Adds brackets around the IPv6 addresses in a text's URIs. The monitor omits them, and libpq refuses such a URI. */
export function withBrackets(text: string): string {
  const authority = /(:\/\/(?:[^@/\s]*@)?)([^/?\s]+)/g;
  const bracketed = (host: string) => host.replace(/^([^[\]]*:[^[\]]*):(\d+)$/, '[$1]:$2');
  return text.replace(authority, (_, before: string, hosts: string) => before + hosts.split(',').map(bracketed).join());
}

/** Parses libpq's two notations, `postgres://user:secret@host:port/database?sslmode=…` and `host=… port=…`. Only the first host counts. */
export function parseConnectionString(text: string): Outcome<ConnectionTarget> {
  const parsed = connectionValues(text);
  if (parsed === undefined) return bad('monitor-unknown', 'this is not a PostgreSQL connection string');
  return good(targetOf(parsed));
}

/** The values of a connection string, by libpq's keyword. Several hosts or ports are separated by commas. */
export function connectionValues(text: string): ReadonlyMap<string, string> | undefined {
  const source = text.trim();
  return /^postgres(ql)?:\/\//.test(source) ? parseUri(source) : parseKeywords(source);
}

/** The servers in the values of a connection string, in order. A single port applies to all hosts. */
export function hostsAndPorts(values: ReadonlyMap<string, string>): readonly {host: string; port: number}[] {
  const hosts = (values.get('hostaddr') ?? values.get('host') ?? '').split(',');
  const ports = (values.get('port') ?? '').split(',');
  return hosts
    .map((host, place) => ({host, port: Number(ports[ports.length === 1 ? 0 : place] || 5432)}))
    .filter(({host, port}) => host !== '' && Number.isInteger(port) && port > 0 && port < 65_536);
}

function parseUri(source: string): Map<string, string> | undefined {
  const match = /^postgres(?:ql)?:\/\/(?:([^@/?]*)@)?([^/?]*)(?:\/([^?]*))?(?:\?(.*))?$/s.exec(source);
  if (match === null) return undefined;
  const [, credentials = '', hosts = '', database = '', query = ''] = match;
  const values = new Map<string, string>();
  try {
    const [user = '', ...password] = credentials.split(':');
    const servers = hosts.split(',').map(splitHost);
    const [host = '', port = ''] = [0, 1].map(part => servers.map(server => server[part]).join());
    const parts = {user, password: password.join(':'), host, port, dbname: database};
    for (const [key, value] of Object.entries(parts)) if (value !== '') values.set(key, decodeURIComponent(value));
    for (const pair of query.split('&').filter(one => one !== '')) {
      const [key = '', ...rest] = pair.split('=');
      values.set(decodeURIComponent(key), decodeURIComponent(rest.join('=')));
    }
  } catch {
    // The URI has an invalid percent-encoding, which libpq refuses too.
    return undefined;
  }
  return values;
}

/** Splits `host:port`. pg_autoctl writes an IPv6 address without brackets, and always with a port. */
function splitHost(host: string): [string, string] {
  const match = /^(\[[^\]]*\]|[^:]*)(?::(\d*))?$/.exec(host) ?? /^([^[\]]*:[^[\]]*):(\d+)$/.exec(host);
  return [(match?.[1] ?? host).replace(/^\[|\]$/g, ''), match?.[2] ?? ''];
}

function parseKeywords(source: string): Map<string, string> | undefined {
  const values = new Map<string, string>();
  const pair = /\s*([a-z_]+)\s*=\s*(?:'((?:[^'\\]|\\.)*)'|((?:[^\s'\\]|\\.)*))(?=\s|$)/gsy;
  let end = 0;
  for (const match of source.matchAll(pair)) {
    values.set(match[1] ?? '', (match[2] ?? match[3] ?? '').replace(/\\(.)/gs, '$1'));
    end = match.index + match[0].length;
  }
  return values.size > 0 && source.slice(end).trim() === '' ? values : undefined;
}

function targetOf(values: ReadonlyMap<string, string>): ConnectionTarget {
  const first = (key: string) => values.get(key)?.split(',')[0] || undefined;
  const port = Number(first('port'));
  return {
    host: first('hostaddr') ?? first('host'),
    port: Number.isInteger(port) && port > 0 && port < 65_536 ? port : undefined,
    user: values.get('user'),
    password: values.get('password'),
    database: values.get('dbname'),
    sslMode: sslModes.find(mode => mode === values.get('sslmode')),
    sslRootCert: values.get('sslrootcert'),
  };
}
