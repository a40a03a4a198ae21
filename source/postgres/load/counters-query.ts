import type {CountedStatement, CountersReading} from '../../cluster/load/load-readings.ts';
import {clientName} from '../../cluster/load/statement-loads.ts';
import {routerRole} from '../../cluster/readings/containers/router-reading.ts';
import {maskPasswords} from '../../cluster/secrets/mask-passwords.ts';
import {dataScript} from '../../docker/data/data-directory.ts';
import {number, parseJsonObject, records, text, texts} from '../../text/json.ts';
import {isClient} from '../clients/clients-queries.ts';
import {findServingServer} from '../serving-server.ts';
import {jsonRows} from '../sessions/sessions-query.ts';
import {parseStatement, statementStart} from './busy-query.ts';

/** The first word of the last line of each answer. The number of cores follows it. */
export const countedMark = 'pgaf_counted';

/**
 * Reads a database and a statement from its input, again and again, and runs each in a session of its own. pg_autoctl creates pg_stat_statements in
 * the application's database, and a session that stayed there would keep anybody from dropping, renaming or copying it. The argument is the port.
 */
export const countersScript = `
${dataScript}
${findServingServer}
while IFS= read -r database && read -r statement; do
  printf '%s\\n' "$statement" | PGDATABASE=$database psql -XAtqw -p "$1" 2>/dev/null
  grep -hs -e '^Tcp' -e '^ *lo:' -e '^nr_periods' -e '^nr_throttled' /proc/net/snmp /proc/net/netstat /proc/net/dev /sys/fs/cgroup/cpu.stat /sys/fs/cgroup/cpu/cpu.stat
  echo "${countedMark} $(nproc)"
done`.trim();

/** The owner of the database may have changed its search_path, and this session is a superuser's. */
export const countersOptions =
  '-c statement_timeout=3000 -c lock_timeout=1000 -c search_path=pg_catalog -c pg_stat_statements.track=none';

const oneLine = (statement: string) => statement.replaceAll(/\s*\n\s*/g, ' ').trim();

/** Runs a query in which `%s` is the schema of the extension, if this database has it. */
export const ofExtension = (query: string) =>
  `select format($$${query}$$, extnamespace::regnamespace) from pg_extension where extname = 'pg_stat_statements' \\gexec`;

/** The database postgres has the queries of pgaf, so it counts only if there is no other. Before PostgreSQL 14, `active_time` is the column of `absent`. */
const facts = `
select jsonb_build_object('databases', (select json_agg(datname) from (
    select datname from pg_database where datallowconn and not datistemplate order by oid limit 10) d),
  'work', (select json_agg(w) from (select 0 as active_time) absent, lateral (
    select sum(active_time) as ms, sum(xact_commit + xact_rollback) as transactions from pg_stat_database
     where datname !~ '^template[01]$' group by datname = 'postgres' order by datname = 'postgres' limit 1) w),
  'time', date_part('epoch', clock_timestamp()), 'reloaded', date_part('epoch', pg_conf_load_time()),
  'clients', (select json_agg(c) from (
    select distinct usename as role, application_name as application from pg_stat_activity where ${isClient} limit 30) c));`;

export const countersStatement = oneLine(
  `${facts} ${ofExtension(`
select json_build_array(queryid::text, pg_get_userbyid(min(userid)), (select datname from pg_database where oid = min(dbid)), bool_and(userid = 10),
    sum(calls), round(sum(total_exec_time)::numeric, 1),
    sum(shared_blks_hit + shared_blks_read + local_blks_hit + local_blks_read + temp_blks_read + temp_blks_written), sum(wal_bytes))
  from %s.pg_stat_statements(false) where userid not in (select oid from pg_roles where rolname = '${routerRole}') group by queryid
union all select '[]'`)}`,
);

/** The texts are in a file, so pgaf asks for each only once. */
export function textsStatement(ids: readonly string[]): string {
  const query = `select json_build_array(queryid::text, encode(${statementStart}, 'base64')) from %s.pg_stat_statements(true)`;
  return oneLine(ofExtension(`${query} where queryid in (${ids.join(', ')})`));
}

/** The reading without its texts, and the databases in which the extension may be. */
export type RawCounters = {reading: Omit<CountersReading, 'texts'>; databases: readonly string[]};

/** Parses the answer to `countersStatement`. Undefined if the session has failed. */
export function parseCounters(lines: readonly string[]): RawCounters | undefined {
  const row = parseJsonObject(lines[0] ?? '');
  if (row === undefined) return undefined;
  const rows = jsonRows(lines.filter(line => line.startsWith('[')));
  const words = (name: string) => (lines.find(line => line.startsWith(`${name} `)) ?? '').split(' ').map(Number);
  const [work] = records(row.work);
  const tcp = tcpCounters(lines);
  // A router on the same machine sends many segments over the loopback, which loses none.
  const looped = Number(/^ *lo: *\d+ +(\d+)/m.exec(lines.join('\n'))?.[1] ?? 0);
  return {
    databases: texts(row.databases).filter(name => !name.includes('\n')),
    reading: {
      time: number(row.time) ?? 0,
      server: {
        activeMs: number(work?.ms) ?? 0,
        transactions: work?.ms === 0 ? 0 : (number(work?.transactions) ?? 0),
        segments: tcp('OutSegs') - looped,
        // A segment that arrives twice or out of order shows a loss that the other side repairs.
        resentSegments: tcp('RetransSegs') + tcp('TCPDSACKOldSent') + tcp('TCPOFOQueue'),
        quotaPeriods: number(words('nr_periods')[1]) ?? 0,
        throttledPeriods: number(words('nr_throttled')[1]) ?? 0,
      },
      statements: rows.length === 0 ? undefined : new Map(rows.flatMap(parseCounted)),
      cores: number(words(countedMark)[1]) || undefined,
      reloadedAt: number(row.reloaded) ?? 0,
      clients: records(row.clients).map(({role, application}) =>
        clientName({role: text(role) ?? '', application: maskPasswords(text(application) ?? '')}),
      ),
    },
  };
}

/** The kernel prints a line of names, and below it a line of their numbers. */
function tcpCounters(lines: readonly string[]): (name: string) => number {
  const rows = lines.filter(line => line.startsWith('Tcp')).map(line => line.split(' '));
  return name => {
    const row = rows.findIndex(names => names.includes(name));
    return number(Number(rows[row + 1]?.[rows[row]?.indexOf(name) ?? -1])) ?? 0;
  };
}

function parseCounted([id, role, database, isOfOwner, ...sums]: readonly unknown[]): [string, CountedStatement][] {
  const [calls = 0, milliseconds = 0, blocks = 0, walBytes = 0] = sums.map(number);
  const origin = {role: text(role) ?? '', database: text(database) ?? '', isOfOwner: isOfOwner === true};
  // Only a number counts as an ID, because it is later put into SQL.
  return typeof id === 'string' && /^-?\d+$/.test(id) ? [[id, {...origin, calls, milliseconds, blocks, walBytes}]] : [];
}

export function parseTexts(lines: readonly string[]): ReadonlyMap<string, string> {
  return new Map(jsonRows(lines).map(([id, query]) => [text(id) ?? '', parseStatement(query)]));
}
