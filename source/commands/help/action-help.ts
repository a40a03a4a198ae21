/** An example command line, and its effect if that is not obvious. */
export type HelpExample = readonly [line: string, effect?: string];

/** The help for an action, in addition to its entry in the registry of actions. */
type ActionHelp = {
  examples: readonly HelpExample[];
  /** The descriptions of the action's options. */
  options?: Readonly<Record<string, string>>;
};

const anyway = 'continue although a transaction keeps a pool from pausing';

/** The help for each action, keyed by the action's id. A test fails when an action is missing. */
export const actionHelp: Readonly<Record<string, ActionHelp>> = {
  switchover: {
    examples: [
      ['pgaf switchover --dry-run', 'see whether it is possible, and change nothing'],
      ['pgaf switchover --to pg_node2', 'choose the next primary'],
    ],
    options: {
      to: 'the standby to promote, instead of the best one',
      group: 'the group of a formation that has several, as of Citus',
      anyway,
    },
  },
  promote: {examples: [['pgaf promote pg_node2']], options: {anyway}},
  failover: {
    examples: [['pgaf failover --dry-run', 'see whether it is possible, and change nothing'], ['pgaf failover']],
    options: {group: 'the group of a formation that has several, as of Citus'},
  },
  'finish-election': {examples: [['pgaf finish-election pg_node2', 'when the finding R08 or R09 says so']]},
  'install-guard': {examples: [['pgaf install-guard', 'when the finding no-election-guard says so']]},
  'maintenance-on': {
    examples: [
      ['pgaf maintenance on pg_node3'],
      ['pgaf maintenance on pg_node1 --allow-failover', 'the primary: a standby takes over first'],
    ],
    options: {'allow-failover': 'needed for the primary: a standby takes over first', anyway},
  },
  'maintenance-off': {examples: [['pgaf maintenance off pg_node3']]},
  'set-priority': {examples: [['pgaf set pg_node3 priority 0', 'never promote it automatically']]},
  'set-quorum': {examples: [['pgaf set pg_node3 quorum off', 'commits do not wait for it']]},
  'set-sync-standbys': {examples: [['pgaf set sync-standbys 1', 'one standby acknowledges each commit']]},
  restart: {examples: [['pgaf restart pg_node2']]},
  'restart-autoctl': {examples: [['pgaf restart-autoctl pg_node2', 'when the finding stale-timeline says so']]},
  reload: {examples: [['pgaf reload pg_node2']]},
  'renew-pools': {examples: [['pgaf renew-pools']]},
  'container-restart': {examples: [['pgaf container restart pg_node2']]},
  'container-start': {examples: [['pgaf container start pg_node2']]},
  'container-stop': {examples: [['pgaf container stop pg_node2']]},
  drop: {
    examples: [['pgaf drop pg_node3'], ['pgaf drop pg_node3 --lost', 'after its machine was lost']],
    options: {lost: 'the node will never come back: the monitor forgets it completely'},
  },
  rejoin: {examples: [['pgaf rejoin pg_node3']]},
  reclone: {
    examples: [['pgaf reclone pg_node3']],
    options: {
      'delete-first': 'delete the old data before the copy begins, when the disk has no space for both',
    },
  },
  'outage-begin': {examples: [['pgaf outage begin pg_node3']]},
  'outage-end': {examples: [['pgaf outage end pg_node3']]},
  'rolling-restart': {
    examples: [
      ['pgaf rolling-restart'],
      ['pgaf rolling-restart --reboot', 'after updates of the VMs'],
      ['pgaf rolling-restart --checksums', 'in a cluster that has no data checksums'],
    ],
    options: {
      reboot: 'reboot the VMs; where sudo needs a password, pgaf says what to type and waits',
      checksums: 'turn on data checksums: pg_checksums rewrites one node after the other',
      since: 'leave out containers or VMs that were started after this time, such as 30m or 03:30',
    },
  },
  'cold-stop': {examples: [['pgaf cold stop']]},
  cancel: {examples: [['pgaf cancel pg_node1 4711', '`pgaf sessions` shows the number']]},
  'cancel-like': {examples: [['pgaf cancel pg_node1 like 4711', 'a dashboard that overloads the primary']]},
  terminate: {examples: [['pgaf terminate pg_node1 4711']]},
  'terminate-like': {examples: [['pgaf terminate pg_node1 like 4711', 'a pool that leaks connections']]},
  'terminate-idle': {examples: [['pgaf terminate pg_node1 idle 10']]},
  silence: {examples: [['pgaf silence 2h'], ['pgaf silence off', 'send alerts again now']]},
  'cold-start': {examples: [['pgaf cold start']]},
};
