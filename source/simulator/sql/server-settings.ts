/** The version of the simulated PostgreSQL, as `show server_version` prints it. */
export const serverVersion = '15.10 (Debian 15.10-1.pgdg110+1)';

/** Parses the settings in libpq's `options` parameter: `-c name=value …`. */
export function startupOptions(text = ''): Map<string, string> {
  return new Map([...text.matchAll(/-c\s*([\w.]+)=(\S+)/g)].map(([, name = '', value = '']) => [name, value]));
}
