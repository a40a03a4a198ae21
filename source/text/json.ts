import {escapeControls} from './safe-line.ts';
/** A JSON object that another program has printed. Nothing in it is trusted to have the expected type. */
export type JsonObject = Record<string, unknown>;

/** Parses JSON. Returns undefined for a text that is incomplete or is not JSON, such as a warning between the lines of an answer. */
export function parseJson(source: string): unknown {
  try {
    return JSON.parse(source);
  } catch {
    return undefined;
  }
}

/** A value as JSON that is safe to print. `JSON.stringify` alone leaves DEL, the C1 controls and the marks that reverse text as they are. */
export function jsonText(value: unknown, indent = 0): string {
  return escapeControls(JSON.stringify(value, null, indent));
}

export function parseJsonObject(source: string): JsonObject | undefined {
  const value = parseJson(source);
  return isJsonObject(value) ? value : undefined;
}

export function isJsonObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function record(value: unknown): JsonObject {
  return isJsonObject(value) ? value : {};
}

export function records(value: unknown): readonly JsonObject[] {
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
