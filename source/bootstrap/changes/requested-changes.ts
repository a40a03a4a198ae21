import type {Action, Situation} from '../../actions/action.ts';
import {monitorOf} from '../../actions/checks/cluster-facts.ts';
import {drop} from '../../actions/members/drop.ts';
import {current} from '../../cluster/sample.ts';
import type {BootstrapContext, HostInspection} from '../apply/inspect-hosts.ts';
import {type ChangeRequest, isRolling, keepsPassword} from '../files/change-request.ts';
import {asEncryptedNow} from '../survey/encryption.ts';
import {loweredParameters} from '../survey/lowered-parameters.ts';
import {lostNodes} from '../survey/membership.ts';
import {applicationPasswordChange, type NewPassword} from './application-password.ts';
import {encryptionChange, leftToEncrypt} from './encryption-change.ts';
import {firstBackup} from './first-backup.ts';
import {imageUpdate} from './image-update.ts';
import {parameterLowering} from './lower-parameters.ts';
import {rollingChange} from './rolling-change.ts';
import {isFinishing, rotation} from './rotation.ts';
import {storeConfigurationAction} from './store-configuration.ts';
import {watchersChange} from './watchers-change.ts';

/** A bootstrap that may give one application a new password. */
export type PasswordChangeContext = BootstrapContext & {newPassword?: NewPassword | undefined};

/** Changes of a running cluster. Each is an action, with its checks and its entry in the audit log. */
export type BootstrapChange =
  | 'rotation'
  | 'password'
  | 'lowering'
  | 'rolling'
  | 'encryption'
  | 'update'
  | 'first backup'
  | 'storing'
  | 'watchers'
  | 'new watchers';

/** The changes that a request asks for. Encryption comes after new containers, because it needs the certificates that they mount. */
export function requestedChanges(request: ChangeRequest): readonly BootstrapChange[] {
  const {verb} = request;
  return [
    ...(verb === 'change-passwords' ? (['rotation'] as const) : []),
    ...(verb === 'change-application-password' ? (['password'] as const) : []),
    ...(verb === 'update' ? (['update'] as const) : []),
    ...(isRolling(request) ? (['lowering', 'rolling'] as const) : []),
    ...(verb === 'enable-tls' ? (['encryption'] as const) : []),
    'first backup',
    'storing',
    verb === 'update' ? 'new watchers' : 'watchers',
  ];
}

/** The action for a change; undefined when there is nothing to change. */
export function changeAction(
  work: PasswordChangeContext,
  found: HostInspection,
  change: BootstrapChange,
): Action | undefined {
  const {adapters, fresh, newPassword} = work;
  const {cluster, surveys, plan, lacksBackup} = found;
  const {snapshot, random} = adapters;
  const now = asEncryptedNow(cluster, surveys);
  switch (change) {
    case 'rolling':
      return plan.renewals.length === 0 ? undefined : rollingChange(cluster, plan.renewals, surveys);
    case 'lowering':
      return loweredParameters(cluster, surveys, current(snapshot().monitor)).length === 0
        ? undefined
        : parameterLowering(cluster, surveys);
    case 'rotation':
      return isFinishing(surveys)
        ? undefined
        : rotation(now, surveys, fresh, random, {keepsApplications: keepsPassword(work.choices)});
    case 'password':
      return newPassword && applicationPasswordChange(now, newPassword, random);
    case 'update':
      return imageUpdate(work, found);
    case 'first backup':
      return lacksBackup === true ? firstBackup(cluster, adapters) : undefined;
    case 'storing':
      return storeConfigurationAction(work, found);
    case 'watchers':
    case 'new watchers':
      return watchersChange(work, found, change === 'new watchers');
    case 'encryption':
      return leftToEncrypt(cluster, surveys).length === 0 ? undefined : encryptionChange(cluster, surveys);
  }
}

/** The containers that a change has not reached. */
export function leftAfter(
  change: 'rolling' | 'encryption',
  {cluster, surveys, plan}: HostInspection,
): readonly string[] {
  return change === 'rolling'
    ? plan.renewals.map(({container, reason}) => `${container} (${reason})`)
    : leftToEncrypt(cluster, surveys).map(({container}) => container);
}

/** The action that removes the registration of a node whose data is gone; undefined when there is none. */
export function forgettingAction(
  situation: Situation,
  {cluster, surveys}: HostInspection,
  name: string | undefined,
): Action | undefined {
  const lost = lostNodes(cluster, surveys, monitorOf(situation)).find(node => node.container === name);
  return lost && drop.of({node: lost.container, options: ['lost']});
}
