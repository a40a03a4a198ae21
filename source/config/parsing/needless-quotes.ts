import type {z} from 'zod';

/**
 * The value with numbers and yes or no where the schema expects them and the file has them as text: `port: "5432"`, `readOnly: yes`. What
 * else is wrong stays as it is.
 */
export function withoutNeedlessQuotes(value: unknown, issues: readonly z.core.$ZodIssue[]): unknown {
  return issues.reduce((changed, issue) => {
    if (issue.code !== 'invalid_type') return changed;
    return changedAt(changed, issue.path, found => meant(found, issue.expected));
  }, value);
}

function meant(found: unknown, expected: string): unknown {
  if (typeof found !== 'string') return found;
  const text = found.trim();
  if (expected === 'number' && /^\d{1,15}(\.\d+)?$/.test(text)) return Number(text);
  if (expected === 'int' && /^\d{1,15}$/.test(text)) return Number(text);
  if (expected !== 'boolean') return found;
  if (/^(true|yes|on)$/i.test(text)) return true;
  return /^(false|no|off)$/i.test(text) ? false : found;
}

/** A copy in which what stands at the path is another value. */
function changedAt(value: unknown, path: readonly PropertyKey[], change: (found: unknown) => unknown): unknown {
  const [key, ...rest] = path;
  if (key === undefined) return change(value);
  if (Array.isArray(value)) return value.map((each, index) => (index === key ? changedAt(each, rest, change) : each));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => [name, name === key ? changedAt(each, rest, change) : each]),
  );
}
