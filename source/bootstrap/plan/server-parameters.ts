import {requiredParameters} from '../../cluster/setup/compared-parameters.ts';
import {parameterWords} from '../../config/schema/server-parameters.ts';
import {literal} from '../../text/quoting.ts';
import type {ServerSurvey} from '../survey/server.ts';

/** The parameters whose value on a server differs from the configuration. `from` is the value that ALTER SYSTEM has set. */
export function changedParameters(
  wanted: Readonly<Record<string, string>>,
  server: ServerSurvey | undefined,
): readonly {name: string; from: string | undefined; to: string}[] {
  return Object.entries(wanted).flatMap(([name, to]) => {
    const from = server?.parameters.get(name);
    return from !== undefined && sameValue(name, from, to) ? [] : [{name, from, to}];
  });
}

/**
 * The parameters that a bootstrap has set and that are no longer configured, unless somebody has changed them since. `stays`: the parameter cannot be
 * reset unless the node is alone, because a standby does not start with a lower value than its primary has.
 */
export function abandonedParameters(
  wanted: Readonly<Record<string, string>>,
  server: ServerSurvey | undefined,
  isAlone: boolean,
): readonly {name: string; from: string; stays: boolean}[] {
  return [...(server?.noted ?? [])].flatMap(([name, noted]) => {
    const from = server?.parameters.get(name);
    if (name in wanted || noted === null || from === undefined || !sameValue(name, from, noted)) return [];
    return [{name, from, stays: requiredParameters.includes(name) && !isAlone}];
  });
}

/** The parameters for which a server has to restart: those that wait for it, and those that will once the plan has set or reset them. */
export function restartingParameters(
  wanted: Readonly<Record<string, string>>,
  server: ServerSurvey | undefined,
  isAlone: boolean,
): readonly string[] {
  if (server === undefined) return [];
  const waiting = server.waiting.filter(name => name in wanted || server.noted.get(name) === null);
  const reset = abandonedParameters(wanted, server, isAlone).filter(({stays}) => !stays);
  const planned = [...changedParameters(wanted, server), ...reset].map(({name}) => name);
  return [...new Set([...waiting, ...planned.filter(name => server.readAtStart?.includes(name))])];
}

/** The SQL that sets a parameter. ALTER SYSTEM also works on a standby, overrides pg_auto_failover's files, and is copied by a base backup. */
export function alterSystem(name: string, value: string): string {
  const words = (parameterWords(name, value) ?? [value]).map(literal);
  const set = `set ${name} = ${words.length === 0 ? "''" : words.join(', ')}`;
  // PostgreSQL does not know an extension's parameter until its library is loaded. Setting it in this session first makes it known.
  const known = name.includes('.')
    ? `select ${literal(set)} where not exists (select from pg_settings where name = ${literal(name)}) \\gexec\n`
    : '';
  return `${known}alter system ${set};\n`;
}

/**
 * Restarts PostgreSQL through pg_autoctl if one of the parameters needs a restart. If PostgreSQL does not start again, the parameters are removed.
 * Arguments: the port, then the names of the parameters.
 */
export const restartForParametersScript = [
  'port=$1; shift',
  'query="select 1 from pg_settings where context = \'postmaster\' and name in (\'$(echo "$@" | sed "s/ /\',\'/g")\') limit 1"',
  '[ "$(psql -X -A -t -q -p "$port" -d postgres -c "$query")" = 1 ] || exit 0',
  // In pg_autoctl 2.3 the command is `manual service`, and `do service` does not exist.
  'pg_autoctl manual service restart postgres 2>/dev/null || pg_autoctl do service restart postgres',
  'left=60',
  'until psql -X -q -p "$port" -d postgres -c "select 1" >/dev/null 2>&1; do',
  '  if [ "$left" = 0 ]; then',
  '    for name do sed -i "/^$name = /d" "$PGDATA/postgresql.auto.conf"; done',
  '    echo "PostgreSQL does not start with $*: they were taken back" >&2; exit 1',
  '  fi',
  '  left=$((left - 1)); sleep 1',
  'done',
].join('\n');

/** Stops the PostgreSQL of a node in maintenance. pg_autoctl starts it when the maintenance ends. */
export const stopPostgresScript = '! pg_ctl status >/dev/null || pg_ctl stop --mode fast --timeout 3600 --silent';

/** Compares two values of a parameter. PostgreSQL stores a value as written, but normalizes blanks and quotes in lists. */
function sameValue(name: string, one: string, other: string): boolean {
  const [first, second] = [parameterWords(name, one), parameterWords(name, other)];
  return first !== undefined && JSON.stringify(first) === JSON.stringify(second);
}
