import * as z from 'zod';
import {databaseScript} from '../../bootstrap/files/application.ts';
import {importStagingName} from '../../cluster/planned-work.ts';
import {inDatabase} from '../../exec/in-database.ts';
import {type SqlSession, valueOrThrow} from '../../exec/psql-session.ts';
import {shownName} from '../../postgres/table-names.ts';
import {programText} from '../../programs/program-text.ts';
import {identifier, literal, plainIdentifier} from '../../text/quoting.ts';
import type {ImportTarget} from '../import-target.ts';
import {type OpenedSource, type SourceServer, sortingQuery} from '../source/opened-source.ts';
import {type DumpedTable, readDumpedTables, type TableName, without} from '../tables.ts';
import {type ImportWorkplace, linesOf} from '../workplace.ts';
import {type CronJob, schedulingStatements, takeCronJobs} from './cron-jobs.ts';
import {
  applicationRole,
  dumpOwner,
  importedRoleComment,
  planRoles,
  type RolePlan,
  type RoleRights,
  roleRights,
} from './roles.ts';
import {formatRefused, inRehearsal, rehearsalPlace, roleId, runScript, storingSettings} from './run-script.ts';
import type {ScriptFacts} from './script-facts.ts';
import {differingSettings, mergedSettings, renamedSettings, valueIn} from './settings.ts';

/** The new database as it will be, on the rehearsal's server under `importStagingName`, without the rows that go straight to the primary. */
export type RehearsedImport = {
  /** The role whose place the application's user takes. */
  application: RoleRights;
  roles: RolePlan;
  tables: readonly DumpedTable[];
  /** Tables and sequences of the source that the new database lacks. */
  leftOut: readonly TableName[];
  bytes: number;
  /** Whether the source has told its collation and settings. */
  hasSettings: boolean;
  collation: string;
  /** Absent if it is that of the cluster. */
  timeZone: string | undefined;
  extensions: readonly string[];
  /** Statements for the database once it has its name. */
  finishing: readonly string[];
  /** What cannot be kept, each by its name and with the reason. */
  losses: readonly string[];
};

export type RehearsalRequest = {
  source: OpenedSource;
  facts: ScriptFacts;
  target: ImportTarget;
  /** The application's role in the source, if the user has named it. */
  role: string | undefined;
};

const here = '(select oid from pg_database where datname = current_database())';

/** Loads the source's schema on a temporary server, and adapts it to the cluster. Whatever fails there would fail on the primary. */
export async function rehearse(workplace: ImportWorkplace, request: RehearsalRequest): Promise<RehearsedImport> {
  const {source, facts, target} = request;
  const {database, hasName, refused} = await runScript(workplace, facts, source.server, target);
  const rehearsal = await inRehearsal(workplace, database, async psql => {
    const extensions = await psql.run("select extname from pg_extension where extname <> 'plpgsql' order by 1");
    const cron = extensions.includes('pg_cron') ? await takeCronJobs(psql) : {jobs: [], lost: []};
    const hasCron = target.cronDatabase === target.name;
    const isOwn = (job: CronJob) => hasCron && job.database === (hasName ? database : cron.jobs[0]?.database);
    const demoted = await mergeSuperusers(psql, request.role ?? target.user);
    const all = await psql.json(z.array(roleRights), programText('import/roles.sql'));
    const application = valueOrThrow(
      applicationRole(all, {user: target.user, given: request.role, login: source.server?.login}),
    );
    const comment = importedRoleComment(target.name);
    const [policies] = await psql.run('select count(*) from pg_class where relrowsecurity');
    const roles = planRoles(all, application, {
      keepsBypass: policies !== '0' && (source.server !== undefined || !application.isSuperuser),
      database: target.name,
      user: target.user,
      taken: target.roles.map(({name}) => name),
      own: target.roles.filter(each => each.comment === comment || each.name === target.reader).map(({name}) => name),
    });
    const ofRole = await lossesOfRole(psql, application, request);
    const settings = await keepSettings(psql, application, roles, request);
    await giveRoles(psql, all, roles, target, database);
    const tables = await readDumpedTables(psql);
    const leftOut = without(source.rows?.tables ?? [], tables);
    const lostTables = leftOut.filter(({schema}) => schema !== 'cron').map(shownName);
    const losses = [
      ...refused.map(formatRefused),
      ...(lostTables.length === 0 ? [] : [`the rows of ${lostTables.join(', ')}`]),
      ...ofRole,
      ...demoted.filter(name => roles.names.has(name)).map(name => `the membership of ${name} in a superuser`),
      ...settings.losses,
      ...(await keepSorting(psql, source.server)),
      ...(await dropSubscriptions(psql)),
      ...cron.lost,
      ...cron.jobs
        .filter(job => !isOwn(job))
        .map(job => `the pg_cron job ${job.jobid} (here pg_cron runs only in ${target.cronDatabase})`),
    ];
    const created = [...new Set([...target.extensions, ...extensions.filter(name => name === 'pg_cron' && hasCron)])];
    const [bytes, collation = ''] = await psql.runAll([
      'select pg_database_size(current_database())',
      `select coalesce(to_json(d)->>'datlocale', to_json(d)->>'daticulocale', datcollate) from pg_database d where oid = ${here}`,
    ]);
    return {
      application,
      roles,
      tables: tables.filter(({isSequence}) => !isSequence),
      leftOut,
      bytes: Math.max(Number(bytes), (source.server ? 0 : Number(bytes)) + (source.rows?.bytes ?? 0)),
      hasSettings: hasName,
      collation,
      timeZone: settings.timeZone,
      extensions,
      finishing: [
        'set search_path = public',
        ...created.map(name => `create extension if not exists ${identifier(name)} cascade`),
        'set search_path = pg_catalog',
        ...(created.includes('pg_cron') ? [`grant usage on schema cron to ${identifier(target.user)}`] : []),
        ...schedulingStatements(cron.jobs.filter(isOwn), roles.names, target.user),
      ],
      losses,
    };
  });
  await inRehearsal(workplace, 'template1', psql =>
    psql.run(
      `alter database ${identifier(database)} is_template false connection limit -1`,
      `alter database ${identifier(database)} rename to ${importStagingName}`,
    ),
  );
  if (target.reader !== undefined) {
    const granting = databaseScript(
      {name: importStagingName, user: target.reader, readsFor: target.user, from: []},
      '',
      '',
    );
    await linesOf(workplace, rehearsalPlace(workplace)(inDatabase(importStagingName)), granting);
  }
  return rehearsal;
}

/**
 * The cluster gets no superuser. One role takes the objects of all, and `preferred` if it is one. Returns the other roles that were members of a
 * superuser, and no longer are.
 */
async function mergeSuperusers(psql: SqlSession, preferred: string): Promise<readonly string[]> {
  const memberships =
    'from pg_auth_members join pg_roles g on g.oid = roleid and g.rolsuper join pg_roles m on m.oid = member';
  const members = await psql.run(`select distinct m.rolname ${memberships} where not m.rolsuper`);
  await psql.runAll(await psql.run(`select format('revoke %I from %I cascade', g.rolname, m.rolname) ${memberships}`));
  const [first, ...others] = await psql.run(`select quote_ident(rolname) from pg_roles r where rolsuper
    and (rolname = ${literal(preferred)} or exists (select from pg_shdepend where refobjid = r.oid and deptype = 'o' and dbid = ${here}))
    order by rolname <> ${literal(preferred)}, rolname = '${dumpOwner}', rolname`);
  if (others.length > 0) await psql.run(`reassign owned by ${others.join(', ')} to ${first}`);
  return members;
}

/** The ways in which the application's user cannot take the place of its role. */
async function lossesOfRole(psql: SqlSession, role: RoleRights, {source, target, role: given}: RehearsalRequest) {
  const byName = await psql.run(
    "select distinct tablename from pg_policies where concat(qual, with_check) ~* 'current_user|current_role|session_user'",
  );
  const bypassed = await psql.run(
    `select relname from pg_class where relrowsecurity and not relforcerowsecurity and relowner = ${roleId(dumpOwner)} and relacl is null`,
  );
  const global = role.owns ? [] : role.memberOf.filter(name => /^pg_(read|write)_all_data$/.test(name));
  const isRenamed = ![target.user, 'public', dumpOwner].includes(role.name);
  return [
    ...(isRenamed && byName.length > 0
      ? [
          `the policies of ${byName.join(', ')} (they ask for the user's name, which is ${target.user} instead of ${role.name})`,
        ]
      : []),
    ...(source.server === undefined && given === undefined && role.name === dumpOwner && bypassed.length > 0
      ? [`the row security of ${bypassed.join(', ')} (the dump has no owners and grants, and an owner sees every row)`]
      : []),
    ...global.map(name => `the membership of ${role.name} in ${name} (it would apply to every database)`),
  ];
}

/** Stores the settings of the source's server and of the application's role in the database. */
async function keepSettings(psql: SqlSession, role: RoleRights, {names}: RolePlan, {source, target}: RehearsalRequest) {
  const own = await psql.json(
    z.array(z.string()),
    `select to_json(array(select unnest(setconfig) from pg_db_role_setting where setdatabase = ${here} and setrole = 0))`,
  );
  const ofServer = differingSettings(source.server?.settings ?? [], target.settings);
  const tried = await psql.attempt([
    'begin',
    ...ofServer.map(
      each => `select set_config(split_part(${literal(each)}, '=', 1), substring(${literal(each)} from '=(.*)'), true)`,
    ),
    'rollback',
  ]);
  const errors = ofServer.map((_, index) => tried[index + 1]?.error?.message);
  const ofDatabase = mergedSettings([...ofServer.filter((_, index) => errors[index] === undefined), ...own]);
  const effective = [...target.settings, ...ofDatabase];
  const [schemas] = await psql.run(`select count(*) from pg_namespace where nspname = ${literal(role.name)}`);
  const ownSchema = {name: plainIdentifier(role.name), searchPath: valueIn(effective, 'search_path') ?? ''};
  const ofRole = renamedSettings(role.settings, names, schemas === '0' ? undefined : ownSchema);
  await psql.run(
    ...storingSettings(here, '0', ofDatabase),
    ...(names.has(role.name) ? storingSettings(here, roleId(role.name), ofRole) : []),
  );
  return {
    timeZone: valueIn([...ofDatabase, ...ofRole], 'TimeZone'),
    losses: ofServer.flatMap((each, index) =>
      errors[index] === undefined ? [] : `the setting ${each} (${errors[index]})`,
    ),
  };
}

/** Gives the roles their names in the cluster, so that the rehearsal's dump has those. */
async function giveRoles(
  psql: SqlSession,
  all: readonly RoleRights[],
  {names}: RolePlan,
  {user, superuser}: ImportTarget,
  database: string,
): Promise<void> {
  const roles = all.map(({name}) => name).filter(name => name !== 'public');
  const parked = (name: string) => `pgaf_parked_${roles.indexOf(name)}`;
  const toSuperuser = (kind: string, name: string, catalog: string) =>
    `select format('alter ${kind} %I owner to %I', ${name}, ${literal(superuser)}) from ${catalog}`;
  await psql.run(
    ...roles.map(name => `alter role ${identifier(name)} rename to ${parked(name)}`),
    ...[...names].map(([old, name]) => `alter role ${parked(old)} rename to ${identifier(name)}`),
    ...(names.values().some(name => name === user) ? [] : [`create role ${identifier(user)}`]),
    `create role ${identifier(superuser)} superuser`,
    `alter database ${identifier(database)} owner to ${identifier(user)}`,
    "delete from pg_db_role_setting where setrole in (select oid from pg_roles where starts_with(rolname, 'pgaf_parked_'))",
  );
  await psql.runAll(
    await psql.runAll([
      toSuperuser('event trigger', 'evtname', 'pg_event_trigger'),
      toSuperuser('foreign data wrapper', 'fdwname', 'pg_foreign_data_wrapper'),
    ]),
  );
}

/** A locale's name does not prove its order: Alpine's C library sorts by code point under any name. */
async function keepSorting(psql: SqlSession, server: SourceServer | undefined): Promise<readonly string[]> {
  const [usual, byCodePoint] = await psql.runAll([sortingQuery(), sortingQuery('collate "C"')]);
  if (server === undefined || server.sorting === usual) return [];
  if (server.sorting !== byCodePoint) return ['the order of text (the source has another C library)'];
  await psql.run(`update pg_database set datcollate = 'C', datcollversion = null where oid = ${here}`);
  return [];
}

/** Two subscribers would share one slot of the publisher. */
async function dropSubscriptions(psql: SqlSession): Promise<readonly string[]> {
  const names = await psql.run(`select quote_ident(subname) from pg_subscription where subdbid = ${here}`);
  await psql.runAll(
    names.flatMap(name => [`alter subscription ${name} set (slot_name = none)`, `drop subscription ${name}`]),
  );
  return names.map(name => `the subscription ${name} (create it again afterwards)`);
}
