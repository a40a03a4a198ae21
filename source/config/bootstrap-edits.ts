import {isDeepStrictEqual} from 'node:util';
import {isAlias, isMap, isNode, isSeq, parseDocument} from 'yaml';
import type {ApplicationDatabase, BootstrapSettings} from './configuration.ts';
import {clusterIn} from './shared/local-file.ts';

/** A new value below `bootstrap`. Undefined removes the key. A list in the file keeps its entries, and gets the further ones of `value`. */
export type BootstrapEdit = {path: readonly (string | number)[]; value: unknown};

export function newDatabaseEdit({database, databases}: BootstrapSettings, entry: ApplicationDatabase): BootstrapEdit {
  return database === undefined && databases === undefined
    ? {path: ['database'], value: entry}
    : {path: ['databases'], value: [...(databases ?? []), entry]};
}

/** The path of a configured database. */
export function databasePath({databases = []}: BootstrapSettings, name: string): BootstrapEdit['path'] {
  const index = databases.findIndex(each => each.name === name);
  return index < 0 ? ['database'] : ['databases', index];
}

/** The edits that give a database these extensions. An entry without `databases` is created everywhere already. */
export function extensionEdits(
  {extensions = []}: BootstrapSettings,
  database: string,
  names: readonly string[],
): readonly BootstrapEdit[] {
  const listed = extensions.map(each => (typeof each === 'string' ? {name: each} : each));
  const added = names.filter(name => listed.every(each => each.name !== name));
  const entries = [...extensions, ...added.map(name => ({name, databases: [database]}))];
  return [
    ...listed.flatMap(({name, databases}, index) =>
      names.includes(name) && databases?.includes(database) === false
        ? {path: ['extensions', index, 'databases'], value: [...databases, database]}
        : [],
    ),
    ...(added.length === 0 ? [] : [{path: ['extensions'], value: entries}]),
  ];
}

const layout = {lineWidth: 0, flowCollectionPadding: false};

/**
 * A user's file with these edits, and with its comments. With `host`, the paths begin at that host. Undefined if the cluster has no such part, or an
 * edit would reach another place by an anchor.
 */
export function withEdits(
  text: string,
  cluster: string,
  edits: readonly BootstrapEdit[],
  host?: string,
): string | undefined {
  const document = parseDocument(text);
  const section = clusterIn(document, cluster)?.get(host === undefined ? 'bootstrap' : 'hosts');
  const part = isSeq(section) ? section.items.filter(isMap).find(each => String(each.get('name')) === host) : section;
  if (!isMap(part) || (isSeq(section) && section.anchor)) return undefined;
  const before = document.toString(layout);
  for (const {path, value} of edits) {
    const nodes = [part, ...path.map((_, depth) => part.getIn(path.slice(0, depth + 1), true))];
    if (nodes.some(node => isAlias(node) || (isNode(node) && node.anchor) || (isMap(node) && node.has('<<'))))
      return undefined;
    const present = nodes.at(-1);
    if (value === undefined) part.deleteIn(path);
    else if (Array.isArray(value)) {
      // A new list of databases or extensions has an entry on each line.
      const list = isSeq(present) ? present : document.createNode([], {flow: typeof value[0] === 'string'});
      for (const each of value.slice(list.items.length)) list.add(document.createNode(each, {flow: true}));
      part.setIn(path, list);
    } else part.setIn(path, typeof value === 'object' ? document.createNode(value, {flow: true}) : value);
  }
  return inOwnLayout(document.toString(layout), before, text);
}

/** Gives the unchanged lines the blanks that the user has written. `before` is the `own` text as the library writes it. */
function inOwnLayout(changed: string, before: string, own: string): string {
  const ownLines = own.split(/\r?\n/);
  const written = new Map(before.split('\n').map((line, index) => [line, ownLines[index] ?? line]));
  const [plain, kept] = [changed.split('\n'), changed.split('\n').map(line => written.get(line) ?? line)];
  const words = (lines: readonly string[]) => lines.map(line => line.replaceAll(/\s/g, ''));
  const check = parseDocument(kept.join('\n'));
  const isSame =
    isDeepStrictEqual(words(kept), words(plain)) &&
    check.errors.length === 0 &&
    isDeepStrictEqual(check.toJS(), parseDocument(changed).toJS());
  return (isSame ? kept : plain).join(own.includes('\r\n') ? '\r\n' : '\n');
}
