import type {Action, Plan, Situation, Step} from '../../actions/action.ts';
import {monitorOf, nodeNamed, primaryOf} from '../../actions/checks/cluster-facts.ts';
import type {ApplicationDatabase} from '../../config/configuration.ts';
import {rotationIsUnderWay} from '../checks/rotation-checks.ts';
import {applicationFileOf, newPasswordOf} from '../files/application.ts';
import {home} from '../files/compose-file.ts';
import {type DesiredCluster, type DesiredContainer, databasesOf, folderOn, hostsOf} from '../files/desired-cluster.ts';
import {mountedPasswordsCommand, passwordFile, passwordFileCommand} from '../files/password-file.ts';
import {
  type FreshSecrets,
  keptSecrets,
  type NextPasswords,
  type Secrets,
  scramVerifier,
  secretsFile,
  secretsFileName,
} from '../files/secrets.ts';
import {writeCommand} from '../files/write-file.ts';
import {applicationFiles, keptPassword} from '../plan/application-steps.ts';
import type {HostSurvey} from '../survey/host/facts.ts';
import {allReported, keeperChange} from './every-keeper.ts';

/** Whether a password rotation is complete, except that some hosts still store the old passwords beside the new ones. */
export function isFinishing(surveys: readonly HostSurvey[]): boolean {
  return !rotationIsUnderWay(surveys) && surveys.some(survey => survey.secrets?.next !== undefined);
}

/**
 * Changes the passwords of the monitor and of replication without a restart: open connections stay, and new ones read ~/.pgpass. The new passwords
 * are stored on the hosts before they are used. A role has only one password, so the keepers cannot reach the monitor for a few seconds, until they
 * get the new one. That causes no failover, because the monitor still reaches their PostgreSQL (R11).
 */
export function rotation(
  cluster: DesiredCluster,
  surveys: readonly HostSurvey[],
  fresh: FreshSecrets,
  random: (bytes: number) => Buffer,
): Action {
  const resumes = rotationIsUnderWay(surveys);
  return keeperChange(
    {
      id: 'bootstrap-rotate-passwords',
      usage: 'bootstrap --rotate-passwords',
      title: 'New passwords',
      help: 'change the passwords of the monitor and of replication without downtime',
      tier: 'service',
    },
    cluster,
    situation => plan(cluster, stepsOf(situation, cluster, surveys, fresh, random)),
    primary => `${primary} and its standbys use the new passwords`,
    {resumes, title: resumes ? 'New passwords, resumed' : undefined},
  );
}

function plan({formation, name, settings}: DesiredCluster, steps: readonly Step[]): Plan {
  return {
    meaning: [
      `the roles autoctl_node and pgautofailover_replicator of ${formation} get new passwords; writes continue`,
      'nothing restarts; for some seconds the nodes cannot report to the monitor',
      'whoever else connects to the monitor as autoctl_node needs the new password',
      ...databasesOf(settings).map(
        database =>
          `the password of ${database.user} changes too, if it is kept in ${applicationFileOf(settings, database)}: the application has to read it there again; open connections stay`,
      ),
      'to resume after an interruption: the same command',
    ],
    steps,
    confirmation: name,
    usualSeconds: 15,
    budgetSeconds: 300,
  };
}

function stepsOf(
  situation: Situation,
  cluster: DesiredCluster,
  surveys: readonly HostSurvey[],
  fresh: FreshSecrets,
  random: (bytes: number) => Buffer,
): readonly Step[] {
  const reading = monitorOf(situation);
  const kept = keptSecrets(surveys.map(survey => survey.secrets));
  const primaryName = reading === undefined ? undefined : primaryOf(reading)?.name;
  const primary = cluster.nodes.find(node => node.container === primaryName);
  if (kept === undefined || primary === undefined) return [];
  const {next = newPasswords(cluster, surveys, fresh), ...old} = kept;
  const {monitorPassword, replicationPassword, applicationPassword} = next;
  const registered = cluster.nodes.filter(node => nodeNamed(situation, node.container) !== undefined);
  const docker = (host: string) => situation.docker.get(host) ?? ['docker'];
  const inContainer = ({host, container}: DesiredContainer, argv: readonly string[]) => ({
    host,
    argv: [...docker(host), 'exec', '-i', container, ...argv],
  });
  const role = (of: DesiredContainer, database: string, name: string, password: string): Step => ({
    ...inContainer(of, ['psql', '-X', '-q', '-v', 'ON_ERROR_STOP=1', '-p', String(of.port), '-d', database]),
    input: `alter role ${name} password '${scramVerifier(password, random(16))}';\n`,
    title: `the new password of ${name}`,
  });
  return [
    ...hostsOf(cluster)
      .filter(host => surveys.find(survey => survey.host === host)?.secrets?.next === undefined)
      .map(host => writeSecrets(cluster, host, {...old, next}, 'keep the new passwords beside those in use')),
    role(cluster.monitor, 'pg_auto_failover', 'autoctl_node', monitorPassword),
    role(primary, 'postgres', 'pgautofailover_replicator', replicationPassword),
    // The monitor's ~/.pgpass serves clients from outside. A keeper is silent until it has the new passwords, so only the last step waits.
    ...[cluster.monitor, ...registered].map((each, index) => ({
      ...inContainer(each, passwordFileCommand(next)),
      input: passwordFile(next),
      title: `${each.container} uses the new passwords`,
      ...(index === registered.length ? {until: allReported} : {}),
    })),
    ...registered
      .filter(node => node !== primary)
      .map(node => ({
        ...inContainer(node, ['psql', '-X', '-A', '-t', '-c', 'select 1', replicatorAt(primary)]),
        title: `${node.container} may connect to ${primary.container} with the new password`,
      })),
    ...keptDatabases(cluster, surveys).flatMap(database => {
      if (applicationPassword === undefined) return [];
      const password = newPasswordOf(cluster.settings, database.user, {...next, applicationPassword});
      return [
        role(primary, 'postgres', database.user, password),
        ...applicationFiles(cluster, database, [], password).steps.map(({host, path, content}) => ({
          host,
          argv: writeCommand(path, content, '077'),
          input: content,
          title: `the application finds its new password in ${applicationFileOf(cluster.settings, database)}`,
        })),
      ];
    }),
    ...hostsOf(cluster).flatMap(host => [
      {
        host,
        argv: mountedPasswordsCommand(cluster, host, next, docker(host), home),
        input: passwordFile(next),
        title: 'new containers will use the new passwords',
      },
      writeSecrets(cluster, host, {monitorPassword, replicationPassword}, 'keep only the new passwords'),
    ]),
  ];
}

function newPasswords(
  cluster: DesiredCluster,
  surveys: readonly HostSurvey[],
  {applicationPassword, ...fresh}: FreshSecrets,
): NextPasswords {
  return keptDatabases(cluster, surveys).length > 0 ? {...fresh, applicationPassword} : fresh;
}

/** The databases whose password is stored on the hosts. A password that somebody else manages is not changed. */
function keptDatabases(cluster: DesiredCluster, surveys: readonly HostSurvey[]): readonly ApplicationDatabase[] {
  return databasesOf(cluster.settings).filter(database => keptPassword(cluster, database, surveys) !== undefined);
}

/** The connection string with which a standby reaches the primary. The password comes from ~/.pgpass. */
function replicatorAt({address, port}: DesiredContainer): string {
  return `host=${address} port=${port} user=pgautofailover_replicator dbname=postgres sslmode=prefer`;
}

function writeSecrets(cluster: DesiredCluster, host: string, secrets: Secrets, title: string): Step {
  const input = secretsFile(secrets);
  return {host, argv: writeCommand(`${folderOn(cluster, host)}/${secretsFileName}`, input, '077'), input, title};
}
