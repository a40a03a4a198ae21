import {withConfiguredSlotLimit} from '../../cluster/readings/disk/slot-limit.ts';
import type {AccessRule} from '../../cluster/setup/access-rules.ts';
import {requiredParameters} from '../../cluster/setup/compared-parameters.ts';
import {dockerExec} from '../../docker/container-command.ts';
import {psqlArgv} from '../../postgres/psql-command.ts';
import {notedFile} from '../../postgres/setup/node-parameters.ts';
import {parseRule} from '../../postgres/setup/parse-server.ts';
import {isJsonObject, parseJson, records, text, texts} from '../../text/json.ts';
import {literal} from '../../text/quoting.ts';
import type {DesiredContainer} from '../files/desired-cluster.ts';
import {isHealthCheckOpen} from '../files/pg-hba.ts';
import type {ExtensionSurvey} from './extensions.ts';
import type {SurveyCommandRunner} from './host/run-on-host.ts';
import {parseNoted} from './noted-parameters.ts';
import {definitionsQuery, type ParameterDefinition, parseDefinition} from './parameter-definitions.ts';
import {withoutLibraries} from './validate-parameters.ts';

/** The parts of a container's PostgreSQL that a bootstrap may have to change. */
export type ServerSurvey = {
  /** The whole pg_hba.conf of the server. */
  hba: string;
  hbaFile: string;
  /** The rules as PostgreSQL reads them, with those of included files. Of their options they have only `clientcert`. */
  rules: readonly AccessRule[];
  /** The parameters that ALTER SYSTEM has set, with their values exactly as written. */
  parameters: ReadonlyMap<string, string>;
  /** The parameters that a bootstrap has set, with their values. Null if a bootstrap has reset the parameter. */
  noted: ReadonlyMap<string, string | null>;
  /** The running values of those parameters that a standby must not have lower than its primary. */
  required: ReadonlyMap<string, number>;
  definitions?: readonly ParameterDefinition[];
  /** Parameters that wait for a restart of PostgreSQL. */
  waiting: readonly string[];
  /** All parameters that take effect only at a restart. */
  readAtStart?: readonly string[];
  /** The owner of each database, and whether that is a superuser. */
  databases: ReadonlyMap<string, {owner: string; isSuperuser: boolean; locale?: string}>;
  roles: readonly string[];
  /** Who is connected over the network. */
  clients?: readonly {database: string; user: string; address: string}[];
  /** On a primary: the role of the health check has a password, or may read the settings of every database. */
  isHealthCheckOpen?: boolean;
  /** The size of all databases on disk. */
  bytes: number;
  /** The size of the WAL on disk. */
  walBytes?: number | undefined;
  /** Whether anything sets max_slot_wal_keep_size, and the most WAL that a replication slot holds. */
  slots?: {isLimitSet: boolean; retainedBytes: number};
  /** The value of wal_sender_timeout that is in effect. */
  walSenderSeconds?: number | undefined;
  /** The host in a standby's primary_conninfo. */
  follows?: string | undefined;
  /** Read only in a cluster that has or had `bootstrap.extensions`. */
  extensions?: ExtensionSurvey;
};

/** Surveys PostgreSQL in a running container. Returns undefined if PostgreSQL does not answer. */
export async function surveyServer(
  {container, port}: DesiredContainer,
  docker: readonly string[],
  run: SurveyCommandRunner,
): Promise<ServerSurvey | undefined> {
  const psql = psqlArgv({database: 'postgres', port, statements: [serverSurveyQuery]});
  const answer = await run(dockerExec(docker, container, psql, {environment: {PGOPTIONS: withoutLibraries}}));
  return answer.ok && answer.value.exitCode === 0 ? parseServerSurvey(answer.value.stdout) : undefined;
}

/** The query for the survey of a server. It returns one JSON object. */
export const serverSurveyQuery = `select json_build_object(
  'hba', pg_read_file(current_setting('hba_file')),
  'hbaFile', current_setting('hba_file'),
  'rules', (select json_agg(to_jsonb(r) || jsonb_build_object('options', array(select o from unnest(r.options) o where o like 'clientcert=%'))) from pg_hba_file_rules r),
  'parameters', (select coalesce(json_object_agg(name, setting), '{}') from pg_file_settings where sourcefile like '%/postgresql.auto.conf'),
  'noted', pg_read_file('${notedFile}', 0, 1000000, true),
  'required', (select json_object_agg(name, setting::int) from pg_settings where name in (${requiredParameters.map(literal).join(', ')})),
  'definitions', (${definitionsQuery}),
  'waiting', (select coalesce(json_agg(name), '[]') from pg_settings where pending_restart),
  'readAtStart', (select json_agg(lower(name)) from pg_settings where context = 'postmaster'),
  'databases', (select json_object_agg(datname, json_build_array(rolname, rolsuper, datcollate)) from pg_database join pg_authid on pg_authid.oid = datdba),
  'follows', case when pg_is_in_recovery() then substring(current_setting('primary_conninfo') from 'host=''?([^ '']+)') end,
  'walSender', (select setting::int from pg_settings where name = 'wal_sender_timeout'),
  'roles', (select json_agg(rolname) from pg_authid where rolcanlogin),
  'clients', (select json_agg(c) from (select distinct datname, usename, host(client_addr) from pg_stat_activity where client_addr is not null) c),
  'isHealthCheckOpen', ${isHealthCheckOpen},
  'isSlotLimitSet', (select source <> 'default' from pg_settings where name = 'max_slot_wal_keep_size'),
  'slotBytes', (select max(case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_lsn() end - restart_lsn) from pg_replication_slots),
  'walBytes', (select sum(size) from pg_ls_waldir()),
  'bytes', (select sum(pg_database_size(oid)) from pg_database))`;

/** Parses the output of `serverSurveyQuery`. Returns undefined for any other text. */
function parseServerSurvey(output: string): ServerSurvey | undefined {
  const value = parseJson(output);
  if (!isJsonObject(value) || typeof value.hba !== 'string') return undefined;
  const {hba, parameters, noted, required, waiting, databases, roles, follows, bytes, walSender} = value;
  const {isSlotLimitSet, slotBytes} = value;
  const owners = Object.entries(isJsonObject(databases) ? databases : {}).map(([name, of]) => {
    const [owner, isSuperuser, locale] = Array.isArray(of) ? of : [];
    return [
      name,
      {owner: String(owner), isSuperuser: isSuperuser === true, ...(typeof locale === 'string' && {locale})},
    ] as const;
  });
  const hbaFile = text(value.hbaFile) ?? 'pg_hba.conf';
  return {
    hba,
    hbaFile,
    rules: records(value.rules).map(row => parseRule(row, hbaFile)),
    parameters: withConfiguredSlotLimit(
      new Map(
        Object.entries(isJsonObject(parameters) ? parameters : {}).map(([name, setting]) => [name, String(setting)]),
      ),
    ),
    noted: parseNoted(typeof noted === 'string' ? noted : ''),
    required: new Map(
      Object.entries(isJsonObject(required) ? required : {}).map(([name, setting]) => [name, Number(setting)]),
    ),
    definitions: records(value.definitions).map(parseDefinition),
    waiting: texts(waiting),
    readAtStart: texts(value.readAtStart),
    databases: new Map(owners),
    roles: texts(roles),
    clients: records(value.clients).map(({datname, usename, host}) => ({
      database: text(datname) ?? '',
      user: text(usename) ?? '',
      address: text(host) ?? '',
    })),
    isHealthCheckOpen: value.isHealthCheckOpen === true,
    bytes: typeof bytes === 'number' ? bytes : 0,
    walBytes: typeof value.walBytes === 'number' ? value.walBytes : undefined,
    ...(typeof isSlotLimitSet === 'boolean' && {
      slots: {isLimitSet: isSlotLimitSet, retainedBytes: typeof slotBytes === 'number' ? slotBytes : 0},
    }),
    walSenderSeconds: typeof walSender === 'number' ? walSender / 1000 : undefined,
    follows: typeof follows === 'string' ? follows : undefined,
  };
}
