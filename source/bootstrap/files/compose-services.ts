import {parse} from 'yaml';

export type ComposeService = Readonly<Record<string, unknown>>;

/** One service of a Compose file; empty if the file cannot be parsed, or has no such service. */
export function serviceIn(file: string, container: string): ComposeService {
  return recordOf(recordOf(contentOf(file).services)[container]);
}

/** The parsed content of a Compose file; empty if the file cannot be parsed. */
export function contentOf(file: string): ComposeService {
  try {
    return recordOf(parse(file));
  } catch {
    return {};
  }
}

export function recordOf(value: unknown): ComposeService {
  return typeof value === 'object' && value !== null ? {...value} : {};
}
