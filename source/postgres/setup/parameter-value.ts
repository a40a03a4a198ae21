/** The units of PostgreSQL's parameters, in bytes or in milliseconds. */
const units = new Map(
  Object.entries({
    B: 1,
    kB: 1024,
    MB: 1024 ** 2,
    GB: 1024 ** 3,
    TB: 1024 ** 4,
    us: 0.001,
    ms: 1,
    s: 1000,
    min: 60_000,
    h: 3_600_000,
    d: 86_400_000,
  }),
);

/** Normalizes a value from a file as pg_settings would show it, so that `1GB` equals `1024 MB`. `type` and `unit` come from pg_settings. */
export function parameterValue(written: string, type: string | undefined, unit: string | undefined): string {
  if (type === 'integer' || type === 'real') {
    const amount = (amountOf(written, unit) ?? Number.NaN) / (amountOf(unit ?? '1', undefined) ?? 1);
    return Number.isFinite(amount) ? String(type === 'integer' ? Math.round(amount) : amount) : written;
  }
  if (type !== 'bool' && type !== 'enum') return written;
  const word = written.toLowerCase();
  if (/^(t|true|y|yes|1)$/.test(word)) return 'on';
  if (/^(f|false|n|no|0)$/.test(word)) return 'off';
  // `hot_standby` and `archive` are old names of the wal_level `replica`.
  return word === 'hot_standby' || word === 'archive' ? 'replica' : word;
}

/** Converts a value with a unit to a number: `8kB` is 8192. A number without a unit has the unit `usual`. */
function amountOf(text: string, usual: string | undefined): number | undefined {
  const [, digits = '', unit = ''] = /^\s*([-+]?[\d.]*(?:e[-+]?\d+)?)\s*([a-zA-Z]*)\s*$/.exec(text) ?? [];
  if (digits === '' && unit === '') return undefined;
  const factor = unit !== '' ? units.get(unit) : usual === undefined ? 1 : amountOf(usual, undefined);
  return factor === undefined ? undefined : Number(digits === '' ? 1 : digits) * factor;
}
