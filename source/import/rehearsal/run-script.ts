import * as z from 'zod';
import {librariesIn} from '../../bootstrap/files/extensions.ts';
import {giveUp, psqlProgram, type SqlSession, withPsql} from '../../exec/psql-session.ts';
import {programText} from '../../programs/program-text.ts';
import {checkedPipe} from '../../text/checked-pipe.ts';
import {identifier, literal} from '../../text/quoting.ts';
import {fewNames} from '../../text/words.ts';
import type {ImportTarget} from '../import-target.ts';
import {type SourceServer, scriptFile} from '../source/opened-source.ts';
import {readContents} from '../tables.ts';
import {clientOf, type ImportWorkplace, linesOf, type ProgramPlace, sed, shell} from '../workplace.ts';
import {dumpOwner, type SourceRole} from './roles.ts';
import {type RefusedStatement, refusedStatements, type ScriptFacts, scriptFacts} from './script-facts.ts';

const superuser = 'pgaf_rehearsal';
/** The database for a script that creates none. */
const usualDatabase = 'pgaf_dump';

/** The programs of the rehearsal's server, connected as its superuser. */
export function rehearsalPlace({temporary}: ImportWorkplace): ProgramPlace {
  return argv => temporary(shell(`export PGHOST="$PWD" PGPORT=5432 PGUSER=${superuser}; exec "$@"`, ...argv));
}

export function inRehearsal<Value>(
  workplace: ImportWorkplace,
  database: string,
  work: (psql: SqlSession) => Promise<Value>,
): Promise<Value> {
  return withPsql(clientOf(workplace, rehearsalPlace(workplace), database)(psqlProgram), async psql => {
    // No event trigger of the dump fires.
    await psql.run('set session_replication_role = replica');
    return work(psql);
  });
}

export async function scanScript(workplace: ImportWorkplace): Promise<ScriptFacts> {
  const scan = workplace.temporary(
    shell(checkedPipe('"$@"', 'uniq'), ...sed(programText('import/scan.sed'), '-n', scriptFile)),
  );
  return scriptFacts(await linesOf(workplace, scan));
}

/** The database that a script has filled. `hasName`: the script has created it, with its collation and settings. */
export type LoadedScript = {database: string; hasName: boolean; refused: readonly RefusedStatement[]};

/** Runs the script on an empty server of the nodes' version, where it can harm nothing. */
export async function runScript(
  workplace: ImportWorkplace,
  facts: ScriptFacts,
  server: SourceServer | undefined,
  target: ImportTarget,
): Promise<LoadedScript> {
  const first = facts.databases[0] ?? usualDatabase;
  const settings = [
    `shared_preload_libraries = ${literal(librariesIn(target.preload).join(','))}`,
    `cron.database_name = ${literal(first)}`,
  ];
  const start = shell(programText('import/start-server.sh'), superuser);
  await linesOf(workplace, workplace.temporary(start), `${settings.join('\n')}\n`);
  const locale = `encoding ${literal(target.encoding)} lc_collate ${literal(target.collation)} lc_ctype ${literal(target.characterType)}`;
  await inRehearsal(workplace, 'template1', async psql => {
    await psql.run(
      `create role ${dumpOwner} superuser login`,
      `create database ${usualDatabase} template template0 ${locale}`,
      ...(facts.databases.includes('postgres') ? ['drop database postgres'] : []),
    );
    // A word that is no role may fail.
    await psql.attempt(roleStatements(server?.roles ?? facts.roles.map(assumedRole)));
  });
  const rewriting = target.major < 17 ? programText('import/before-17.sed') : '';
  const psql = `psql -Xq --echo-errors -v VERBOSITY=terse -U ${dumpOwner} -d ${usualDatabase} -f - >/dev/null 2>errors`;
  const running = `${checkedPipe('"$@"', psql)} || echo 'psql:-:0: error: psql has ended early' >>errors
rm -f ${scriptFile} 2>/dev/null
LC_ALL=C grep -m 200000 -aE '^psql:[^:]*:[0-9]+: (ERROR|STATEMENT|FATAL|error):' errors >refused
LC_ALL=C cut -c -500 refused`;
  const refused = refusedStatements(
    await linesOf(workplace, rehearsalPlace(workplace)(shell(running, ...sed(rewriting, scriptFile)))),
  );
  const lost = refused.find(({losesRows}) => losesRows);
  if (lost !== undefined) giveUp(formatLoss(refused[0] ?? lost));
  const database = await filledDatabase(workplace, target.name, refused);
  return {database, hasName: database !== usualDatabase, refused};
}

/** A dump names roles, and says nothing about them. */
function assumedRole(name: string): SourceRole {
  const isSuperuser = name === 'postgres';
  return {name, canLogin: true, isSuperuser, bypassesPolicies: false, inherits: true, memberOf: [], settings: []};
}

function roleStatements(roles: readonly SourceRole[]): readonly string[] {
  const flag = (isOn: boolean, word: string) => (isOn ? word : `no${word}`);
  return [
    ...roles.map(
      ({name, canLogin, isSuperuser, bypassesPolicies, inherits}) =>
        `create role ${identifier(name)} ${flag(canLogin, 'login')} ${flag(isSuperuser, 'superuser')} ${flag(bypassesPolicies, 'bypassrls')} ${flag(inherits, 'inherit')}`,
    ),
    ...roles.flatMap(({name, memberOf}) => memberOf.map(group => `grant ${identifier(group)} to ${identifier(name)}`)),
    ...roles.flatMap(({name, settings}) => storingSettings('0', roleId(name), settings)),
  ];
}

export function roleId(name: string): string {
  return `(select oid from pg_roles where rolname = ${literal(name)})`;
}

/** Writes the catalog, because ALTER ... SET needs another quoting for each kind of setting. pg_dump knows them. */
export function storingSettings(database: string, role: string, settings: readonly string[]): readonly string[] {
  const list = settings.map(literal).join(', ');
  return [
    `delete from pg_db_role_setting where setdatabase = ${database} and setrole = ${role}`,
    ...(list === '' ? [] : [`insert into pg_db_role_setting values (${database}, ${role}, array[${list}])`]),
  ];
}

function formatLoss(refused: RefusedStatement): string {
  const locale = /^invalid (?:locale name|LC_\w+ locale name): "(.*)"/.exec(refused.error)?.[1];
  return locale === undefined
    ? `the source cannot be loaded: ${formatRefused(refused)}`
    : `the nodes lack the source's locale ${locale}, so text would sort differently: set \`bootstrap.locale\` to it, and run \`pgaf update\``;
}

/** The beginning of a statement names its object. The rest of an INSERT has row data. */
export function formatRefused({statement, error}: RefusedStatement): string {
  const start = statement.replace(/ ?(\(| AS\b| VALUES\b| WITH\b|;).*/i, '').slice(0, 70);
  return start === '' ? error : `${start} (${error})`;
}

async function filledDatabase(
  workplace: ImportWorkplace,
  wanted: string,
  [refused]: readonly RefusedStatement[],
): Promise<string> {
  const names = await inRehearsal(workplace, 'template1', psql =>
    psql.json(z.array(z.string()), "select json_agg(datname) from pg_database where datname !~ '^template[01]$'"),
  );
  const contents = await Promise.all(names.map(name => inRehearsal(workplace, name, readContents)));
  const filled = names.filter((_, index) => contents[index]?.some(each => !each.startsWith('setting ')));
  const [only, other] = filled.includes(wanted) ? [wanted] : filled;
  if (other !== undefined)
    giveUp(`the dump has the databases ${fewNames(filled)}: dump one with pg_dump, or choose it with --database`);
  return (
    only ?? giveUp(refused ? `this is no dump of PostgreSQL: ${formatRefused(refused)}` : 'the source has no tables')
  );
}
