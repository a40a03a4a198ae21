import type {ApplicationDatabase} from '../../../config/configuration.ts';
import {dockerOn} from '../../../docker/container-command.ts';
import {psqlIn} from '../../../postgres/psql-command.ts';
import {
  applicationFile,
  applicationFileOf,
  applicationPassword,
  applicationValue,
  newPasswordOf,
} from '../../files/application.ts';
import {
  type DesiredCluster,
  type DesiredNode,
  folderOn,
  hostsOf,
  isOwner,
  loginsOf,
} from '../../files/desired-cluster.ts';
import {accessIn, linesIn} from '../../files/pg-hba.ts';
import type {FreshSecrets} from '../../files/secrets.ts';
import type {HostSurvey} from '../../survey/host/facts.ts';
import type {BootstrapStep} from '../step.ts';
import {isCreatedByPlan, type PlanPart, type SurveyedServers, serverSurveyOf} from './server-steps.ts';

type ApplicationFileStep = BootstrapStep & {kind: 'application'};

/** The steps that create the applications' databases and users on the primary, and write their connection files on every host. */
export function databaseSteps(
  cluster: DesiredCluster,
  primary: DesiredNode,
  found: SurveyedServers,
  fresh: FreshSecrets,
): PlanPart {
  const exists: string[] = [];
  const steps: BootstrapStep[] = [];
  const server = serverSurveyOf(found, primary);
  // Only a running server can tell whether existing data has the user, so that is planned once the server runs.
  const hasData = found.surveys.find(({host}) => host === primary.host)?.volumes.get(primary.container)?.hasData;
  if (server === undefined && (hasData === true || !isCreatedByPlan(cluster, primary, found))) return {exists, steps};
  for (const database of loginsOf(cluster.settings)) {
    const hasUser = server?.roles.includes(database.user) === true;
    const kept = keptPassword(cluster, database, found.surveys);
    const password = kept ?? newPasswordOf(cluster.settings, database.user, fresh);
    // Somebody else set this user's password, so the bootstrap does not change it.
    if (hasUser && kept === undefined) exists.push(`user ${database.user}, whose password is kept elsewhere`);
    else {
      const files = applicationFiles(cluster, database, found.surveys, password);
      exists.push(...files.exists);
      steps.push(...files.steps);
    }
    const owner = server?.databases.get(database.name);
    // A role may exist before it becomes a further login of this database. Its line in pg_hba.conf shows that it is one.
    const isAdmitted = linesIn(server?.hba ?? '')
      .map(accessIn)
      .some(each => each?.name === database.name && each.user === database.user);
    if (hasUser && owner !== undefined && !owner.isSuperuser && (isOwner(database) || isAdmitted))
      exists.push(
        isOwner(database)
          ? `database ${database.name} of ${owner.owner}`
          : `${database.readsFor ? 'reader' : 'login'} ${database.user} of ${database.name}`,
      );
    else {
      const argv = psqlIn(dockerOn(found.docker, primary.host), primary, 'postgres');
      const later = server === undefined ? {} : {later: true};
      steps.push({kind: 'database', host: primary.host, argv, database, password, ...later});
    }
  }
  return {exists, steps};
}

/** The steps that update the applications' connection files. Only databases whose password a bootstrap has stored are included. */
export function applicationFileSteps(
  cluster: DesiredCluster,
  surveys: readonly HostSurvey[],
): readonly ApplicationFileStep[] {
  return loginsOf(cluster.settings).flatMap(database => {
    const kept = keptPassword(cluster, database, surveys);
    return kept === undefined ? [] : applicationFiles(cluster, database, surveys, kept).steps;
  });
}

/** The steps that write a database's connection file with this password on every host. */
export function applicationFiles(
  cluster: DesiredCluster,
  database: ApplicationDatabase,
  surveys: readonly HostSurvey[],
  password: string,
): {exists: readonly string[]; steps: readonly ApplicationFileStep[]} {
  const name = applicationFileOf(cluster.settings, database);
  const content = applicationFile(cluster, database, password);
  const files = hostsOf(cluster).map(host => ({
    host,
    path: `${folderOn(cluster, host)}/${name}`,
    before: surveys.find(survey => survey.host === host)?.applications.get(name) ?? '',
  }));
  return {
    exists: files.filter(({before}) => before === content).map(({host, path}) => `${host}: ${path}`),
    steps: files
      .filter(({before}) => before !== content)
      .map(({host, path, before}) => ({
        kind: 'application',
        host,
        path,
        content,
        ...(applicationPassword(before) === password && {keepsPassword: true}),
      })),
  };
}

/**
 * The stored password of a database's user. It comes from the database's own file, unless that file now belongs to another application, or from
 * another file with the same user.
 */
export function keptPassword(
  {settings}: DesiredCluster,
  database: ApplicationDatabase,
  surveys: readonly HostSurvey[],
): string | undefined {
  const userIn = (text: string) => applicationValue(text, 'PGUSER');
  const own = surveys.flatMap(({applications}) => applications.get(applicationFileOf(settings, database)) ?? []);
  const all = surveys.flatMap(({applications}) => [...applications.values()]);
  const texts = [
    ...[...own, ...all].filter(text => userIn(text) === database.user),
    ...own.filter(text => loginsOf(settings).every(({user}) => user !== userIn(text))),
  ];
  return texts.flatMap(text => applicationPassword(text) ?? [])[0];
}
