import type {Action, Check, CommandStep, Situation, Step} from '../../actions/action.ts';
import {allOf, mayChange, monitorAnswers} from '../../actions/checks/availability.ts';
import {check, warning} from '../../actions/checks/check.ts';
import {monitorOf, primaryOf} from '../../actions/checks/cluster-facts.ts';
import {monitorIsFresh, withMonitor} from '../../actions/checks/guards.ts';
import {formationIdentity} from '../../actions/checks/identity.ts';
import type {ApplicationDatabase} from '../../config/configuration.ts';
import {dockerOn} from '../../docker/container-command.ts';
import {psqlIn} from '../../postgres/psql-command.ts';
import {applicationFileOf} from '../files/application.ts';
import {
  type DesiredCluster,
  type DesiredContainer,
  type DesiredNode,
  databasesOf,
  loginsOf,
} from '../files/desired-cluster.ts';
import {scramVerifier} from '../files/secrets.ts';
import {writeCommand} from '../files/write-file.ts';
import {applicationFiles} from '../plan/steps/application-steps.ts';
import {bootstrapAction} from './bootstrap-action.ts';

/** The new password of one application's user. */
export type NewPassword = {user: string; password: string};

type Random = (bytes: number) => Buffer;

/** Changes the password of one application's user, and nothing else. */
export function applicationPasswordChange(cluster: DesiredCluster, next: NewPassword, random: Random): Action {
  const databases = loginsOf(cluster.settings).filter(({user}) => user === next.user);
  return bootstrapAction(
    {
      id: 'bootstrap-application-password',
      usage: 'change-application-password SOURCE',
      title: 'New password',
      help: 'change the password of the application',
      tier: 'service',
    },
    {
      available: situation => allOf(mayChange(situation), monitorAnswers(situation)),
      preflight: situation =>
        withMonitor(situation, () => [
          monitorIsFresh(situation),
          acceptsWrites(situation, cluster),
          ...lockOutWarning(databases),
        ]),
      plan(situation) {
        const primary = primaryIn(situation, cluster);
        return {
          meaning: [`${next.user} gets a new password; nothing restarts, and open connections stay`],
          steps: primary === undefined ? [] : newPasswordSteps(situation, cluster, primary, next, random),
          confirmation: cluster.name,
          usualSeconds: 3,
          budgetSeconds: 120,
        };
      },
      done: () => formatConnectionHint(cluster, databases),
      identity: formationIdentity,
    },
    `New password of ${next.user}`,
  );
}

/** The configured node that the monitor has as its primary. */
export function primaryIn(situation: Situation, {nodes}: DesiredCluster): DesiredNode | undefined {
  const reading = monitorOf(situation);
  const name = reading === undefined ? undefined : primaryOf(reading)?.name;
  return nodes.find(node => node.container === name);
}

/** Writes a user's new password into the files of its databases, and then sets it. An interruption leaves the old password in effect. */
export function newPasswordSteps(
  situation: Situation,
  cluster: DesiredCluster,
  primary: DesiredContainer,
  {user, password}: NewPassword,
  random: Random,
): readonly Step[] {
  const files = loginsOf(cluster.settings)
    .filter(database => database.user === user)
    .flatMap(database =>
      applicationFiles(cluster, database, [], password).steps.map(
        ({host, path, content}): CommandStep => ({
          kind: 'command',
          host,
          argv: writeCommand(path, content, '077'),
          input: content,
          title: `the application finds its new password in ${applicationFileOf(cluster.settings, database)}`,
        }),
      ),
    );
  return [...files, rolePasswordStep(situation, primary, 'postgres', {user, password}, random)];
}

/** A step that sets the password of a role. The server gets only its verifier. */
export function rolePasswordStep(
  {docker}: Situation,
  {host, container, port}: DesiredContainer,
  database: string,
  {user, password}: NewPassword,
  random: Random,
  verifierOf: (password: string, salt: Buffer) => string = scramVerifier,
): CommandStep {
  return {
    kind: 'command',
    host,
    argv: psqlIn(dockerOn(docker, host), {container, port}, database),
    input: `alter role "${user}" password '${verifierOf(password, random(16))}';\n`,
    title: `the new password of ${user}`,
  };
}

/** Warns that the applications of these databases are locked out until they have their new passwords. */
export function lockOutWarning(databases: readonly ApplicationDatabase[], fix?: string): readonly Check[] {
  if (databases.length === 0) return [];
  const users = usersOf(databases).join(' and ');
  return [
    warning('application-password', false, 'the application can still log in', `the password of ${users} changes`, {
      fault: `the application cannot open new connections as ${users} until you give it the new password`,
      ...(fix === undefined ? {} : {remedy: fix}),
    }),
  ];
}

/** Says what the applications of these databases must be given after their passwords have changed, and how. */
export function formatConnectionHint({settings}: DesiredCluster, databases: readonly ApplicationDatabase[]): string {
  const isOne = databasesOf(settings).length === 1;
  const commands = databases.map(({name, user, actsFor, readsFor}) =>
    actsFor
      ? `pgaf connect --show-password --login ${user}`
      : `pgaf connect --show-password${isOne ? '' : ` --database ${name}`}${readsFor ? ' --reader' : ''}`,
  );
  const files = databases.map(database => applicationFileOf(settings, database));
  return [
    `${usersOf(databases).join(' and ')} cannot log in with the old password any more`,
    `Give the application the new one now, and restart it: \`${commands.join('`, `')}\` prints it, and ${files.join(' and ')} on each VM has it`,
    'A router beside the application needs it too: run `pgaf connect --router` again, and recreate that router',
  ].join('. ');
}

export function usersOf(databases: readonly ApplicationDatabase[]): readonly string[] {
  return [...new Set(databases.map(({user}) => user))];
}

function acceptsWrites(situation: Situation, cluster: DesiredCluster): Check {
  const primary = primaryIn(situation, cluster);
  const isWritable = primary !== undefined && situation.assessment.verdict.level !== 'blocked';
  return check('primary', isWritable, 'a primary accepts writes', primary?.container ?? 'none does', {
    fault: 'no primary accepts writes now, so no password can be changed',
    remedy: '`pgaf triage` says why',
  });
}
