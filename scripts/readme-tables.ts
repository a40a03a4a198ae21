import {readFileSync, writeFileSync} from 'node:fs';
import {fileURLToPath} from 'node:url';
import {actionKinds} from '../source/actions/registry.ts';
import {commandList} from '../source/commands/command-line/command-list.ts';
import {exitRows} from '../source/commands/help/help.ts';
import type {Binding} from '../source/console/keys/binding.ts';
import {bindings} from '../source/console/keys/bindings.ts';
import {bindingName} from '../source/console/keys/key-map.ts';
import {screenLabel} from '../source/console/screen.ts';
import {configurationKeys} from './configuration-keys.ts';
import {measuredTable} from './findings-tables.ts';

/** The pages with generated tables. `npm run generate` writes the tables; a test fails when they are not current. */
export const pages: readonly {name: string; tables: Readonly<Record<string, () => readonly string[]>>}[] = [
  {name: 'docs/commands.md', tables: {commands: commandsTable, exits: exitsTable}},
  {name: 'docs/console.md', tables: {keys: keysTable}},
  {name: 'docs/actions.md', tables: {actions: actionsTable}},
  {name: 'docs/configuration.md', tables: {keys: configurationKeys}},
  {name: 'docs/findings.md', tables: {measured: measuredTable}},
];

const root = fileURLToPath(new URL('..', import.meta.url));

/** Returns the text of a page with its tables regenerated. */
export function withTables(text: string, {tables}: (typeof pages)[number]): string {
  return Object.entries(tables).reduce((page, [name, table]) => between(page, name, table()), text);
}

function commandsTable(): readonly string[] {
  const own = commandList.filter(({action}) => action === undefined);
  const rows = own.map(
    ({usage, help}) => `| \`${`pgaf ${usage}`.trimEnd().replaceAll('|', '\\|')}\` | ${help.replaceAll('|', '\\|')} |`,
  );
  return ['| command | what it does |', '|---|---|', ...rows];
}

function exitsTable(): readonly string[] {
  const isCommand = (name: string) => name.startsWith('pgaf');
  // The page says once that a missing terminal is wrong usage.
  const rows = exitRows().map(
    ({commands, exits}) =>
      `| ${commands.map(name => (isCommand(name) ? `\`${name}\`` : name)).join(', ')} | ${exits.replace(/; 64 wrong usage, or [^;]*no terminal[^;]*/, '')} |`,
  );
  return ['| command | exit status |', '|---|---|', ...rows];
}

/** The keys of a screen stand together. A key of the cluster screen that works elsewhere too is listed once. */
function keysTable(): readonly string[] {
  const rows = [...Map.groupBy(bindings, where)].flatMap(([screen, own]) => [
    `| **${screen}** |||`,
    ...own.map(
      binding =>
        `| ${binding.keys.map(shown).join(' ')} | ${titleOf(binding)} | ${bindingName(binding, actionKinds)} |`,
    ),
  ]);
  return ['| key | what it does | name |', '|---|---|---|', ...rows];
}

/** The page says once that every change asks first. */
function titleOf({title}: Binding): string {
  return title.replace('; a dialog asks first', '');
}

function actionsTable(): readonly string[] {
  const rows = actionKinds.map(
    ({usage, key, help, tier}) =>
      `| \`pgaf ${usage.replaceAll('|', '\\|')}\` | ${key === undefined ? '' : shown(key)} | ${help} | ${tier} |`,
  );
  return ['| command | key | what it does | tier |', '|---|---|---|---|', ...rows];
}

function between(text: string, name: string, lines: readonly string[]): string {
  const [start, end] = [`<!-- ${name} -->`, `<!-- /${name} -->`];
  const [before, rest = ''] = text.split(start, 2);
  const after = rest.split(end, 2)[1] ?? '';
  return `${before}${start}\n${lines.join('\n')}\n${end}${after}`;
}

function shown(key: string): string {
  return `\`${key === 'escape' ? 'esc' : key.replace('|', '\\|')}\``;
}

function where(binding: Binding): string {
  if (binding.screens.length >= 5) return 'most screens';
  return binding.screens.includes('cluster') ? 'cluster' : binding.screens.map(screenLabel).join(', ');
}

export function writeTables(): void {
  for (const page of pages) {
    const file = `${root}${page.name}`;
    writeFileSync(file, withTables(readFileSync(file, 'utf8'), page));
  }
}

if (import.meta.main) writeTables();
