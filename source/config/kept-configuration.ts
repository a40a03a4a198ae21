import {createHash} from 'node:crypto';
import {readFile} from 'node:fs/promises';
import path from 'node:path';
import {replaceFile} from './own-files.ts';
import type {ConfigurationFile} from './schema/configuration-schema.ts';

/** What the text of a configuration file was found to mean before, by the same program. */
export type KeptConfiguration = {
  /** undefined when this text was not found valid before, or that is not kept any more. */
  find(file: string, text: string): Promise<ConfigurationFile | undefined>;
  keep(file: string, text: string, content: ConfigurationFile): Promise<void>;
};

/**
 * Caches each valid configuration in parsed form, because parsing and checking YAML delays the first frame. `program` names the build:
 * another build does not use the cache of this one.
 */
export function keptConfiguration(folder: string, program: string): KeptConfiguration {
  const placeOf = (file: string) => path.join(folder, `${digest(file).slice(0, 32)}.json`);
  return {
    async find(file, text) {
      try {
        const [sum = '', body = ''] = (await readFile(placeOf(file), 'utf8')).split('\n');
        if (sum !== digest(program, text, body)) return undefined;
        const content: ConfigurationFile = JSON.parse(body);
        return content;
      } catch {
        // The cache is missing or unreadable, so the configuration is parsed again.
        return undefined;
      }
    },
    async keep(file, text, content) {
      const body = JSON.stringify(content);
      // If this fails, the next start is slower, and nothing else.
      replaceFile(placeOf(file), `${digest(program, text, body)}\n${body}\n`);
    },
  };
}

/** A checksum of several texts. */
function digest(...parts: readonly string[]): string {
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex');
}
