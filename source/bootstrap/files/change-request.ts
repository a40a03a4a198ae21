import type {WorkCommand} from '../../cluster/readings/notes/work-note.ts';

/** What a user asks of a cluster, in a shell or in the console. With `rolling`, running containers may be recreated. */
export type ChangeRequest =
  | {verb: 'bootstrap' | 'update'}
  | {verb: 'apply'; rolling?: boolean; changeAddresses?: boolean; removeAccess?: boolean}
  /** `at` is the moment of the archive, as the user has typed it. */
  | {verb: 'restore'; backup: string; at?: string | undefined; keepPassword?: boolean}
  | {verb: 'change-passwords'; keepPassword?: boolean}
  /** `source` is `new`, `ask`, or a file. It is never shown or stored, because it might be the password. */
  | {verb: 'change-application-password'; source: string; database?: string | undefined; login?: string | undefined}
  | {verb: 'enable-tls' | 'move-monitor' | 'rebuild-monitor'; rolling?: boolean}
  | {verb: 'add-node'; node: string; rolling?: boolean}
  | {verb: 'replace-node'; node: string}
  | {verb: 'recover'; vmIsOff?: boolean}
  | {verb: 'teardown'; cluster: string};

export function isRolling(request: ChangeRequest): boolean {
  return request.verb === 'update' || ('rolling' in request && request.rolling === true);
}

/** Whether registered containers get the addresses in the configuration. */
export function changesAddresses(request: ChangeRequest): boolean {
  return request.verb === 'apply' && request.changeAddresses === true;
}

/** Whether connected clients and routers that the configuration no longer describes are locked out. */
export function removesAccess(request: ChangeRequest): boolean {
  return request.verb === 'apply' && request.removeAccess === true;
}

/** Whether the applications keep the passwords that they have in a backup, or had before a change of the passwords. */
export function keepsPassword(request: ChangeRequest): boolean {
  return 'keepPassword' in request && request.keepPassword === true;
}

const titles: Readonly<Record<ChangeRequest['verb'], string>> = {
  bootstrap: 'Bootstrap',
  apply: 'Apply the configuration',
  update: 'Update',
  restore: 'Restore of a backup',
  'change-passwords': 'New passwords',
  'change-application-password': 'New password of the application',
  'enable-tls': 'Encryption',
  'add-node': 'New node',
  'replace-node': 'Replacement of',
  'move-monitor': 'Move of the monitor',
  'rebuild-monitor': 'New monitor',
  recover: 'Recovery',
  teardown: 'Teardown',
};

/** The name of the work in its dialog, in the lock and in the audit log. */
export function formatChangeTitle(request: ChangeRequest): string {
  return 'node' in request ? `${titles[request.verb]} ${request.node}` : titles[request.verb];
}

/** The parts of the command that makes a request. It has no source of a password. */
export function commandOf(request: ChangeRequest): Omit<WorkCommand, 'verb'> {
  const options = [
    ...('rolling' in request && request.rolling ? (['rolling'] as const) : []),
    ...(changesAddresses(request) ? (['change-addresses'] as const) : []),
    ...(removesAccess(request) ? (['remove-access'] as const) : []),
    ...(keepsPassword(request) ? (['keep-password'] as const) : []),
  ];
  if (request.verb === 'restore') return {operand: request.backup, options, at: request.at};
  return 'node' in request ? {operand: request.node, options} : {options};
}
