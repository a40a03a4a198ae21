import type {ChangeRequest} from './change-request.ts';

/** A request, and the circumstances in which a bootstrap carries it out. */
export type BootstrapChoices = ChangeRequest & {
  /** The bootstrap is a part of `pgaf upgrade`. */
  isUpgrading?: boolean;
  /** The bootstrap is a part of `pgaf recover`, or lets the lost VM join again. */
  isRecovering?: boolean;
  /** The addresses of the VMs that a recovery has given up. The bootstrap leaves them out. */
  lostAddresses?: readonly string[];
  /** The registry has refused the configured image. */
  isPullRefused?: boolean;
  /** The hosts had the note of unfinished work before this one began. */
  isResumed?: boolean;
  /** The confirmed plan has begun. It has the restore or the new monitor, so no later plan has them again. */
  hasBegun?: boolean;
};

export const noChoices: BootstrapChoices = {verb: 'bootstrap'};

/** Whether the plan creates a monitor for nodes that run. */
export function rebuildsMonitor({verb, hasBegun}: BootstrapChoices): boolean {
  return hasBegun !== true && (verb === 'rebuild-monitor' || verb === 'move-monitor' || verb === 'recover');
}

/** The node that has lost its data, and is removed from the monitor. After a recovery, the monitor does not know it. */
export function replacedNode(choices: BootstrapChoices): string | undefined {
  return choices.verb === 'replace-node' && !choices.isRecovering && !choices.hasBegun ? choices.node : undefined;
}
