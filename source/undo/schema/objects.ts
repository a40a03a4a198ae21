import {type DatabaseClient, outputOf, valueOrThrow} from '../../exec/psql-session.ts';
import {identifier, plainIdentifier} from '../../text/quoting.ts';
import {type DumpEntry, parseDump} from './dump.ts';
import {type ColumnText, parseTableText, partsOf, statementsIn, unquoted} from './table-text.ts';

/** Something in a schema that can be lost, changed and brought back on its own: an entry of pg_dump, a part of a table, or an owner. */
export type SchemaObject = {
  /** The same in every state of the database. */
  key: string;
  kind: string;
  /** Such as `policy orders own_rows`. */
  label: string;
  /** Two objects are equal if this text is. */
  text: string;
  create: string;
  /** Empty if no statement removes it. */
  drop: string;
  /** The keys of the objects that it depends on. */
  needs: readonly string[];
  isAfterRows: boolean;
  /** The key of the object whose `create` has this one in it. */
  partOf?: string;
  /** For a table and its parts. `name` is as in `TableFacts`. */
  table?: {name: string; column?: ColumnText};
};

/** The objects of a database by their keys, in an order in which they can be created. */
export type Schema = ReadonlyMap<string, SchemaObject>;

/** The schemas in which an undo keeps conflicts and what it has overwritten begin with this. */
export const sideSchemaPrefix = 'pgaf_undo_';

export async function readSchema(database: DatabaseClient): Promise<Schema> {
  const options = [
    '--schema-only',
    '--format=custom',
    '--encoding=UTF8',
    '--lock-wait-timeout=5s',
    '--no-subscriptions',
  ];
  const publicOwner = "select pg_get_userbyid(nspowner) from pg_namespace where nspname = 'public'";
  const [dump, owner] = await Promise.all([
    outputOf(database, ['pg_dump', ...options, `--exclude-schema=${sideSchemaPrefix}*`]),
    outputOf(database, ['psql', '-XAtqc', publicOwner]),
  ]);
  return schemaOf(withPublic(valueOrThrow(parseDump(dump)), owner.toString().replace(/\n$/, '')));
}

/** pg_dump takes the schema public for granted, with its comment and a grant to everybody. It writes only what differs from that. */
function withPublic(entries: readonly DumpEntry[], owner: string): readonly DumpEntry[] {
  if (owner === '') return entries;
  const find = (kind: string, name: string) => entries.find(each => each.kind === kind && each.name === name);
  const [dumped, comment] = [find('SCHEMA', 'public'), find('COMMENT', 'SCHEMA public')];
  const id = dumped?.id ?? 'public';
  const base = {schema: '', isAfterRows: false, tablespace: ''};
  const create = 'CREATE SCHEMA public;\nGRANT USAGE ON SCHEMA public TO PUBLIC;\n';
  const usual = "COMMENT ON SCHEMA public IS 'standard public schema';\n";
  const commented = comment ?? {
    ...base,
    id: 'comment',
    kind: 'COMMENT',
    name: 'SCHEMA public',
    owner: '',
    create: usual,
    drop: '',
    needs: [id],
  };
  return [
    {...base, id, kind: 'SCHEMA', name: 'public', owner, create, drop: 'DROP SCHEMA public;\n', needs: []},
    ...(commented.create.includes(" IS '';") ? [] : [commented]),
    ...entries.filter(each => each !== dumped && each !== comment),
  ];
}

const settingsOfSession = ['ENCODING', 'STDSTRINGS', 'SEARCHPATH', 'DATABASE', 'DATABASE PROPERTIES'];

/** The statement that drops such an object names it as `ALTER … OWNER TO` does. */
const ownedKinds =
  /^(?:AGGREGATE|COLLATION|CONVERSION|DOMAIN|EVENT TRIGGER|FOREIGN (?:DATA WRAPPER|TABLE)|FUNCTION|(?:MATERIALIZED )?VIEW|OPERATOR.*|PROCEDURE|PUBLICATION|SCHEMA|SEQUENCE|SERVER|STATISTICS|TABLE|TEXT SEARCH (?:CONFIGURATION|DICTIONARY)|TYPE)$/;

export function schemaOf(all: readonly DumpEntry[]): Schema {
  const entries = all.filter(({kind, name}) => !settingsOfSession.includes(kind) && !name.startsWith('DATABASE '));
  const keys = new Map(entries.map(entry => [entry.id, keyOf(entry)]));
  const partitions = new Set(
    entries.flatMap(each => (each.kind === 'TABLE ATTACH' ? keyOf({...each, kind: 'TABLE'}) : [])),
  );
  const objects = entries.flatMap(entry => {
    const {kind, create, drop, owner, tablespace, isAfterRows} = entry;
    const placed =
      tablespace === ''
        ? create
        : `SET LOCAL default_tablespace = ${identifier(tablespace)};\n${create}SET LOCAL default_tablespace = '';`;
    const object: SchemaObject = {
      key: keyOf(entry),
      kind,
      label: labelOf(entry),
      text: create,
      create: placed,
      drop: drop === '' ? inverseOf(kind, create) : drop,
      needs: entry.needs.flatMap(id => keys.get(id) ?? []),
      isAfterRows,
    };
    const [whole = object, ...parts] = kind === 'TABLE' ? withParts(object, entry, partitions.has(object.key)) : [];
    if (!ownedKinds.test(kind) || !drop.startsWith('DROP ') || owner === '') return [whole, ...parts];
    const owning = `ALTER ${drop.slice('DROP '.length).replace(/;\s*$/, '')} OWNER TO ${identifier(owner)};\n`;
    const ofOwner = partOf(object, 'OWNER', `${kindLabels.OWNER} ${object.label}`, owning, '');
    return [{...whole, create: whole.create + owning}, ofOwner, ...parts];
  });
  return new Map(objects.map(object => [object.key, object]));
}

export function keyOf({kind, schema, name}: Pick<DumpEntry, 'kind' | 'schema' | 'name'>): string {
  return JSON.stringify([kind, schema, name]);
}

const kindLabels: Readonly<Record<string, string>> = {
  ACL: 'grants on',
  COMMENT: 'comment on',
  OWNER: 'owner of',
  'FK CONSTRAINT': 'foreign key',
};

const minorKinds = [
  'ACL',
  'COMMENT',
  'OWNER',
  'DEFAULT',
  'NOT NULL',
  'SEQUENCE OWNED BY',
  'INDEX',
  'CONSTRAINT',
  'TABLE ATTACH',
];

/** Whether this is the label of an object that people rarely know by its name. */
export function isMinorLabel(label: string): boolean {
  return minorKinds.some(kind => label.startsWith(labelOf({kind, schema: '', name: ''})));
}

function labelOf({kind, schema, name}: Pick<DumpEntry, 'kind' | 'schema' | 'name'>): string {
  const named = kind === 'ACL' || kind === 'COMMENT' ? name.replace(/^[A-Z ]+ /, words => words.toLowerCase()) : name;
  return `${kindLabels[kind] ?? kind.toLowerCase()} ${named}${schema === '' || schema === 'public' ? '' : ` in ${plainIdentifier(schema)}`}`;
}

function partOf(whole: SchemaObject, kind: string, label: string, create: string, drop: string): SchemaObject {
  const key = `${whole.key} ${label}`;
  return {key, kind, label, text: create, create, drop, needs: [whole.key], isAfterRows: false, partOf: whole.key};
}

/** A table, and each part of it that ALTER TABLE can change. A partition gets its columns from its parent. */
function withParts(object: SchemaObject, entry: DumpEntry, isPartition: boolean): readonly SchemaObject[] {
  const name = `${identifier(entry.schema)}.${identifier(entry.name)}`;
  const parsed = parseTableText(entry.create);
  if (parsed === undefined) return [{...object, table: {name}}];
  const part = (kind: string, own: string, create: string, drop: string, column?: ColumnText): SchemaObject => {
    const names = {kind, schema: entry.schema, name: `${entry.name} ${unquoted(own)}`};
    const alter = (words: string) => `ALTER TABLE ${kind === 'DEFAULT' ? 'ONLY ' : ''}${parsed.name} ${words};\n`;
    const made = partOf(object, kind, labelOf(names), alter(create), alter(drop));
    return {...made, key: keyOf(names), table: {name, ...(column && {column})}};
  };
  const ofColumn = (column: ColumnText): readonly SchemaObject[] => {
    const {name: own, type, generated, collation} = column;
    const added = part(
      'COLUMN',
      own,
      `ADD COLUMN ${own} ${type}${collation}${generated}`,
      `DROP COLUMN ${own}`,
      column,
    );
    const altered = (kind: string, set: string) => {
      const made = part(kind, own, `ALTER COLUMN ${own} SET ${set}`, `ALTER COLUMN ${own} DROP ${kind}`, column);
      return isPartition ? made : {...made, needs: [...made.needs, added.key]};
    };
    return [
      ...(isPartition ? [] : [added]),
      ...(column.default === undefined ? [] : [altered('DEFAULT', `DEFAULT ${column.default}`)]),
      ...(column.isRequired ? [altered('NOT NULL', 'NOT NULL')] : []),
    ];
  };
  return [
    {...object, text: `${parsed.options} ${entry.tablespace}`, table: {name}},
    ...parsed.columns.flatMap(ofColumn),
    ...parsed.checks.map(check =>
      part('CHECK CONSTRAINT', check.name, `ADD ${check.text}`, `DROP CONSTRAINT ${check.name}`),
    ),
    ...parsed.settings.map(text =>
      partOf(object, 'SETTING', `setting ${text}`, `${text};\n`, inverseOf('SETTING', text)),
    ),
  ];
}

/** For the entries that pg_dump never drops: the statement that creates one, and its opposite. */
const inverses: readonly (readonly [RegExp, (parts: readonly (string | undefined)[]) => string])[] = [
  [/^(ALTER DEFAULT PRIVILEGES .*|)GRANT (.*) TO (\S+)/, ([lead, what, role]) => `${lead}REVOKE ${what} FROM ${role}`],
  [/^(ALTER DEFAULT PRIVILEGES .*|)REVOKE (.*) FROM (\S+)$/, ([lead, what, role]) => `${lead}GRANT ${what} TO ${role}`],
  [/^(COMMENT ON .*) IS _+$/, ([on]) => `${on} IS NULL`],
  [/^(.*) ENABLE ROW LEVEL SECURITY$/, ([alter]) => `${alter} DISABLE ROW LEVEL SECURITY`],
  [/^(.*) FORCE ROW LEVEL SECURITY$/, ([alter]) => `${alter} NO FORCE ROW LEVEL SECURITY`],
  [/^(ALTER SEQUENCE \S+) OWNED BY /, ([alter]) => `${alter} OWNED BY NONE`],
  [/^(ALTER TABLE .*) ADD GENERATED .* AS IDENTITY /, ([alter]) => `${alter} DROP IDENTITY`],
  [/^ALTER TABLE ONLY (\S+) ATTACH (PARTITION \S+)/, ([parent, part]) => `ALTER TABLE ${parent} DETACH ${part}`],
];

function inverseOf(kind: string, definition: string): string {
  const statements = statementsIn(definition).map(statement => {
    const [inverse] = inverses.flatMap(([pattern, write]) => {
      const parts = partsOf(pattern, statement);
      return parts === undefined ? [] : write(parts);
    });
    return inverse && `${inverse};\n`;
  });
  return kind === 'ACL' && statements.includes(undefined) ? '' : statements.toReversed().join('');
}

/** These objects, and all that `next` leads to from them. */
export function reached(keys: Iterable<string>, next: (key: string) => readonly string[]): ReadonlySet<string> {
  const found = new Set(keys);
  for (const key of found) for (const other of next(key)) found.add(other);
  return found;
}

/** Returns the keys of the objects that depend on an object directly. */
export function dependentsIn(schema: Schema): (key: string) => readonly string[] {
  const edges = [...schema.values()].flatMap(({key, needs}) => needs.map(needed => ({needed, key})));
  const byNeeded = Map.groupBy(edges, ({needed}) => needed);
  return needed => byNeeded.get(needed)?.map(({key}) => key) ?? [];
}
