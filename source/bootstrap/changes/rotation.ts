import type {Action, CommandStep, Plan, Situation, Step} from '../../actions/action.ts';
import {nodeNamed} from '../../actions/checks/cluster-facts.ts';
import {routerRole} from '../../cluster/readings/containers/router-reading.ts';
import type {ApplicationDatabase} from '../../config/configuration.ts';
import {dockerExec, dockerOn} from '../../docker/container-command.ts';
import {uriHost} from '../../monitor/connection/connection-string.ts';
import {psqlArgv} from '../../postgres/psql-command.ts';
import {rotationIsUnfinished} from '../checks/rotation-checks.ts';
import {newPasswordOf} from '../files/application.ts';
import {sslParameters} from '../files/certificates.ts';
import {home} from '../files/compose-file.ts';
import {type DesiredCluster, type DesiredContainer, folderOn, hostsOf, loginsOf} from '../files/desired-cluster.ts';
import {withBinding} from '../files/monitor-address.ts';
import {mountedPasswordsCommand, passwordFile, passwordFileCommand} from '../files/password-file.ts';
import {
  type FreshSecrets,
  internalVerifier,
  keptSecrets,
  type NextPasswords,
  type Secrets,
  secretsFile,
  secretsFileName,
} from '../files/secrets.ts';
import {writeCommand} from '../files/write-file.ts';
import {keptPassword} from '../plan/steps/application-steps.ts';
import {routerPasswordSteps} from '../plan/steps/router-steps.ts';
import type {HostSurvey} from '../survey/host/facts.ts';
import {
  formatConnectionHint,
  lockOutWarning,
  newPasswordSteps,
  primaryIn,
  rolePasswordStep,
  usersOf,
} from './application-password.ts';
import {allReported, keeperChange} from './reconfigure-keepers.ts';

/** Whether a password rotation is complete, except that some hosts still store the old passwords beside the new ones. */
export function isFinishing(surveys: readonly HostSurvey[]): boolean {
  return !rotationIsUnfinished(surveys) && surveys.some(survey => survey.secrets?.next !== undefined);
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
  {keepsApplications = false}: {keepsApplications?: boolean} = {},
): Action {
  const resumes = rotationIsUnfinished(surveys);
  const kept = keptSecrets(surveys.map(survey => survey.secrets));
  const stored = keptDatabases(cluster, surveys);
  const {applicationPassword: _, ...ofCluster} = fresh;
  // An interrupted change continues with the passwords that it has stored.
  const next: NextPasswords = kept?.next ?? (keepsApplications || stored.length === 0 ? ofCluster : fresh);
  const changing = next.applicationPassword === undefined ? [] : stored;
  const action = keeperChange(
    {
      id: 'bootstrap-rotate-passwords',
      usage: 'change-passwords',
      title: 'New passwords',
      help: 'change all passwords of the cluster and of the applications',
      tier: 'service',
    },
    cluster,
    situation =>
      plan(cluster, changing, kept === undefined ? [] : stepsOf(situation, cluster, surveys, {...kept, next}, random)),
    primary =>
      `${primary} and its standbys use the new passwords${changing.length === 0 ? '' : `. ${formatConnectionHint(cluster, changing)}`}`,
    {resumes, title: resumes ? 'New passwords, resumed' : undefined},
  );
  const warning = lockOutWarning(changing, resumes ? undefined : 'to leave its password as it is, add --keep-password');
  return {...action, preflight: situation => [...action.preflight(situation), ...warning]};
}

function plan(
  {formation, name, settings}: DesiredCluster,
  changing: readonly ApplicationDatabase[],
  steps: readonly Step[],
): Plan {
  return {
    meaning: [
      `the roles autoctl_node and pgautofailover_replicator of ${formation} get new passwords`,
      changing.length === 0
        ? 'this leaves the password of the application as it is'
        : `${usersOf(changing).join(' and ')} of the application too: its new connections need the new password`,
      ...(settings.router === undefined
        ? []
        : [`${routerRole} too: the routers are recreated one after the other, which closes their connections`]),
      'no node restarts; for some seconds the nodes cannot report to the monitor',
      'whoever else connects to the monitor as autoctl_node needs the new password',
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
  {next, ...old}: Required<Secrets>,
  random: (bytes: number) => Buffer,
): readonly Step[] {
  const primary = primaryIn(situation, cluster);
  if (primary === undefined) return [];
  const {monitorPassword, replicationPassword, applicationPassword} = next;
  const registered = cluster.nodes.filter(node => nodeNamed(situation, node.container) !== undefined);
  const docker = (host: string) => dockerOn(situation.docker, host);
  const inContainer = ({host, container}: DesiredContainer, argv: readonly string[]): CommandStep => ({
    kind: 'command',
    host,
    argv: dockerExec(docker(host), container, argv, {interactive: true}),
  });
  const role = (of: DesiredContainer, database: string, user: string, password: string): CommandStep =>
    rolePasswordStep(situation, of, database, {user, password}, random, internalVerifier);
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
        ...inContainer(node, psqlArgv({database: replicatorAt(primary, cluster), statements: ['select 1']})),
        title: `${node.container} may connect to ${primary.container} with the new password`,
      })),
    ...routerPasswordSteps(cluster, primary, {surveys, monitor: undefined, docker: situation.docker}, next).map(
      ({host, title, argv, secret}): Step => ({
        kind: 'command',
        host,
        title,
        argv,
        ...(secret !== undefined && {input: secret}),
      }),
    ),
    ...usersOf(keptDatabases(cluster, surveys)).flatMap(user => {
      if (applicationPassword === undefined) return [];
      const password = newPasswordOf(cluster.settings, user, {...next, applicationPassword});
      return newPasswordSteps(situation, cluster, primary, {user, password}, random);
    }),
    ...hostsOf(cluster).flatMap((host): readonly Step[] => [
      {
        kind: 'command',
        host,
        argv: mountedPasswordsCommand(cluster, host, next, docker(host), home),
        input: passwordFile(next),
        title: 'new containers will use the new passwords',
      },
      writeSecrets(cluster, host, {monitorPassword, replicationPassword}, 'keep only the new passwords'),
    ]),
  ];
}

/** The databases whose password is stored on the hosts. A password that somebody else manages is not changed. */
function keptDatabases(cluster: DesiredCluster, surveys: readonly HostSurvey[]): readonly ApplicationDatabase[] {
  return loginsOf(cluster.settings).filter(database => keptPassword(cluster, database, surveys) !== undefined);
}

/** The connection string with which a standby reaches the primary. The password comes from ~/.pgpass. */
function replicatorAt({address, port}: DesiredContainer, cluster: DesiredCluster): string {
  const place = `${uriHost(address)}:${port}/postgres?${sslParameters(cluster.settings)}`;
  return `postgresql://pgautofailover_replicator@${withBinding(place, cluster)}`;
}

function writeSecrets(cluster: DesiredCluster, host: string, secrets: Secrets, title: string): CommandStep {
  const input = secretsFile(secrets);
  return {
    kind: 'command',
    host,
    argv: writeCommand(`${folderOn(cluster, host)}/${secretsFileName}`, input, '077'),
    input,
    title,
  };
}
