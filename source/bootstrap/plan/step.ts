import type {StoredBackup} from '../../backup/stored-backup.ts';
import type {ApplicationDatabase} from '../../config/configuration.ts';
import type {IdentityGuard} from '../../docker/guarded-command.ts';
import type {ImageNeeds} from '../checks/software-check.ts';
import type {Passwords, Secrets} from '../files/secrets.ts';
import {formatRecoveryTarget, type RecoveryTarget} from './archive-restore.ts';

/** One step of a bootstrap plan. */
export type BootstrapStep =
  | {kind: 'file'; host: string; path: string; content: string; before: string | undefined}
  | {kind: 'pull'; host: string; image: string; argv: readonly string[]}
  /** Builds pgaf's own image. The command reads the Dockerfile from standard input. */
  /** `builders` names every host that builds the image, unless one host builds it for all. */
  | {kind: 'build'; host: string; image: string; argv: readonly string[]; input: string; builders?: readonly string[]}
  /** Checks a newly arrived image before anything uses it. */
  | {kind: 'check-image'; host: string; needs: ImageNeeds; argv: readonly string[]}
  /** Copies an image from another host. */
  | {kind: 'image'; host: string; from: string; image: string}
  /** Copies an image from the machine that pgaf runs on. */
  | {kind: 'own-image'; host: string; image: string}
  /** Writes the file with the cluster's passwords. Its content is never shown. */
  | {kind: 'secrets'; host: string; path: string; secrets: Secrets}
  /** Sets the password of a role of pg_autoctl. Only the SCRAM verifier leaves this machine. */
  | {kind: 'password'; host: string; role: string; argv: readonly string[]; password: string}
  /** Writes a password file from standard input: the file inside `container`, or else the file that all containers of the host mount. */
  | {kind: 'pgpass'; host: string; container?: string; argv: readonly string[]; passwords: Passwords}
  | {kind: 'container'; host: string; container: string; argv: readonly string[]; waitsFor: StepDependency}
  /** Gives a data folder to the image's user. */
  | {kind: 'folder'; host: string; path: string; argv: readonly string[]}
  | RestoreStep
  /** A command for the archive. `summary` and `secret` are as for a router. */
  | {kind: 'archive'; host: string; summary: string; title: string; argv: readonly string[]; secret?: string}
  | {kind: 'firewall'; host: string; summary: string; title: string; argv: readonly string[]}
  /** Changes the PostgreSQL of a container. `input` is shown to the user. `losses`: each value that it changes in a running server, and a pause of writes. */
  | {kind: 'server'; host: string; what: string; argv: readonly string[]; input: string; losses?: readonly string[]}
  /** Installs or updates the election guard on the monitor. The command reads its SQL from standard input. */
  | {kind: 'guard'; host: string; container: string; argv: readonly string[]}
  /** Creates an application's database and user. `later` is true if the cluster already runs. */
  | {
      kind: 'database';
      host: string;
      argv: readonly string[];
      database: ApplicationDatabase;
      password: string;
      later?: boolean;
    }
  /** Writes the application's connection settings, which include a password and are never shown. `keepsPassword`: the password stays. */
  | {kind: 'application'; host: string; path: string; content: string; keepsPassword?: boolean}
  /**
   * A command for a running container. `serves`: the node that has to be up before the next step. `proof`: what the host checks right before the
   * command.
   */
  | {kind: 'command'; host: string; title: string; argv: readonly string[]; serves?: string; proof?: IdentityGuard}
  /**
   * A command for a router. It runs after the nodes are up, unless `isEarly` is set. Steps with the same `summary` share that sentence, in which their
   * hosts replace HOSTS. `secret` is the command's input.
   */
  | {
      kind: 'router';
      host: string;
      summary: string;
      title: string;
      argv: readonly string[];
      secret?: string;
      isEarly?: true;
    }
  /**
   * Changes a setting after all nodes have joined. `timeouts` marks a step that sets the failover timeouts of one container. Its `effect` describes all
   * such steps together.
   */
  | {
      kind: 'setting';
      host: string;
      what: string;
      from: string;
      to: string;
      argv: readonly string[];
      timeouts?: {container: string; effect: string};
      change?: MonitorSettingChange;
    };

/** A change of a setting for which pgaf has an action. The step runs the checks of that action. */
export type MonitorSettingChange =
  | {of: 'priority'; node: string; value: number}
  | {of: 'quorum'; node: string; value: boolean}
  | {of: 'sync-standbys'; value: number};

/** Restores a backup into a node without data, and gives the applications' users these passwords. */
export type RestoreStep = {
  kind: 'restore';
  host: string;
  container: string;
  backup: StoredBackup | RecoveryTarget;
  docker: readonly string[];
  argv: readonly string[];
  applications: readonly {user: string; password: string}[];
};

export function formatRestored({backup}: RestoreStep): string {
  return 'folder' in backup ? `the backup ${backup.name}` : formatRecoveryTarget(backup);
}

export type StepDependency = 'monitor' | 'primary' | 'node' | 'nothing';

/** The title of a step, in one line. */
export function titleOf(step: BootstrapStep): string {
  switch (step.kind) {
    case 'file':
      return `${step.host}: ${step.before === undefined ? 'write' : 'change'} ${step.path}`;
    case 'pull':
      return `${step.host}: pull ${step.image}`;
    case 'build':
      return `${step.host}: build ${step.image} from the packages of Debian`;
    case 'check-image':
      return `${step.host}: check what ${step.needs.image} has`;
    case 'own-image':
      return `${step.host}: copy ${step.image} from this machine`;
    case 'image':
      return `${step.host}: copy ${step.image} from ${step.from}`;
    case 'secrets':
      return `${step.host}: write the passwords to ${step.path}, readable only by its owner`;
    case 'password':
      return `${step.host}: set the password of ${step.role}`;
    case 'pgpass':
      return step.container === undefined
        ? `${step.host}: write the file that its containers read their passwords from`
        : `${step.host}: give ${step.container} the passwords of the new monitor`;
    case 'container':
      return `${step.host}: ${step.argv.includes('--force-recreate') ? 'recreate' : 'start'} ${step.container}`;
    case 'folder':
      return `${step.host}: give ${step.path} to the user of the image`;
    case 'restore':
      return `${step.host}: restore ${formatRestored(step)} into ${step.container}`;
    case 'server':
      return `${step.host}: ${step.what}`;
    case 'guard':
      return `${step.host}: install the election guard on ${step.container}`;
    case 'database':
      if (step.database.actsFor !== undefined)
        return `${step.host}: let the user ${step.database.user} act as ${step.database.actsFor}`;
      if (step.database.readsFor !== undefined)
        return `${step.host}: let the user ${step.database.user} read the database ${step.database.name}`;
      return `${step.host}: create the user ${step.database.user} and the database ${step.database.name}${step.later ? '; nothing restarts' : ''}`;
    case 'application':
      return step.keepsPassword
        ? `${step.host}: update ${step.path}; the application's password stays the same`
        : `${step.host}: write the connection settings of the application to ${step.path}, readable only by its owner`;
    case 'command':
    case 'router':
    case 'archive':
    case 'firewall':
      return `${step.host}: ${step.title}`;
    case 'setting':
      return `${step.what}: ${step.from} -> ${step.to}`;
  }
}

/** A step as it is printed: without any password, and without what only its checks need. */
export function withoutSecrets(step: BootstrapStep): object {
  if (step.kind === 'secrets') return {kind: step.kind, host: step.host, path: step.path};
  if (step.kind === 'application') return {kind: step.kind, host: step.host, path: step.path};
  if (step.kind === 'database') return {kind: step.kind, host: step.host, argv: step.argv, database: step.database};
  if (step.kind === 'password') return {kind: step.kind, host: step.host, role: step.role, argv: step.argv};
  if (step.kind === 'pgpass') return {kind: step.kind, host: step.host, container: step.container, argv: step.argv};
  if (step.kind === 'restore') return {kind: step.kind, host: step.host, container: step.container, argv: step.argv};
  if (step.kind === 'router' || step.kind === 'archive')
    return {kind: step.kind, host: step.host, title: step.title, argv: step.argv};
  if (step.kind === 'command') {
    const {proof: _proof, ...shown} = step;
    return shown;
  }
  if (step.kind === 'setting') {
    const {change: _change, ...shown} = step;
    return shown;
  }
  return step;
}
