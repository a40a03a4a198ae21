import {readFileSync} from 'node:fs';
import {fileURLToPath} from 'node:url';

const page = readFileSync(fileURLToPath(new URL('../../docs/application.md', import.meta.url)), 'utf8');

/** Returns the only example of docs/application.md in a language. */
export function example(language: string): string {
  const found = [...page.matchAll(new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\`$`, 'gms'))].map(([, text]) => text);
  const [text] = found;
  if (text === undefined || found.length > 1) throw new Error(`the page has ${found.length} examples in ${language}`);
  return text;
}
