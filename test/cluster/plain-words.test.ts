import {readdirSync, readFileSync} from 'node:fs';
import {expect, test} from 'vitest';
import {parseAst} from 'vitest/node';
import {explainingPart} from '../../source/explanations/findings-page.ts';

/** The source folders whose messages must follow the word list. */
const folders = readdirSync(new URL('../../source', import.meta.url), {withFileTypes: true})
  .filter(entry => entry.isDirectory())
  .map(entry => `source/${entry.name}`);

/** Titles of checks that `--json` and the audit log promise, parts of shell scripts that bootstrap left on hosts, and words of pg_autoctl itself. */
const promised: readonly string[] = [
  'another standby of the quorum could take over meanwhile',
  ' is stuck in N; setting a priority lets the monitor decide anew',
  'writes go on without ',
  'one node takes the writes',
  ' follows the node that takes the writes',
  'pgdata-is-being-made',
  'A change made here is shown by',
  '# The gate of a container of pg_auto_failover',
  '.pgpass.new',
  'then echo made',
  'pg_autoctl keeper service',
  'Failed to read Keeper state file',
  'keeper dead N',
];

/** Hard-to-read words, each with its plain replacement. */
const replacements: ReadonlyArray<readonly [found: RegExp, plain: string]> = [
  [/\banew\b/i, 'again, recreate'],
  [/\bmend(s|ed|ing)?\b/i, 'fix, repair'],
  [/\bmade\b/i, 'created'],
  [/\b(told|said)\b/i, 'reported'],
  [/\b(go|goes|going|went|gone) on\b/i, 'continues, resumes'],
  [/\b(is|are|was|were) to be\b/i, 'should be'],
  [/\bof itself\b|\bby its own word\b/i, 'according to'],
  [/\btak(e|es|en|ing) (the |no )?writes\b/i, 'accepts writes'],
  [/(^['`]?|[.:;] )(start|stop|restart|cancel|create) no\b/i, 'do not start a'],
  [/\bkeepers?\b/i, 'pg_autoctl'],
  [/\bso (many|much|long)\b/i, 'the number, the time'],
  [/\b(go|goes|gone) past\b/i, 'overridden'],
  [/\b(write|writes|written) down\b/i, 'recorded'],
  [/\bcan not\b/i, 'cannot'],
  [/\bmeanwhile\b/i, 'until then, or nothing'],
  [/\bby (itself|themselves)\b/i, 'automatically'],
  [/\bsee (the reference|R\d\d)\b/i, 'the command: :explain R05'],
];

type Message = {line: number; text: string};

/** A string as it stands in the source, or a template with N in place of each expression; '' for anything else. */
function textOf(node: {type?: unknown; value?: unknown; quasis?: unknown}, written: string): string {
  if (node.type === 'Literal') return typeof node.value === 'string' ? written : '';
  if (node.type !== 'TemplateLiteral' || !Array.isArray(node.quasis)) return '';
  return node.quasis.map((quasi: {value: {raw: string}}) => quasi.value.raw).join('N');
}

/** The strings and templates of a source file that have several words. */
function messagesOf(source: string, lang: 'ts' | 'tsx' = 'ts'): readonly Message[] {
  const found: Message[] = [];
  const visit = (node: unknown): void => {
    if (Array.isArray(node)) node.forEach(visit);
    if (typeof node !== 'object' || node === null || Array.isArray(node)) return;
    const {type, start, end}: {type?: unknown; start?: unknown; end?: unknown} = node;
    if (type === 'ImportDeclaration') return;
    if (typeof start === 'number' && typeof end === 'number') {
      const text = textOf(node, source.slice(start, end));
      if (/\w \w/.test(text)) found.push({line: source.slice(0, start).split('\n').length, text});
    }
    Object.values(node).forEach(visit);
  };
  visit(parseAst(source, {lang}));
  return found;
}

test.each(folders)('the messages in %s are plain English', folder => {
  const root = new URL(`../../${folder}/`, import.meta.url);
  const files = readdirSync(root, {recursive: true, encoding: 'utf8'}).filter(file => /\.tsx?$/.test(file));
  const complaints = files.flatMap(file =>
    messagesOf(readFileSync(new URL(file, root), 'utf8'), file.endsWith('x') ? 'tsx' : 'ts').flatMap(({line, text}) =>
      (promised.some(known => text.includes(known)) ? [] : replacements)
        .filter(([found]) => found.test(text))
        .map(([, plain]) => `${file}:${line} ${text}: write "${plain}"`),
    ),
  );
  expect(complaints).toEqual([]);
});

test('the explanations of docs/findings.md are plain English', () => {
  const lines = explainingPart(readFileSync(new URL('../../docs/findings.md', import.meta.url), 'utf8')).split('\n');
  expect(lines.filter(line => replacements.some(([found]) => found.test(line.replace(/^- /, ''))))).toEqual([]);
});

test('the check of the wording reads strings and templates, but no comments', () => {
  const source = ['// a comment', "const one = 'a string';", `const two = \`\${one} in a template\`;`].join('\n');
  const texts = messagesOf(source).map(({line, text}) => `${line}: ${text}`);
  expect(texts).toEqual(["2: 'a string'", '3: N in a template']);
});
