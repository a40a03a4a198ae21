import {globSync} from 'node:fs';
import path from 'node:path';
import {textOfFile} from '../state-files.ts';

/** The names in the `Host` lines of a user's ssh_config and the files that it includes, without patterns. `ssh -G` cannot list them. */
export function sshAliases(homeDirectory: string): string[] {
  const folder = path.join(homeDirectory, '.ssh');
  const seen = new Set<string>();
  const namesIn = (file: string): string[] => {
    if (seen.has(file)) return [];
    seen.add(file);
    return [...textOfFile(file).matchAll(/^[ \t]*(host|include)[ \t=]+([^#\n]*)/gim)].flatMap(
      ([, keyword = '', rest = '']) => {
        const words = (rest.match(/"[^"]*"|'[^']*'|\S+/g) ?? []).map(word => word.replaceAll(/["']/g, ''));
        if (keyword.toLowerCase() === 'host') return words.filter(word => !/[*?!]/.test(word));
        const patterns = words.map(word =>
          path.resolve(
            folder,
            word.replace(/^~(?=\/)/, () => homeDirectory),
          ),
        );
        return patterns.flatMap(pattern => globSync(pattern).toSorted()).flatMap(namesIn);
      },
    );
  };
  return [...new Set(namesIn(path.join(folder, 'config')))];
}
