import {slotLimitNote} from '../../cluster/readings/disk/slot-limit.ts';
import {comparedParameters, targetParameters} from '../../cluster/setup/compared-parameters.ts';
import {unsafeNames} from '../../cluster/setup/unsafe-parameters.ts';
import {usualErrorsQuery} from '../clients/log-queries.ts';

/** The first word of every output line about the setup. The second word names the subject of the line. */
export const setupMark = 'pgaf_setup';

const list = (names: readonly string[]) => names.map(name => `'${name}'`).join(', ');

/** The value of each parameter in the configuration files. If a parameter appears several times, its last line wins. */
const written = `
select distinct on (lower(name)) lower(name) as name, setting, sourcefile, sourceline
  from pg_file_settings where name is not null order by lower(name), seqno desc`;

const changed = (file: string) => `(pg_stat_file(${file}, true)).change`;
const isUnloaded = (file: string) => `(pg_stat_file(${file}, true)).modification > pg_conf_load_time()`;

/** A hash that changes with the configuration files, the roles that may log in, their parameters, and the tablespaces. It uses ctime, so `chmod` and `chown` count. */
export const stampQuery = `
select md5(concat(pg_postmaster_start_time(), pg_conf_load_time(), pg_is_in_recovery(),
  (select string_agg(f::text, '') from pg_file_settings f),
  ${changed(`'.'`)}, ${changed(`current_setting('hba_file')`)}, ${changed(`current_setting('ident_file')`)},
  case when current_setting('ssl')::bool then
    concat(${changed(`current_setting('ssl_key_file')`)}, ${changed(`current_setting('ssl_cert_file')`)}) end,
  (select string_agg(a::text, '' order by oid) from pg_authid a where rolreplication),
  (select sum(xmin::text::bigint) from pg_db_role_setting),
  (select string_agg(oid::text, '' order by oid) from pg_tablespace),
  (select count(*) from pg_database where encoding = 0),
  (select string_agg(concat(datacl, datallowconn), '' order by oid) from pg_database),
  (select sum(oid::bigint) from pg_authid where not rolcanlogin or rolvaliduntil < now()),
  (select pid from pg_stat_wal_receiver where status = 'streaming')))`;

/** A parameter's value as pgaf may see it. A string becomes a short hash unless the parameter is known to hold no secret. */
const shown = (value: string) => `
case when s.vartype <> 'string' or coalesce(lower(s.name), '') in (${list([...comparedParameters, ...targetParameters])})
       or ${value} = '' then ${value}
     else '#' || left(md5(lower(${value})), 4) end`;

/** Lists the errors in the configuration files. This query runs first, because reading pg_file_settings sets pending_restart in the session. */
const mistakesQuery = `
select jsonb_build_object('mistakes', jsonb_agg(jsonb_build_object(
    'file', sourcefile, 'line', sourceline, 'name', lower(name), 'error', error) order by seqno))
  from pg_file_settings where error is not null and sourcefile is not null`;

/** Reads the parameters from pg_settings and the files. pg_settings lacks those of an application, or of a library that is not loaded. */
const parametersQuery = `
select jsonb_build_object('parameters', jsonb_agg(jsonb_build_object(
    'name', coalesce(w.name, lower(s.name)), 'type', s.vartype, 'unit', s.unit, 'source', s.source, 'context', s.context,
    'now', ${shown("coalesce(case when s.source = 'session' then s.reset_val end, s.setting, current_setting(w.name, true))")},
    'written', ${shown('w.setting')}, 'default', ${shown('s.boot_val')},
    'file', w.sourcefile, 'line', w.sourceline, 'pending', s.pending_restart, 'unloaded', ${isUnloaded('w.sourcefile')})))
  from pg_settings s full join (${written}) w on w.name = lower(s.name)
 where w.name is not null or s.pending_restart or lower(s.name) in (${list(comparedParameters)})`;

/** Reads the values of roles and databases for the parameters that can endanger the data. */
const roleParametersQuery = `
select jsonb_build_object('role_parameters', jsonb_agg(p)) from (
  select split_part(entry, '=', 1) as name, split_part(entry, '=', 2) as value, rolname as role, datname as database
    from pg_db_role_setting left join pg_authid r on r.oid = setrole left join pg_database d on d.oid = setdatabase, unnest(setconfig) entry
   where split_part(entry, '=', 1) in (${list(unsafeNames)})
   order by entry like 'synchronous_commit=%', 1, 3, 4 limit 100) p`;

/** Reads the rules of pg_hba.conf. It is a separate statement, because it fails when the file cannot be read. */
const accessQuery = `
select jsonb_build_object('access', coalesce(jsonb_agg(to_jsonb(r) || jsonb_build_object('options',
    array(select regexp_replace(o, '^(ldapbindpasswd|radiussecrets)=.*', '\\1=***') from unnest(r.options) o))), '[]'))
  from pg_hba_file_rules r`;

/** Reads pg_ident.conf. The view pg_ident_file_mappings exists since PostgreSQL 15. */
const userMapsQuery = `
select jsonb_build_object('ident_file', current_setting('ident_file'), 'user_maps', jsonb_agg(m)) from pg_ident_file_mappings m`;

const serverQuery = `
select jsonb_build_object(
  'started_at', extract(epoch from pg_postmaster_start_time()) * 1000,
  'owner', session_user,
  'wal_sender_timeout', (select setting::int from pg_settings where name = 'wal_sender_timeout'),
  'version', current_setting('server_version_num')::int,
  'installed_at', extract(epoch from (pg_stat_file('/var/lib/dpkg/status', true)).modification) * 1000,
  'data_since', extract(epoch from (pg_stat_file('PG_VERSION', true)).change) * 1000,
  'slot_limit', (select case when setting || 'MB' = any (note[2:]) then pg_size_bytes(note[1] || case when note[1] ~ '^[0-9]+$' then 'MB' else '' end)
                             else pg_size_bytes(current_setting(name)) end
    from pg_settings, string_to_array(current_setting('${slotLimitNote}', true), ',') note where name = 'max_slot_wal_keep_size'),
  'wal_kept', pg_size_bytes(current_setting('wal_keep_size', true)),
  'wal_oldest', (select min(('x' || substr(name, 9, 8))::bit(32)::bigint * 4294967296::numeric
      + ('x' || substr(name, 17))::bit(32)::bigint * pg_size_bytes(current_setting('wal_segment_size')))
    from pg_ls_dir('pg_wal') name where name ~ '^[0-9A-F]{24}$'),
  'access_file', current_setting('hba_file'),
  'access_unloaded', ${isUnloaded(`current_setting('hba_file')`)},
  'clients', (select jsonb_agg(c) from (
    select distinct a.usename as user, coalesce(a.datname, 'replication') as database,
           coalesce(host(a.client_addr), 'local') as address, s.ssl,
           case when r.rolpassword is null then 'none' when r.rolpassword like 'md5%' then 'md5' else 'scram' end as password,
           substring(a.application_name from '^pgautofailover_standby_([0-9]{1,9})$')::int as standby
      from pg_stat_activity a join pg_stat_ssl s using (pid) join pg_authid r on r.oid = a.usesysid
     where a.backend_type in ('client backend', 'walsender') and (a.application_name <> 'pgaf' or a.pid = pg_backend_pid())
     order by 1, 2, 3 limit 100) c),
  'databases', (select jsonb_agg(jsonb_build_object('name', datname, 'encoding', pg_encoding_to_char(encoding)) order by datname)
    from pg_database where not datistemplate
     and (datname <> 'postgres' or exists (select from pg_class where oid >= 16384 and relkind = 'r'))),
  'default_encoding', (select pg_encoding_to_char(encoding) from pg_database where datname = 'template1'))`;

/** Finds the roles that could not log in to a database: among the sessions, and among all roles while there are few. */
const closedLoginsQuery = `
select jsonb_build_object('closed_logins', jsonb_agg(c)) from (
  select r.rolname as role, d.datname as database, why
    from (select usesysid, datid, true as is_open from pg_stat_activity where backend_type = 'client backend' union
          select r.oid, d.oid, false from pg_authid r, pg_database d where rolcanlogin and datallowconn and not datistemplate
             and (select count(*) from pg_authid where rolcanlogin) <= 10) pairs
    join pg_authid r on r.oid = usesysid join pg_database d on d.oid = datid,
    lateral (select case when not rolcanlogin then 'no-login' when not datallowconn then 'closed'
                         when rolvaliduntil < now() and rolpassword is not null then 'expired'
                         when not has_database_privilege(r.oid, d.oid, 'connect') then 'no-connect' end as why) w
   where why is not null group by 1, 2, 3 order by bool_or(is_open) desc, 1, 2 limit 30) c`;

/** Prints `needs PARAMETER PATH` for each file that the next start would open. The setup script then checks each file. */
const neededFilesQuery = `
with next as (select s.name, coalesce(w.setting, case when s.source = 'override' then s.setting end, s.boot_val) as value
                from pg_settings s left join (${written}) w using (name)),
     switched as (select name from next where lower(value) in ('on', 'true', 'yes', '1', 't', 'y'))
select concat_ws(' ', 'needs', name, path)
  from next, lateral (select btrim(each, ' "') as path from unnest(case
         when name like '%libraries' or name like '%directories' then string_to_array(value, ',') else array[value] end) each) p
 where path <> '' and path !~ '^@|[[:cntrl:]]' and (name in ('hba_file', 'unix_socket_directories')
    or name in ('shared_preload_libraries', 'session_preload_libraries')
       and exists (select from next where name = 'dynamic_library_path' and value = '$libdir')
    or name = 'log_directory' and 'logging_collector' in (table switched)
    or name ~ '^ssl_((cert|key|ca|crl|dh_params)_file|ciphers|passphrase_command)$' and 'ssl' in (table switched))
 order by name desc`;

const oneLine = (query: string) => query.replaceAll(/\s+/g, ' ').trim();
const asJson = (query: string) => `select '${setupMark} server ' || (${oneLine(query)})::text;`;

/** psql's input for all that a running server knows about its setup. */
export const setupStatements = [
  // Use SET here. Options of the connection would hide the server's own values in pg_settings.
  "set statement_timeout = 2000; set lock_timeout = 1000; set search_path = pg_catalog; set lc_messages = 'C';",
  ...[mistakesQuery, parametersQuery, roleParametersQuery, accessQuery, userMapsQuery].map(asJson),
  ...[serverQuery, closedLoginsQuery, usualErrorsQuery].map(asJson),
  `select 'libraries ' || setting from pg_config where name = 'PKGLIBDIR';`,
  `${oneLine(neededFilesQuery)};`,
  // Only plain database names are listed, because they become part of psql's input. A primary with standbys lists none: its standbys read them.
  `select 'database ' || datname from pg_database where (pg_is_in_recovery() or not exists (select from pg_stat_replication where application_name like 'pgautofailover_standby%')) and datallowconn and not datistemplate and datconnlimit <> -2 and datname ~ '^[[:alnum:]_][[:alnum:]_.-]*$';`,
].join('\n');

/** The libraries that the functions of a database are in. */
export const librariesStatement = `select distinct 'needs function ' || probin from pg_proc where oid >= 16384 and probin !~ '[[:cntrl:]]' and (probin like '%/%' or current_setting('dynamic_library_path') = '$libdir');`;

/** The unlogged tables of a database, each with the time at which its file was created. */
export const unloggedStatement = `select 'unlogged ' || coalesce(extract(epoch from (pg_stat_file(pg_relation_filepath(oid) || '_init', true)).modification)::bigint, 0) || ' ' || current_database() || '.' || oid::regclass from pg_class where relpersistence = 'u' and relkind = 'r' and relname !~ '[[:cntrl:]]' order by relpages desc limit 20;`;

/**
 * The tables with policies that belong to the database's owner, and that no other role may write to. A policy for a role that only reads is meant for
 * that role.
 */
export const policiesStatement = `
select 'policies ' || json_build_object('database', current_database(), 'table', c.oid::regclass, 'owner', rolname)::text
  from pg_class c join pg_roles r on r.oid = relowner join pg_database d on datname = current_database() and datdba = relowner
 where relrowsecurity and not relforcerowsecurity and not rolsuper
   and not exists (select from aclexplode(relacl) where grantee <> relowner and privilege_type <> 'SELECT')
   and exists (select from pg_policy where polrelid = c.oid and not exists (select from aclexplode(relacl) where grantee not in (0, relowner) and grantee = any (polroles)))
 order by c.oid limit 20;`
  .trim()
  .replaceAll(/\s+/g, ' ');

/** psql's input with which a standby logs in to its primary as its WAL receiver would. The password stays inside psql. */
export const replicationLogin = `
select current_setting('primary_conninfo') ~ 'host=' and pg_is_in_recovery() as follows,
  current_setting('primary_conninfo') || ' dbname=replication replication=true application_name=pgaf connect_timeout=2' as target \\gset
\\if :follows
\\connect -reuse-previous=off :target
\\endif`.trim();
