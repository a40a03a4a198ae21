const types = ['host', 'hostssl', 'hostnossl', 'hostgssenc', 'hostnogssenc'];
const methods = [
  'trust',
  'reject',
  'scram-sha-256',
  'md5',
  'password',
  'gss',
  'sspi',
  'ident',
  'ldap',
  'radius',
  'cert',
];

/**
 * Whether a text is one valid line of pg_hba.conf, as far as pgaf can tell without PostgreSQL. `local` lines are refused, because pg_autoctl and pgaf
 * depend on local connections to each server.
 */
export function isHbaLine(text: string): boolean {
  if (/[^\t\x20-\x7e]/.test(text) || text.includes('#')) return false;
  const [type = '', database, user, address, ...rest] = text.trim().split(/[ \t]+/);
  if (!types.includes(type) || database === undefined || user === undefined || address === undefined) return false;
  // In pg_hba.conf, the mask may follow the address as a separate word.
  const [method = ''] = /^[0-9.:a-fA-F]+$/.test(rest[0] ?? '') ? rest.slice(1) : rest;
  return methods.includes(method);
}
