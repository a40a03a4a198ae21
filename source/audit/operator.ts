import os from 'node:os';

/** The person who runs pgaf. Recorded in the audit log, and shown to other operators who find the formation locked. */
export type Operator = {
  user: string;
  /** SUDO_USER: the user who ran sudo to become `user`. */
  sudoUser: string | undefined;
  machine: string;
  /** SSH_CONNECTION: the origin of the operator's SSH session, as `address port address port`. */
  sshConnection: string | undefined;
};

/** The operator of this process. */
export function thisOperator(environment: Readonly<Record<string, string | undefined>>): Operator {
  const {SUDO_USER: sudoUser, SSH_CONNECTION: sshConnection} = environment;
  return {user: userName(), sudoUser, machine: os.hostname(), sshConnection};
}

/** Formats an operator as `ann@bastion`, or as `ann (root)@bastion` if ann became root with sudo. */
export function operatorName({user, sudoUser, machine}: Operator): string {
  return `${sudoUser === undefined || sudoUser === user ? user : `${sudoUser} (${user})`}@${machine}`;
}

function userName(): string {
  try {
    return os.userInfo().username;
  } catch {
    // In a container, the uid may have no user name.
    return `uid ${process.getuid?.() ?? '?'}`;
  }
}
