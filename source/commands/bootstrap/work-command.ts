import type {StoredBackup} from '../../backup/stored-backup.ts';
import type {BootstrapChoices} from '../../bootstrap/files/choices.ts';
import type {WorkCommand} from '../../cluster/readings/notes/work-note.ts';

/**
 * The command that continues an order. `backup` is the one that it restores, because `latest` may mean another one by then. Undefined for a new password
 * of an application, whose source must not be stored.
 */
export function workCommandOf(
  order: BootstrapChoices & {addedNode?: string | undefined; title?: string | undefined},
  backup: StoredBackup | undefined,
): WorkCommand | undefined {
  const {restore, replace, addedNode, at} = order;
  const given = (option: WorkCommand['options'][number], isGiven = false) => (isGiven ? [option] : []);
  const [keeps, rolling] = [given('keep-password', order.keepPassword), given('rolling', order.rolling)];
  if (order.applicationPassword !== undefined) return undefined;
  if (restore !== undefined) {
    const operand = restore.includes('/') ? backup?.folder : backup?.name;
    return {verb: 'restore', operand: operand ?? restore, options: keeps, at};
  }
  if (order.rotatePasswords) return {verb: 'change-passwords', options: keeps};
  if (replace !== undefined) return {verb: 'replace-node', operand: replace, options: []};
  if (order.rebuildMonitor) return {verb: 'rebuild-monitor', options: rolling};
  if (order.ssl) return {verb: 'enable-tls', options: rolling};
  if (order.update) return {verb: 'update', options: []};
  if (addedNode !== undefined) return {verb: 'add-node', operand: addedNode, options: rolling};
  const options = [
    ...rolling,
    ...given('change-addresses', order.changeAddresses),
    ...given('remove-access', order.removeAccess),
  ];
  // Only a plain bootstrap has no title.
  return {verb: options.length === 0 && order.title === undefined ? 'bootstrap' : 'apply', options};
}
