import type {DatabaseSize, TableSize, TableSizes} from '../cluster/readings/disk/table-sizes.ts';
import type {Container} from '../cluster/snapshot.ts';
import {dockerExec} from '../docker/container-command.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import {programText} from '../programs/program-text.ts';
import type {HostConnection} from '../ssh/host-connection.ts';
import {type JsonObject, number, parseJsonObject, text, texts} from '../text/json.ts';
import {lastErrorMessage} from '../text/last-error.ts';
import {psqlArgv} from './psql-command.ts';

export const databaseSizesQuery = `select jsonb_build_object('name', datname, 'bytes', pg_database_size(oid), 'owner', pg_get_userbyid(datdba)) from pg_database where datallowconn and not datistemplate`;
export const extensionsQuery = `select jsonb_build_object('extensions', jsonb_agg(extname order by extname)) from pg_extension where extname <> 'plpgsql'`;
export const tableSizesQuery = programText('readings/table-sizes.sql');

/** Each database costs a connection, so only the largest ones are visited, and still fewer are measured. */
const [mostVisited, mostMeasured] = [20, 5];
const mostTables = 50;
const deadlineMs = 30_000;
const options =
  '-c default_transaction_read_only=on -c statement_timeout=20s -c lock_timeout=500ms -c jit=off -c search_path=pg_catalog';

type SizedServer = {host: HostConnection; docker: readonly string[]; container: Container; port: number};

/** Reads the sizes once. A database that does not answer only lacks its tables. */
export async function readTableSizes(server: SizedServer, signal: AbortSignal): Promise<Outcome<TableSizes>> {
  const listed = await query(server, 'postgres', [databaseSizesQuery], signal);
  if (!listed.ok) return listed;
  const databases = largestFirst(
    listed.value.map(
      (row): DatabaseSize => ({name: text(row.name) ?? '', bytes: number(row.bytes) ?? 0, owner: text(row.owner)}),
    ),
  );
  const tables: TableSize[] = [];
  for (const [index, database] of databases.slice(0, mostVisited).entries()) {
    const statements = [extensionsQuery, ...(index < mostMeasured ? [tableSizesQuery] : [])];
    const rows = await query(server, database.name, statements, signal);
    if (!rows.ok) continue;
    database.extensions = texts(rows.value[0]?.extensions);
    tables.push(...rows.value.slice(1).map(tableOf));
  }
  return good({databases, tables: largestFirst(tables).slice(0, mostTables)});
}

async function query(
  {host, docker, container: {name, owner}, port}: SizedServer,
  database: string,
  statements: readonly string[],
  signal: AbortSignal,
): Promise<Outcome<readonly JsonObject[]>> {
  const environment = {PGDATABASE: database, PGAPPNAME: 'pgaf', PGCONNECT_TIMEOUT: '10', PGOPTIONS: options};
  const argv = dockerExec(docker, name, psqlArgv({port, statements}), {owner, environment});
  const ran = await host.run(argv, {deadlineMs, signal});
  if (!ran.ok) return ran;
  if (ran.value.exitCode !== 0) return bad('command-failed', lastErrorMessage(ran.value.stderr));
  return good(
    ran.value.stdout
      .split('\n')
      .map(parseJsonObject)
      .filter(row => row !== undefined),
  );
}

function tableOf(row: JsonObject): TableSize {
  return {
    name: text(row.name) ?? '',
    bytes: number(row.bytes) ?? 0,
    vacuumedSeconds: number(row.vacuumed),
    vacuumPercent: number(row.vacuum),
  };
}

function largestFirst<Sized extends {bytes: number}>(all: readonly Sized[]): readonly Sized[] {
  return all.toSorted((one, other) => other.bytes - one.bytes);
}
