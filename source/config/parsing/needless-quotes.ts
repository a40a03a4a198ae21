import type {z} from 'zod';

/** Converts text to a number or a boolean where the schema expects one: `port: "5432"`, `readOnly: yes`. Other mistakes are left as they are. */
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

/** A copy of `value` with `change` applied to the part at `path`. */
function changedAt(value: unknown, path: readonly PropertyKey[], change: (found: unknown) => unknown): unknown {
  const [key, ...rest] = path;
  if (key === undefined) return change(value);
  if (Array.isArray(value)) return value.map((each, index) => (index === key ? changedAt(each, rest, change) : each));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => [name, name === key ? changedAt(each, rest, change) : each]),
  );
}
