// The IDs of the actions that run on the lab, each once from the keyboard and once as a command. Each list is named after its lab test.

export const doneInActionsTest = [
  ...['switchover', 'promote', 'failover', 'maintenance-on', 'maintenance-off', 'set-priority', 'set-quorum'],
  ...['set-sync-standbys', 'restart', 'reload', 'container-restart', 'container-start', 'container-stop'],
];

export const doneInMembersTest = [
  ...['drop', 'rejoin', 'reclone', 'outage-begin', 'outage-end', 'rolling-restart', 'cold-stop', 'cold-start'],
];

export const doneInStuckElectionTest = ['finish-election', 'restart-autoctl'];

export const doneInSessionsTest = ['cancel', 'terminate', 'terminate-like', 'terminate-idle'] as const;
