/** A JSON object that PostgreSQL has printed. Nothing in it is trusted to have the expected type. */
export type Row = Record<string, unknown>;

export function parseRow(source: string): Row | undefined {
  try {
    const value: unknown = JSON.parse(source);
    return isRow(value) ? value : undefined;
  } catch {
    // Half an answer, or not ours.
    return undefined;
  }
}

function isRow(value: unknown): value is Row {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function record(value: unknown): Row {
  return isRow(value) ? value : {};
}

export function records(value: unknown): readonly Row[] {
  return Array.isArray(value) ? value.map(record) : [];
}

export function text(value: unknown): string | undefined {
  return typeof value === 'string' && value !== '' ? value : undefined;
}

export function texts(value: unknown): readonly string[] {
  return Array.isArray(value) ? value.flatMap(each => text(each) ?? []) : [];
}

export function number(value: unknown): number | undefined {
  return typeof value === 'number' && Number.isFinite(value) ? value : undefined;
}
