import {unsafeNames} from '../../cluster/setup/unsafe-parameters.ts';

/**
 * The parameters that pg_auto_failover sets itself or relies on: replication, port, certificates and file locations (primary_standby.c,
 * fsm_transition.c).
 */
const itsOwn = [
  ...['port', 'listen_addresses', 'unix_socket_directories', 'data_directory', 'config_file', 'hba_file', 'ident_file'],
  ...['external_pid_file', 'ssl', 'ssl_ca_file', 'ssl_crl_file', 'ssl_cert_file', 'ssl_key_file', 'wal_log_hints'],
  ...['synchronous_standby_names', 'synchronous_commit', 'primary_conninfo', 'primary_slot_name', 'hot_standby'],
  ...['default_transaction_read_only', 'promote_trigger_file', 'recovery_target_timeline', 'restore_command', 'fsync'],
  ...['full_page_writes', 'wal_level'],
];

/** Whether pg_auto_failover or PostgreSQL gives each node its own value, such as for its role. */
export function isManagedParameter(name: string): boolean {
  const isOfNode = /^(recovery_target|cluster_name$|transaction_read_only$)/.test(name);
  return isOfNode || (itsOwn.includes(name) && !unsafeNames.includes(name));
}

/**
 * The list parameters in which ALTER SYSTEM quotes each name (GUC_LIST_QUOTE in guc_tables.c), so that each name must be a separate literal. Every other
 * parameter takes one literal, even other lists such as log_destination.
 */
const libraryLists = [
  ...['shared_preload_libraries', 'session_preload_libraries', 'local_preload_libraries'],
  'output_plugin_libraries',
];
const identifierLists = ['search_path', 'temp_tablespaces'];

const [sizeUnits, timeUnits] = [
  ['B', 'kB', 'MB', 'GB', 'TB'],
  ['us', 'ms', 's', 'min', 'h', 'd'],
];

/** The parameters whose names show that they take a number, with the units that it may have. The first match counts. */
const numbers = [
  {names: /_(?:mem|buffers|size|flush_after|file_limit|temp_files)$/, units: sizeUnits, example: 'a size such as 16MB'},
  {names: /_(?:timeout|delay|interval|naptime)$|_min_duration/, units: timeUnits, example: 'a time such as 30s'},
  {names: /_(?:connections|workers|processes|cost|factor|target|concurrency)$/, units: [], example: 'a number'},
  {names: /^max_|_(?:age|threshold|limit)$/, units: [...sizeUnits, ...timeUnits], example: 'a number'},
];

/** A parameter with a dot belongs to an extension or to the application, which may read it in any way. */
function numberMistake(name: string, value: string): string | undefined {
  const kind =
    name.includes('.') || name === 'log_connections' ? undefined : numbers.find(({names}) => names.test(name));
  if (kind === undefined) return undefined;
  const unit = /^\s*[-+]?(?:0x[\da-f]+|(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?)\s*([a-z]*)\s*$/i.exec(value)?.[1];
  if (unit === '' || kind.units.some(each => each === unit)) return undefined;
  return `expected ${kind.example}${kind.units.length === 0 ? '' : `; PostgreSQL knows the units ${kind.units.join(', ')}`}`;
}

/** Describes the mistake in a parameter; undefined if none can be found without asking PostgreSQL. */
export function parameterMistake(name: string, value: string): string | undefined {
  if (!/^[a-z_][a-z0-9_]*(\.[a-z_][a-z0-9_]*)?$/.test(name))
    return 'expected the name of a parameter of PostgreSQL, such as shared_buffers';
  if (itsOwn.includes(name) || name.startsWith('recovery_target'))
    return 'pg_auto_failover needs its own value for this parameter: leave it out';
  if (/[^\x20-\x7e]/.test(value)) return 'expected plain text on one line';
  const words = parameterWords(name, value);
  if (words === undefined) return `expected names with commas between them, such as ${exampleOf(name)}`;
  // ALTER SYSTEM stores an empty list of libraries as one library without a name, and PostgreSQL does not start with that.
  if (libraryLists.includes(name) && (words.length === 0 || words.includes('')))
    return 'expected the name of a library: leave the parameter out if there is none';
  return numberMistake(name, value);
}

function exampleOf(name: string): string {
  return libraryLists.includes(name) ? 'pg_stat_statements, auto_explain' : '"$user", public';
}

/** Formats a parameter's value in PostgreSQL's notation. */
export function parameterText(value: string | number | boolean): string {
  return typeof value === 'boolean' ? (value ? 'on' : 'off') : String(value);
}

/**
 * Splits a value as PostgreSQL does: into one word, or into the unquoted names of a list. Returns undefined for an invalid list. Unquoted identifiers
 * become lower case and may have no blanks; library names stay as they are (SplitIdentifierString and SplitDirectoriesString in varlena.c).
 */
export function parameterWords(name: string, value: string): readonly string[] | undefined {
  const isIdentifiers = identifierLists.includes(name);
  if (!isIdentifiers && !libraryLists.includes(name)) return [value];
  const list = value.trim();
  if (list === '') return [];
  const word = isIdentifiers
    ? /\s*(?:"((?:[^"]|"")*)"|([^\s,"][^\s,]*))\s*(,|$)/y
    : /\s*(?:"((?:[^"]|"")*)"|([^\s,"][^,]*))\s*(,|$)/y;
  const words: string[] = [];
  for (let separator: string | undefined = ','; separator === ',';) {
    const [, quoted, plain = '', end] = word.exec(list) ?? [];
    if (end === undefined) return undefined;
    words.push(quoted?.replaceAll('""', '"') ?? (isIdentifiers ? plain.toLowerCase() : plain.trim()));
    separator = end;
  }
  return words;
}
