import {bad, good, type Outcome} from '../outcome/outcome.ts';

/** Where the data comes from. `url` has no password, so it may be shown, recorded and given to a program. */
export type ImportSource = {kind: 'server'; url: string; password: string | undefined} | {kind: 'dump'; path: string};

/** The parameters of libpq that matter here. The URL of an application also has those of its driver, which libpq refuses. */
const libpqParameter =
  /^(host|hostaddr|port|user|dbname|options|target_session_attrs|channel_binding|gssencmode|ssl(mode|rootcert|sni))$/;

/** Reads a path, or a URL as an application has it. A password may have any character, also without percent-encoding. */
export function parseImportSource(typed: string): Outcome<ImportSource> {
  const [, scheme, rest = ''] = /^(?:jdbc:)?([a-z][\w+]*):\/\/(.*)$/is.exec(typed.trim()) ?? [];
  if (scheme === undefined)
    return /(^|\s)(host|dbname|password)\s*=/.test(typed) ? notPostgres : good({kind: 'dump', path: typed});
  if (!/^postg(res|resql|is)(\+\w+)?$/i.test(scheme)) return notPostgres;
  // Without a login, an @ belongs to a parameter.
  const [, user, inLogin, place = '', query = ''] =
    /^(?:([^:/?]*)(?::(.*))?@)?([^@?]*)(?:\?(.*))?$/s.exec(
      /^[^@:/?]*(:\d+)?(\/[^@?]*)?\?\w+=/.test(rest) ? withoutAtInQuery(rest) : rest,
    ) ?? [];
  if (place === '' && query === '') return notPostgres;
  const parameters = query.split('&').map(each => [each.split('=', 1).join(), each.replace(/^[^=]*=?/, '')] as const);
  const encoded = parameters.find(([name]) => name === 'password')?.[1] ?? inLogin;
  const password = encoded ? decoded(encoded) : undefined;
  if (password?.includes('\n')) return bad('configuration', 'the password of the URL has a line break');
  const kept = parameters.filter(([name]) => libpqParameter.test(name)).map(each => each.join('='));
  const login = user ? `${user.replaceAll('@', '%40')}@` : '';
  const url = `postgresql://${login}${place}${kept.length === 0 ? '' : `?${kept.join('&')}`}`;
  return good({kind: 'server', url, password});
}

const notPostgres = bad('configuration', 'the source is neither a URL of PostgreSQL nor a path', {
  remedy: 'for example: pgaf import postgresql://USER@HOST:5432/DATABASE, or pgaf import shop.dump',
});

function withoutAtInQuery(text: string): string {
  return text.replace(/\?.*/s, query => query.replaceAll('@', '%40'));
}

/** A percent sign that begins no escape stands for itself. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

export function formatSource(source: ImportSource): string {
  return source.kind === 'dump' ? source.path : source.url.replace(/^postgresql:\/\/|\?.*/g, '');
}
