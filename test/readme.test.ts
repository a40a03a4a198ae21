import {existsSync, globSync, readdirSync, readFileSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {fileURLToPath} from 'node:url';
import {describe, expect, it} from 'vitest';
import {pages, withTables} from '../scripts/readme-tables.ts';
import {flagsOf, readCommandLine} from '../source/commands/command-line/arguments.ts';
import {commandList, commandsCalled} from '../source/commands/command-line/command-list.ts';
import {helpText} from '../source/commands/help/help.ts';
import {bindings} from '../source/console/keys/bindings.ts';
import {example, firstCommands} from './connect/examples.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const documents = [
  ...['README.md', 'ARCHITECTURE.md', 'CHANGELOG.md', 'CONTRIBUTING.md', 'SECURITY.md'],
  ...readdirSync(join(root, 'docs')).flatMap(name => (name.endsWith('.md') ? [join('docs', name)] : [])),
];

function read(document: string): string {
  return readFileSync(join(root, document), 'utf8');
}

describe('the docs', () => {
  it.each(pages)('$name has the tables of the program (npm run generate writes them)', page => {
    const text = read(page.name);
    expect(text).toBe(withTables(text, page));
  });

  it('and --help name every command and action', () => {
    const text = pages.map(({name}) => read(name)).join('\n');
    const usages = commandList.map(({usage}) => `pgaf ${usage}`.trimEnd());
    expect(usages.filter(usage => !text.includes(`\`${usage.replaceAll('|', '\\|')}\``))).toEqual([]);
    expect(usages.filter(usage => !helpText().includes(`\n  ${usage}`))).toEqual([]);
  });

  it.each(documents)('%s links only to files and headings that exist', document => {
    const links = [...read(document).matchAll(/\]\((?!https?:)([^)#\s]*)(?:#([^)\s]+))?\)/g)];
    const broken = links.filter(([, path = '', heading]) => {
      const target = path === '' ? document : join(dirname(document), path);
      return !existsSync(join(root, target)) || (heading !== undefined && !anchorsOf(read(target)).includes(heading));
    });
    expect(broken.map(([link]) => link)).toEqual([]);
  });

  it.each(['ARCHITECTURE.md', 'docs/design.md', 'docs/development.md'])('%s names only files that exist', document => {
    const paths = [...read(document).matchAll(/`([\w-]+\/[\w./-]+\.tsx?)`/g)].map(([, path = '']) => path);
    const exists = (path: string) =>
      ['.', 'source', 'source/simulator'].some(folder => existsSync(join(root, folder, path)));
    expect(paths.length).toBeGreaterThan(10);
    expect(paths.filter(path => !exists(path))).toEqual([]);
  });

  it('exist wherever the program refers to one', () => {
    const files = globSync(['source/**/*.{ts,tsx,sh,lua}', 'config/*.{yaml,json}'], {cwd: root});
    const named = files.flatMap(file => read(file).match(/\bdocs\/[\w-]+\.md/g) ?? []);
    expect(named).toContain('docs/application.md');
    expect(named.filter(page => !documents.includes(page))).toEqual([]);
  });

  it('show only commands and options that pgaf accepts', () => {
    // CONTRIBUTING.md shows how to add a command that does not exist yet.
    const commands = documents.filter(document => document !== 'CONTRIBUTING.md').flatMap(commandsIn);
    expect(commands).toContain('restore latest');
    expect(['restor latest', 'status --rolling'].filter(isAccepted)).toEqual([]);
    expect(commands.filter(command => !isAccepted(command))).toEqual([]);
  });

  it('show only npm scripts that exist', () => {
    const named = documents.flatMap(document => read(document).match(/(?<=npm run )[\w:]+/g) ?? []);
    const {scripts} = JSON.parse(read('package.json'));
    expect(named).toContain('demo');
    expect(named.filter(name => !(name in scripts))).toEqual([]);
  });

  it('have the code blocks that the lab runs', () => {
    expect(example('sql')).toContain('create table orders');
    for (const language of ['sh', 'js', 'java', 'python', 'go'])
      expect(example(language)).toContain('insert into orders');
    expect(firstCommands('drop table trial')).toContain('pgaf psql');
  });

  it('are all linked from the README', () => {
    const text = read('README.md');
    expect(documents.filter(document => document !== 'README.md' && !text.includes(`](${document})`))).toEqual([]);
  });
});

/** The arguments of each `pgaf` in the shell blocks and inline code of a page, outside its generated tables. */
function commandsIn(document: string): readonly string[] {
  const text = read(document).replaceAll(/<!-- (\w+) -->.*?<!-- \/\1 -->/gs, '');
  const blocks = text.match(/(?<=```sh\n).*?(?=```)/gs) ?? [];
  const inline = text.match(/(?<=`)pgaf [^`\n]+/g) ?? [];
  return [...blocks, ...inline]
    .flatMap(code => code.match(/(?<=(?:^|\()pgaf )[^\n#|\\)<>&]+/gm) ?? [])
    .map(each => each.trim());
}

function isAccepted(command: string): boolean {
  const words = (command.match(/"[^"]*"|\S+/g) ?? []).map(word => word.replaceAll('"', ''));
  const line = readCommandLine(words);
  return line.ok && commandsCalled(line.value.words).some(entry => flagsOf(line.value, entry).ok);
}

/** The anchors that GitHub gives to the headings of a page. */
function anchorsOf(text: string): readonly string[] {
  return [...text.matchAll(/^#+ (.*)$/gm)].map(([, title = '']) =>
    title
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
      .replaceAll(' ', '-'),
  );
}

describe('the keys', () => {
  it('mean one thing on each screen', () => {
    const seen = bindings.flatMap(binding =>
      binding.screens.flatMap(screen => binding.keys.map(key => `${screen} ${key}`)),
    );
    expect(seen.filter((each, index) => seen.indexOf(each) !== index)).toEqual([]);
  });

  it('change something only as capital letters', () => {
    const changing = bindings.filter(binding => binding.group === 'change').flatMap(binding => binding.keys);
    expect(changing.filter(key => !/^[A-Z]$/.test(key))).toEqual([]);
  });
});
