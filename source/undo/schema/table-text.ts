/** A column as pg_dump writes it. `name` is quoted where that is needed. `generated` and `collation` begin with their keywords, or are empty. */
export type ColumnText = {
  name: string;
  type: string;
  generated: string;
  collation: string;
  default: string | undefined;
  isRequired: boolean;
};

/** The parts of the definition of a table. `options` follow the list of columns, and `settings` are further statements. */
export type TableText = {
  name: string;
  options: string;
  columns: readonly ColumnText[];
  checks: readonly {name: string; text: string}[];
  settings: readonly string[];
};

/** Overwrites all that is in quotes or brackets, so that a search finds only the words outside. The length stays. */
function outside(text: string): string {
  let depth = 0;
  return text
    .replaceAll(/"[^"]*"|'[^']*'/g, quoted => '_'.repeat(quoted.length))
    .replaceAll(/[\s\S]/g, letter => {
      if (letter === ')' || letter === ']') depth -= 1;
      const shown = depth > 0 ? '_' : letter;
      if (letter === '(' || letter === '[') depth += 1;
      return shown;
    });
}

function split(text: string, separator: string): readonly string[] {
  let from = 0;
  return outside(text)
    .split(separator)
    .map(({length}) => {
      from += length + separator.length;
      return text.slice(from - length - separator.length, from - separator.length).trim();
    })
    .filter(part => part !== '');
}

/** The statements of a definition by pg_dump that has no function body. */
export function statementsIn(definition: string): readonly string[] {
  return split(definition, ';');
}

/** The groups of a pattern that is searched outside of quotes and brackets. */
export function partsOf(pattern: RegExp, text: string): readonly (string | undefined)[] | undefined {
  const found = new RegExp(pattern, 'ds').exec(outside(text));
  return found?.indices?.slice(1).map(range => range && text.slice(...range));
}

const columnPattern =
  /^(\S+) (.*?)(?: DEFAULT (.*?)|( GENERATED ALWAYS AS .*?))?((?: CONSTRAINT \S+)? NOT NULL(?: NO INHERIT)?)?( COLLATE \S+)?$/;

/** Undefined for a table without a list of columns, such as one of a composite type. */
export function parseTableText(definition: string): TableText | undefined {
  const [create = '', ...settings] = statementsIn(definition);
  const [kind, name, list, options] = partsOf(/^CREATE (UNLOGGED |)TABLE (\S+) \((_*)\)(.*)$/, create) ?? [];
  if (name === undefined || list === undefined) return undefined;
  const [columns, checks]: [ColumnText[], {name: string; text: string}[]] = [[], []];
  for (const item of split(list, ',')) {
    const [constraint] = partsOf(/^CONSTRAINT (\S+) /, item) ?? [];
    const [column, type = '', usual, generated = '', required, collation = ''] = partsOf(columnPattern, item) ?? [];
    if (constraint !== undefined) checks.push({name: constraint, text: item});
    else if (column !== undefined && column !== 'NOT')
      columns.push({name: column, type, generated, collation, default: usual, isRequired: required !== undefined});
  }
  return {name, options: `${kind}${options}`, columns, checks, settings};
}

/** The name that a quoted or plain identifier stands for. */
export function unquoted(name: string): string {
  return name.startsWith('"') ? name.slice(1, -1).replaceAll('""', '"') : name;
}
