import {z} from 'zod';
import {configurationSchemaText} from '../source/config/schema/configuration-schema.ts';

/** The part of JSON Schema that the reference shows. */
const schemaPart = z.object({
  type: z.union([z.string(), z.array(z.string())]).optional(),
  description: z.string().optional(),
  default: z.unknown().optional(),
  const: z.unknown().optional(),
  enum: z.array(z.unknown()).optional(),
  required: z.array(z.string()).optional(),
  get items() {
    return schemaPart.optional();
  },
  get anyOf() {
    return z.array(schemaPart).optional();
  },
  get properties() {
    return z.record(z.string(), schemaPart).optional();
  },
  get additionalProperties() {
    return z.union([z.boolean(), schemaPart]).optional();
  },
});

type Schema = z.infer<typeof schemaPart>;

/** The keys that may stand together, and every place of the file that takes them. */
type Section = {paths: [string, ...string[]]; schema: Schema};

const plainNames: Readonly<Record<string, string>> = {string: 'text', integer: 'number', boolean: '`true`, `false`'};

/** The reference of the configuration: a table for each mapping of keys, the outer ones first. */
export function configurationKeys(): readonly string[] {
  const sections = new Map<string, Section>();
  const waiting = [{path: '', schema: schemaPart.parse(JSON.parse(configurationSchemaText()))}];
  for (const {path, schema} of waiting) {
    const known = sections.get(JSON.stringify(schema.properties));
    known?.paths.push(path);
    if (known !== undefined) continue;
    sections.set(JSON.stringify(schema.properties), {paths: [path], schema});
    for (const [key, value] of Object.entries(schema.properties ?? {}))
      waiting.push(...mappingsIn(value, path === '' ? key : `${path}.${key}`));
  }
  return [...sections.values()].flatMap(sectionLines);
}

/** The mappings in a value that get a table of their own. */
function mappingsIn(schema: Schema, path: string): {path: string; schema: Schema}[] {
  if (schema.anyOf !== undefined)
    return schema.anyOf.filter(form => shortForm(form) === undefined).flatMap(form => mappingsIn(form, path));
  if (schema.items !== undefined) return mappingsIn(schema.items, `${path}[]`);
  if (typeof schema.additionalProperties === 'object') return mappingsIn(schema.additionalProperties, `${path}.NAME`);
  return schema.properties === undefined ? [] : [{path, schema}];
}

/** One of several forms of a value, if it is a mapping with a single key: `{environment: …}`. It needs no table. */
function shortForm({properties = {}}: Schema): string | undefined {
  const [only, ...more] = Object.keys(properties);
  return only === undefined || more.length > 0 ? undefined : `\`{${only}: …}\``;
}

function sectionLines({paths: [path, ...others], schema}: Section): readonly string[] {
  const rows = Object.entries(schema.properties ?? {}).map(([key, value]) => {
    const cells = [
      `\`${key}\`${schema.required?.includes(key) ? ' (required)' : ''}`,
      formatValue(value),
      [value.description, formatDefault(value.default)].filter(Boolean).join(' '),
    ];
    return `| ${cells.map(cell => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  });
  const also = others.map(other => `\`${other}\``).join(', ');
  return [
    path === '' ? '## At the top' : `## \`${path}\``,
    '',
    ...(also === '' ? [] : [`Also in ${also}.`, '']),
    '| key | value | meaning |',
    '|---|---|---|',
    ...rows,
    '',
  ];
}

function formatValue(schema: Schema): string {
  if (schema.anyOf !== undefined)
    return [...new Set(schema.anyOf.map(form => shortForm(form) ?? formatValue(form)))]
      .join(', or ')
      .replace('`{environment: …}`, or `{file: …}`', 'secret');
  const choices = schema.const === undefined ? schema.enum : [schema.const];
  if (choices !== undefined) return choices.map(choice => `\`${String(choice)}\``).join(', ');
  if (schema.items !== undefined) return `list of ${formatValue(schema.items)}`;
  if (schema.type === 'object') return schema.properties === undefined ? 'names with values' : 'keys';
  return [schema.type ?? 'any']
    .flat()
    .map(type => plainNames[type] ?? type)
    .join(', or ');
}

function formatDefault(value: unknown): string {
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  return [undefined, '[]', '{}'].includes(text) ? '' : `Default: \`${text}\`.`;
}
