import {maskPasswords} from '../../cluster/secrets/mask-passwords.ts';
import {parseJsonObject, text, texts} from '../../text/json.ts';
import {parameterValue} from './parameter-value.ts';

/** A parameter on one node. */
export type NodeParameter = {
  name: string;
  /** The server's value now, with its unit. */
  value: string;
  /** The value in its files, or else the built-in one. */
  written: string;
  /** The name of the file that sets it. */
  file?: string | undefined;
  needsRestart: boolean;
  /** `written` waits for a restart. */
  isPending: boolean;
  description: string;
  /** The values that it takes: a list, or a range with its unit. */
  choices: readonly string[];
  range?: string | undefined;
  /** The value in pgaf's configuration, and whether `written` is another. */
  wanted?: string | undefined;
  isDrifted: boolean;
  /** The configuration has it, or `apply` has set or reset it. */
  isOfPgaf: boolean;
};

export type ParametersOfNode = {node: string; parameters: readonly NodeParameter[]};

export const alterSystemFile = 'postgresql.auto.conf';

/**
 * A file in PGDATA that lists what a bootstrap has set by ALTER SYSTEM, to tell it from what others have set. It is copied together with
 * postgresql.auto.conf.
 */
export const notedFile = 'parameters-by-pgaf-bootstrap';

/** Reads every parameter. Where pgaf's session has a value of its own, the files tell that of the server. */
export const parametersQuery =
  `select pg_catalog.jsonb_build_object('name', n.name, 'type', s.vartype, 'unit', s.unit, 'context', s.context,
  'value', case when s.source not in ('client', 'session', 'user', 'database', 'database user', 'global') then pg_catalog.current_setting(s.name) end,
  'written', coalesce(f.setting, s.boot_val), 'file', f.sourcefile, 'pending', s.pending_restart,
  'noted', n.name in (select pg_catalog.split_part(line, ' ', 1)
    from pg_catalog.regexp_split_to_table(pg_catalog.pg_read_file('${notedFile}', 0, 1000000, true), pg_catalog.chr(10)) line),
  'description', s.short_desc, 'choices', s.enumvals, 'min', s.min_val, 'max', s.max_val)
from pg_catalog.pg_settings s full join (select distinct on (1) pg_catalog.lower(name) as name, setting, sourcefile
  from pg_catalog.pg_file_settings where name is not null order by 1, seqno desc) f on f.name = pg_catalog.lower(s.name),
lateral (select coalesce(f.name, pg_catalog.lower(s.name)) as name) n
where s.context is distinct from 'internal' and n.name not like 'pgaf.%';`.replaceAll(/\n */g, ' ');

/** Parses the answer to `parametersQuery`, and compares it with the configured parameters. An empty answer means that the query has failed. */
export function parseParameters(
  configured: Readonly<Record<string, string>>,
  lines: readonly string[],
): readonly NodeParameter[] {
  const rows = lines.map(parseJsonObject).filter(row => row !== undefined);
  const unknown = Object.keys(configured).filter(name => rows.length > 0 && rows.every(row => row.name !== name));
  return [...rows, ...unknown.map((name): (typeof rows)[number] => ({name}))].map(row => {
    const [name = '', written = '', type, unit, file] = [row.name, row.written, row.type, row.unit, row.file].map(text);
    const wanted = Object.hasOwn(configured, name) ? configured[name] : undefined;
    const isSame = (value: string) =>
      // pg_auto_failover adds its own library to this list.
      name === 'shared_preload_libraries'
        ? hasAll(written, value)
        : parameterValue(written, type, unit) === parameterValue(value, type, unit);
    return {
      name,
      value: maskPasswords(text(row.value) ?? written),
      written: maskPasswords(written),
      file: file?.split('/').at(-1),
      needsRestart: row.context === 'postmaster',
      // After a promotion pg_autoctl removes the settings of recovery, which a primary does not use.
      isPending: row.pending === true && (file !== undefined || !name.startsWith('recovery_target')),
      description: text(row.description) ?? '',
      choices: type === 'bool' ? ['on', 'off'] : texts(row.choices),
      range: text(row.min) && `${text(row.min)} to ${text(row.max)}${unit === undefined ? '' : ` (${unit})`}`,
      wanted,
      isOfPgaf: wanted !== undefined || row.noted === true,
      isDrifted: wanted !== undefined && !isSame(wanted),
    };
  });
}

function hasAll(list: string, wanted: string): boolean {
  const items = (names: string) => names.split(/[\s,"]+/).filter(name => name !== '');
  return items(wanted).every(name => items(list).includes(name));
}
