import {parse} from 'yaml';

export type ComposeService = Readonly<Record<string, unknown>>;

/** One service of a Compose file; empty where the file cannot be read, or has no such service. */
export function serviceIn(file: string, container: string): ComposeService {
  return recordOf(recordOf(contentOf(file).services)[container]);
}

/** What a Compose file says; nothing where it cannot be read. */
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
