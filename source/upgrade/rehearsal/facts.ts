import {stanzaIn} from '../../bootstrap/files/archive-files.ts';
import {connectedArgv, type NodeContainer} from '../../exec/node-session.ts';
import {runProgram} from '../../exec/program.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {psqlArgv} from '../../postgres/psql-command.ts';
import {number, parseJsonObject, text, texts} from '../../text/json.ts';
import {literal} from '../../text/quoting.ts';

/** What the primary knows, and a copy of a standby does not. `settings` are lines of postgresql.conf. */
export type PrimaryFacts = {
  systemIdentifier: string;
  major: number;
  superuser: string;
  bytes: number;
  settings: string;
  slots: readonly string[];
  prepared: readonly string[];
  subscriptions: readonly string[];
  tablespaces: readonly string[];
  /** Empty unless the WAL is archived. */
  archiveCommand: string;
};

const query = String.raw`select json_build_object(
  'system', (select system_identifier::text from pg_control_system()),
  'major', current_setting('server_version_num')::int / 10000,
  'superuser', (select rolname from pg_roles where oid = 10),
  'bytes', (select sum(pg_database_size(oid)) from pg_database),
  'settings', (select json_agg(format('%s = ''%s''', name, replace(replace(setting, E'\\', E'\\\\'), '''', '''''')) order by seqno) from pg_file_settings
    where name !~* '^(data_directory|hba_file|ident_file|external_pid_file|primary_.*|recovery_target.*|restore_command)$'),
  'slots', (select json_agg(slot_name) from pg_replication_slots where not temporary and slot_name !~ '^pgautofailover_standby_'),
  'prepared', (select json_agg(gid) from pg_prepared_xacts),
  'subscriptions', (select json_agg(subname) from pg_subscription),
  'tablespaces', (select json_agg(spcname) from pg_tablespace where oid >= 16384),
  'archive', case when current_setting('archive_mode') <> 'off' then current_setting('archive_command') end)::jsonb`;

export async function readFacts(primary: NodeContainer, signal: AbortSignal): Promise<Outcome<PrimaryFacts>> {
  const argv = connectedArgv(primary, psqlArgv({statements: [query]}));
  let answer = '';
  const ended = await runProgram(
    primary.host,
    {container: primary.node.container, argv, afterLoss: ['true']},
    signal,
    line => (answer += line),
  );
  if (!ended.ok) return ended;
  const row = parseJsonObject(answer);
  if (row === undefined) return bad('query', `${primary.node.node} did not describe its data`);
  return good({
    systemIdentifier: text(row.system) ?? '',
    major: number(row.major) ?? 0,
    superuser: text(row.superuser) ?? '',
    bytes: number(row.bytes) ?? 0,
    settings: `${texts(row.settings).join('\n')}\n`,
    slots: texts(row.slots),
    prepared: texts(row.prepared),
    subscriptions: texts(row.subscriptions),
    tablespaces: texts(row.tablespaces),
    archiveCommand: text(row.archive) ?? '',
  });
}

/** What an upgrade would lose or break, each with its fix. */
export function obstaclesIn({
  slots,
  prepared,
  subscriptions,
  tablespaces,
  archiveCommand,
}: PrimaryFacts): readonly string[] {
  const isOthers = archiveCommand !== '' && stanzaIn(archiveCommand) === undefined;
  return [
    ...slots.map(
      name =>
        `the replication slot ${name} would be lost: let its reader catch up, then run select pg_drop_replication_slot(${literal(name)})`,
    ),
    ...prepared.map(
      name => `the transaction ${literal(name)} is prepared: end it with COMMIT PREPARED or ROLLBACK PREPARED`,
    ),
    ...subscriptions.map(
      name => `the subscription ${name} would lose its position: drop it, and create it again afterwards`,
    ),
    ...tablespaces.map(
      name => `pgaf cannot upgrade the tablespace ${name}: move its tables to pg_default, and drop it`,
    ),
    ...(isOthers
      ? [
          'your own archive_command would mix the WAL of two versions: use `backup.archive` in its place, or turn archiving off until afterwards',
        ]
      : []),
  ];
}
